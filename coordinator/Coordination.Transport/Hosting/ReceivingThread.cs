namespace Coordination.Transport.Hosting;

/// <summary>
/// The thread that reads the batches of a connection and delivers them. A delivery can write to the disk. If that hangs, another thread
/// takes over, so that the member still hears its leader.
/// </summary>
/// <param name="read">Blocks until the next batch has arrived. Returns null at the end of the connection.</param>
/// <param name="deliver">Delivers a batch.</param>
internal sealed class ReceivingThread(Func<byte[]?> read, Action<byte[]> deliver)
{
    private const int BlockedThreadsMax = 8;

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _batches;
    private long _checkedBatch;
    private int _blockedThreads;

    /// <summary>The number of the batch that is being delivered, or 0. The thread that resets it has the right to read.</summary>
    private long _delivering;

    /// <summary>Starts the thread. Completes at the end of the connection, or with the first exception.</summary>
    public Task RunAsync()
    {
        Start();
        return _ended.Task;
    }

    /// <summary>Starts another thread if the delivery of the previous call is still running. One thread calls it.</summary>
    public void ReplaceIfBlocked()
    {
        var batch = Volatile.Read(ref _delivering);
        var isBlocked = batch != 0 && batch == _checkedBatch && !_ended.Task.IsCompleted;
        _checkedBatch = batch;
        if (isBlocked && Volatile.Read(ref _blockedThreads) < BlockedThreadsMax && TryTakeOver(batch))
        {
            Interlocked.Increment(ref _blockedThreads);
            Start();
        }
    }

    private bool TryTakeOver(long batch) => Interlocked.CompareExchange(ref _delivering, 0, batch) == batch;

    private void Start()
    {
        try
        {
            new Thread(Run) { IsBackground = true, Name = "peer-receiver" }.Start();
        }
        catch (OutOfMemoryException failure)
        {
            _ended.TrySetException(failure);
        }
    }

    private void Run()
    {
        try
        {
            while (read() is { } batch)
            {
                var number = ++_batches;
                Volatile.Write(ref _delivering, number);
                deliver(batch);
                if (!TryTakeOver(number))
                {
                    Interlocked.Decrement(ref _blockedThreads);
                    return;
                }
            }

            _ended.TrySetResult();
        }
        catch (Exception failure)
        {
            // The owner closes the connection, and the peer opens another one.
            _ended.TrySetException(failure);
        }
    }
}
