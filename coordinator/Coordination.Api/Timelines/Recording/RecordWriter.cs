using System.Runtime.InteropServices;
using Coordination.Api.Timelines.Keeping;

namespace Coordination.Api.Timelines.Recording;

/// <summary>Writes the records of one partition to the store, between two resets. Only the keeper's thread uses it.</summary>
internal sealed class RecordWriter(TimelineStore store, OpenKeyLimit limit)
{
    /// <summary>The time after which a recorder starts again if it is incomplete.</summary>
    public const long RetryMilliseconds = 60_000;

    private readonly List<OpenRecord> _unpublished = [];
    private readonly HashSet<OpenRecord> _published = [];
    private readonly Dictionary<string, int> _keys = new(StringComparer.Ordinal);
    private readonly HashSet<string> _refusedOwners = new(StringComparer.Ordinal);

    /// <summary>Gets the time of the current write.</summary>
    public long Time { get; private set; }

    public long Revision { get; private set; }

    /// <summary>Gets the time at which an owner first had too many keys; null if none has.</summary>
    public long? RefusedAt { get; private set; }

    public void Begin(long time, long revision) => (Time, Revision) = (time, revision);

    /// <summary>Counts a key that is followed. After one refusal, all keys of the owner are refused, since its queues have holes.</summary>
    public bool TryFollow(string owner)
    {
        if (!_refusedOwners.Contains(owner) && limit.TryTake(owner))
        {
            CollectionsMarshal.GetValueRefOrAddDefault(_keys, owner, out _)++;
            return true;
        }

        if (_refusedOwners.Add(owner))
        {
            RefusedAt ??= Time;
            store.Coverage.AddLoss(owner, Time, Time + RetryMilliseconds);
        }

        return false;
    }

    public void Unfollow(string owner)
    {
        CollectionsMarshal.GetValueRefOrNullRef(_keys, owner)--;
        limit.Return(owner, 1);
    }

    /// <summary>Begins a record now.</summary>
    public OpenRecord Open(string name, RecordKind kind, long revision, Holder holder, long lease = 0, string detail = "")
    {
        var open = new OpenRecord(name, kind, revision, Time, detail) { Holder = holder, Lease = lease };
        _unpublished.Add(open);
        return open;
    }

    public void Update(OpenRecord open, Holder holder, long lease)
    {
        if (open.Holder != holder || open.Lease != lease)
        {
            (open.Holder, open.Lease) = (holder, lease);
            _unpublished.Add(open);
        }
    }

    public void Close(OpenRecord open, EndCause cause)
    {
        open.IsClosed = true;
        _ = open.IsPublished && _published.Remove(open);
        store.Add(open.Name, open.ToRecord(Time, cause));
    }

    /// <summary>Adds a record without a duration.</summary>
    public void AddMoment(string name, RecordKind kind, Holder holder, string detail) =>
        Close(Open(name, kind, Revision, holder, detail: detail), EndCause.Released);

    /// <summary>Frees the records that have ended, before they survive a garbage collection.</summary>
    public void EndBatch() => _unpublished.RemoveAll(static open => open.IsClosed);

    /// <summary>Adds the records that are still open to the store.</summary>
    public void Publish()
    {
        foreach (var open in _unpublished.Where(static open => !open.IsClosed))
        {
            open.IsPublished = true;
            _published.Add(open);
            store.Add(open.Name, open.ToRecord());
        }

        _unpublished.Clear();
    }

    /// <summary>Stops observing all records at a time.</summary>
    public void Abandon(long time)
    {
        foreach (var (owner, count) in _keys)
        {
            limit.Return(owner, count);
        }

        foreach (var open in _published)
        {
            store.Abandon(open.Name, open.ToRecord(), time);
        }
    }
}
