namespace Coordination.Api.Locking.Writes;

/// <summary>
/// Decides when the entries and releases of one user in one partition are proposed, and which of them share a transaction. Pure, and not
/// thread-safe.
/// </summary>
/// <remarks>
/// Until it is due, a write waits for the running transactions. An entry behind other waiters also waits for the next write, which is
/// usually the holder's release. So a handover is one commit. Entries keep their order.
/// </remarks>
/// <param name="mergedMax">The number of writes in a transaction.</param>
internal sealed class WriteQueue(int mergedMax)
{
    private List<QueuedWrite> _writes = [];
    private List<QueuedWrite> _kept = [];
    private int _running;

    public bool IsEmpty => _writes.Count == 0 && _running == 0;

    /// <summary>Gets the timestamp at which <see cref="Take"/> must be called at the latest; null if no write waits.</summary>
    public long? Due => _writes.Count > 0 ? _writes[0].Due : null;

    /// <summary>Adds a write. Returns whether <see cref="Take"/> or <see cref="Due"/> can have another result now.</summary>
    public bool Add(QueuedWrite write)
    {
        _writes.Add(write);
        return _writes.Count == 1 || (_running == 0 && !write.Step.CanWait);
    }

    /// <summary>Returns the transactions to propose now, in order; null for none. After an exception, the queue is unchanged.</summary>
    public List<WriteBatch>? Take(long now)
    {
        var isDue = Due <= now;
        if (!isDue && (_running > 0 || _writes.TrueForAll(static write => write.Step.CanWait)))
        {
            return null;
        }

        List<WriteBatch> batches = [];
        var keeps = !isDue && _writes.TrueForAll(static write => write.Step.CanWait || write.Step.Kind == StepKind.Release);
        _kept.Clear();
        foreach (var write in _writes)
        {
            var fits = batches is [.., var open] && open.Writes.Count < mergedMax && !open.ConflictsWith(write.Step);
            if (keeps && write.Step.CanWait && (_kept.Count > 0 || (!fits && batches.Count > 0)))
            {
                _kept.Add(write);
            }
            else if (fits)
            {
                batches[^1].Writes.Add(write);
            }
            else
            {
                batches.Add(new WriteBatch(write));
            }
        }

        (_writes, _kept) = (_kept, _writes);
        _kept.Clear();
        _running += batches.Count;
        return batches;
    }

    /// <summary>Called for each transaction of <see cref="Take"/> when it has ended.</summary>
    public void OnEnded() => _running--;
}
