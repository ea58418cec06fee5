using Google.Protobuf;

namespace Coordination.Api.Locking;

/// <summary>
/// The steps of a stream until they have ended. Each partition has its own limit of running steps, so a leaderless partition delays only
/// its own. Not thread-safe.
/// </summary>
/// <param name="partitionOf">Returns the partition of a key.</param>
internal sealed class StepQueue(Func<ByteString, uint> partitionOf)
{
    private const int RunningMax = 256;

    private readonly Dictionary<uint, int> _running = [];
    private readonly Dictionary<uint, Queue<LockStep>> _blocked = [];
    private readonly Queue<LockStep> _ready = new();

    /// <summary>Gets the number of steps that wait or run.</summary>
    public int Count { get; private set; }

    public long Bytes { get; private set; }

    public void Add(LockStep step)
    {
        step.Partition = partitionOf(step.Key);
        Count++;
        Bytes += step.Bytes;

        // Confirmations are small, and a heartbeat must not wait for writes.
        if (step.Kind == StepKind.Confirmation || _running.GetValueOrDefault(step.Partition) < RunningMax)
        {
            Start(step);
        }
        else
        {
            (_blocked.TryGetValue(step.Partition, out var blocked) ? blocked : _blocked[step.Partition] = new()).Enqueue(step);
        }
    }

    /// <summary>Returns a step that can begin now; null if there is none.</summary>
    public LockStep? Take()
    {
        while (_ready.TryDequeue(out var step))
        {
            if (step.Operation is not { HasEnded: true })
            {
                return step;
            }

            OnEnded(step);
        }

        return null;
    }

    public void OnEnded(LockStep step)
    {
        Count--;
        Bytes -= step.Bytes;
        if (--_running[step.Partition] < RunningMax && _blocked.TryGetValue(step.Partition, out var blocked))
        {
            Start(blocked.Dequeue());
            _ = blocked.Count == 0 && _blocked.Remove(step.Partition);
        }
    }

    private void Start(LockStep step)
    {
        _running[step.Partition] = _running.GetValueOrDefault(step.Partition) + 1;
        _ready.Enqueue(step);
    }
}
