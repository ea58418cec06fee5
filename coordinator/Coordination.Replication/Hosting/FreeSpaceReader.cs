using Coordination.Storage.Files;

namespace Coordination.Replication.Hosting;

/// <summary>
/// Reads the free space of a disk on its own thread. On a network file system, that system call hangs together with the writes. It must not
/// block ticks, replicas or metrics, because they detect, bypass and report the stall. Thread-safe.
/// </summary>
internal sealed class FreeSpaceReader : IDisposable
{
    private readonly object _gate = new();
    private readonly DiskWait _wait = new();
    private readonly Func<long> _read;
    private readonly TimeSpan _timeout;
    private long _bytes;
    private long _requested;
    private long _completed;
    private bool _isDisposed;

    /// <summary>Reads the first value, and starts the thread.</summary>
    /// <param name="read">Reads the free space in bytes.</param>
    /// <param name="timeout">How long callers wait for a reading.</param>
    public FreeSpaceReader(Func<long> read, TimeSpan timeout)
    {
        (_read, _timeout, _bytes) = (read, timeout, read());
        new Thread(Run) { IsBackground = true, Name = "Free space" }.UnsafeStart();
    }

    /// <summary>Gets the duration of the current reading so far; zero without one.</summary>
    public TimeSpan Waited => _wait.Elapsed;

    /// <summary>Returns the free space in bytes, or the last known value while the disk does not respond.</summary>
    public long Read()
    {
        lock (_gate)
        {
            var request = ++_requested;
            Monitor.PulseAll(_gate);
            while (_completed < request && !_isDisposed && _timeout - Waited is { Ticks: > 0 } left)
            {
                Monitor.Wait(_gate, left);
            }

            return _bytes;
        }
    }

    /// <summary>Stops the thread without waiting for it.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            Monitor.PulseAll(_gate);
        }
    }

    private void Run()
    {
        while (WaitForRequest() is { } request)
        {
            var bytes = ReadFromDisk();
            lock (_gate)
            {
                (_bytes, _completed) = (bytes, request);
                Monitor.PulseAll(_gate);
            }
        }
    }

    private long? WaitForRequest()
    {
        lock (_gate)
        {
            while (_completed == _requested && !_isDisposed)
            {
                Monitor.Wait(_gate);
            }

            return _isDisposed ? null : _requested;
        }
    }

    private long ReadFromDisk()
    {
        _wait.Begin();
        try
        {
            return _read();
        }
        catch (Exception failure) when (failure is IOException or OutOfMemoryException)
        {
            // The next request reads again. The log reports a broken disk.
            return _bytes;
        }
        finally
        {
            _wait.End();
        }
    }
}
