namespace Coordination.Processes.Links;

/// <summary>Controls the data that one member sends to another. Thread-safe.</summary>
public sealed class Link
{
    private readonly Lock _lock = new();
    private TaskCompletionSource _open = NewSignal();
    private long _delayTicks;
    private int _bytesToLose;
    private bool _losesAll;
    private int _bytesPerSecond;
    private double _busyUntil;

    public Link() => _open.SetResult();

    /// <summary>
    /// Gets a task that is completed while data may pass. Data on a blocked link wait, as after a cable was unplugged and reconnected.
    /// </summary>
    public Task Open
    {
        get
        {
            lock (_lock)
            {
                return _open.Task;
            }
        }
    }

    /// <summary>Gets or sets the latency.</summary>
    public TimeSpan Delay
    {
        get => TimeSpan.FromTicks(Volatile.Read(ref _delayTicks));
        set => Volatile.Write(ref _delayTicks, value.Ticks);
    }

    /// <summary>Limits the bandwidth that all connections of the link share, until <see cref="Heal"/>.</summary>
    public void Throttle(int bytesPerSecond)
    {
        lock (_lock)
        {
            _bytesPerSecond = bytesPerSecond;
        }
    }

    /// <summary>Reserves bandwidth, and returns the time after which the bytes have passed.</summary>
    public TimeSpan Reserve(int bytes)
    {
        lock (_lock)
        {
            var now = Environment.TickCount64;
            _busyUntil = _bytesPerSecond == 0 ? now : Math.Max(_busyUntil, now) + (1000.0 * bytes / _bytesPerSecond);
            return TimeSpan.FromMilliseconds(Math.Floor(_busyUntil - now));
        }
    }

    /// <summary>Blocks the link without closing connections, so both members see silence.</summary>
    public void Cut()
    {
        lock (_lock)
        {
            _open = _open.Task.IsCompleted ? NewSignal() : _open;
        }
    }

    /// <summary>
    /// Loses the next bytes of the connection for messages without closing it, as a faulty proxy or tunnel does. Other connections stay
    /// healthy.
    /// </summary>
    public void LoseMessages(int bytes)
    {
        lock (_lock)
        {
            _bytesToLose = bytes;
        }
    }

    /// <summary>Loses the bytes of all connections, which stay open, until <see cref="Heal"/>.</summary>
    public void LoseAll()
    {
        lock (_lock)
        {
            _losesAll = true;
        }
    }

    /// <summary>Returns the bytes that are not lost.</summary>
    public ReadOnlyMemory<byte> Keep(ReadOnlyMemory<byte> bytes, bool areMessages)
    {
        lock (_lock)
        {
            if (_losesAll || !areMessages)
            {
                return _losesAll ? default : bytes;
            }

            var lost = Math.Min(_bytesToLose, bytes.Length);
            _bytesToLose -= lost;
            return bytes[lost..];
        }
    }

    /// <summary>Removes all faults from the link and immediately forwards the bytes that it held back.</summary>
    public void Heal()
    {
        lock (_lock)
        {
            _open.TrySetResult();
            _losesAll = false;
            _bytesPerSecond = 0;
        }

        Delay = TimeSpan.Zero;
        LoseMessages(0);
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
