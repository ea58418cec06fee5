using Coordination.Replication;

namespace Coordination.Api.Locking;

/// <summary>The queue of a <see cref="LockStreamCall"/>. Any thread adds, and its loop takes.</summary>
internal sealed class StreamInputs
{
    /// <summary>An idle stream must not keep the lists of its largest burst.</summary>
    private const int KeptCapacityMax = 256;

    private readonly Lock _lock = new();
    private List<object> _added = [];
    private List<object> _taken = [];
    private volatile bool _hasLostInput;

    public LoopSignal Signal { get; } = new();

    /// <summary>Gets a value that indicates whether there was no memory for an input. The stream must then end.</summary>
    public bool HasLostInput => _hasLostInput;

    /// <summary>Adds an input. It does not throw, because the caller can be a replica.</summary>
    public void Add(object input, bool canRunHere = false)
    {
        try
        {
            lock (_lock)
            {
                _added.Add(input);
            }
        }
        catch (OutOfMemoryException)
        {
            _hasLostInput = true;
        }

        Signal.Set(canRunHere);
    }

    /// <summary>Returns all inputs. The caller clears the list before the next call.</summary>
    public List<object> Take()
    {
        lock (_lock)
        {
            (_added, _taken) = (_taken.Capacity > KeptCapacityMax ? [] : _taken, _added);
            return _taken;
        }
    }
}
