using System.Buffers;
using System.Text.Unicode;
using Coordination.Formats;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Api.Timelines.Recording;

/// <summary>
/// Follows the queues of locks and elections in one partition, and records their holds. Waiters get no record. Only the keeper's thread
/// uses it.
/// </summary>
internal sealed class LockRecorder(RecordWriter writer, HolderReader holders, EndCauses causes)
{
    private const int DescriptionsKept = 256;
    private const int EmptiedKept = 256;

    private readonly Dictionary<string, LockQueue> _queues = new(StringComparer.Ordinal);
    private readonly List<LockQueue> _changed = [];

    /// <summary>The queues that were empty recently. They stay for a while, because a busy lock is empty after each hold.</summary>
    private readonly List<LockQueue> _emptied = [];

    /// <summary>The descriptions of candidates, which can precede the candidates' keys.</summary>
    private readonly RecentValues<Holder> _described = new(DescriptionsKept);

    /// <param name="key">The key.</param>
    /// <param name="user">The user that wrote it; null if it is unknown.</param>
    public void OnPut(in KeyValue key, string? user)
    {
        var value = key.Value.Span;
        var queue = RecordedKeys.FindQueue(key.Key, key.Lease);
        if (queue.EndsWith(RecordedKeys.Holders) && !queue.StartsWith("locks/"u8))
        {
            var process = holders.Read(value, user, key.Lease);
            _described.Set(key.Lease, process);
            var candidate = FindQueue(queue[..^RecordedKeys.Holders.Length])?.Find(key.Lease);
            Describe(candidate, process);
            candidate?.IsUnconfirmed &= !HolderReader.HasAcquired(value);
        }
        else if (!queue.IsEmpty)
        {
            Enter(RecordedKeys.NameOf(queue, out var isReader), key, holders.Read(value, user, key.Lease), isReader, user is null);
        }
        else if (FindHandedOver(key.Key) is { } election)
        {
            election.Successor = value.Length <= RecordedKeys.ValueBytesMax && HandoverDocument.Find(value) is { Accepted: true } handover
                ? handover.To
                : null;
        }
    }

    /// <summary>Called when a key was deleted, or has lost its lease.</summary>
    public void OnRemoved(byte[] key, KeyState before, AppliedInput write)
    {
        var name = RecordedKeys.NameOf(RecordedKeys.FindQueue(key, before.Lease), out _);
        if (name.IsEmpty)
        {
            FindHandedOver(key)?.Successor = null;
        }
        else if (FindQueue(name) is { } queue && queue.Remove(before.CreateRevision, before.Lease) is { } claim)
        {
            writer.Unfollow(claim.Owner);
            _changed.Add(queue);
            if (claim.Hold is { } hold)
            {
                writer.Close(hold, Refine(causes.OfHold(write, key, claim.Holder), queue, claim));
            }
        }
    }

    /// <summary>Called after all keys of a write, so that a waiter that is deleted together with the holder has no hold.</summary>
    public void EndWrite()
    {
        foreach (var queue in _changed)
        {
            queue.Promote(writer);
            if (queue.IsEmpty)
            {
                queue.Successor = null;
                if (!queue.WasEmptied)
                {
                    _emptied.Add(queue);
                    queue.WasEmptied = true;
                }
            }
        }

        _changed.Clear();
        if (_emptied.Count > EmptiedKept)
        {
            foreach (var queue in _emptied)
            {
                queue.WasEmptied = false;
                _ = queue.IsEmpty && _queues.Remove(queue.Name);
            }

            _emptied.Clear();
        }
    }

    /// <summary>Adds what only the queue shows: a handover, or a process that may have died before its turn.</summary>
    private static EndCause Refine(EndCause cause, LockQueue queue, LockQueue.Claim claim) => cause.Ending switch
    {
        Ending.Released when queue.Successor is { } successor && successor != $"{claim.Lease:x}" => EndCause.HandedOver,
        Ending.Expired or Ending.Crashed when claim is { IsUnconfirmed: true, Holder.Process.Length: > 0 } && cause.Detail.Length == 0 =>
            cause with { Detail = "it never confirmed the hold, so it may have stopped while it waited" },
        _ => cause,
    };

    private void Enter(ReadOnlySpan<byte> name, in KeyValue key, Holder holder, bool isReader, bool isScan)
    {
        var isNew = key.Version == 1 || isScan;
        if (FindQueue(name, creates: isNew) is not { } queue)
        {
            return;
        }

        _changed.Add(queue);
        var claim = isNew ? Add(queue, key, holder, isReader) : queue.Find(key.Lease);
        if (claim is null)
        {
            return;
        }

        Describe(claim, isNew ? _described.Find(key.Lease) : holder);
        claim.IsBlocked = HolderReader.IsBlocked(key.Value.Span);
        claim.IsUnconfirmed |= isNew && !isScan && !queue.IsFirst(claim);

        // The store does not know the permits of a semaphore, so only their descriptions show the further holders.
        if ((isScan || claim.IsUnconfirmed || !queue.IsFirst(claim)) && HolderReader.HasAcquired(key.Value.Span))
        {
            claim.IsUnconfirmed = false;
            queue.Hold(claim, writer);
        }
    }

    private LockQueue.Claim? Add(LockQueue queue, in KeyValue key, Holder holder, bool isReader)
    {
        var owner = TimelineNames.OwnerOf(queue.Name, holder);
        if (writer.TryFollow(owner))
        {
            var claim = new LockQueue.Claim(key.CreateRevision, key.Lease, holder, owner, isReader);
            queue.Add(claim);
            return claim;
        }

        // A scan finds keys in any order. Those behind a refused one would seem to hold the lock too early.
        queue.RemoveAfter(key.CreateRevision).ForEach(later => writer.Unfollow(later.Owner));
        return null;
    }

    private void Describe(LockQueue.Claim? claim, Holder? description)
    {
        if (claim is not null && description is not null)
        {
            claim.Holder = claim.Holder.Complete(description);
            if (claim.Hold is { } hold)
            {
                writer.Update(hold, claim.Holder, hold.Lease);
            }
        }
    }

    private LockQueue? FindHandedOver(ReadOnlySpan<byte> key) =>
        key.EndsWith(RecordedKeys.Handover) ? FindQueue(key[..^RecordedKeys.Handover.Length]) : null;

    /// <summary>Names that are not UTF-8 are not recorded, because no request could name them.</summary>
    private LockQueue? FindQueue(ReadOnlySpan<byte> name, bool creates = false)
    {
        Span<char> text = stackalloc char[name.Length];
        if (Utf8.ToUtf16(name, text, out _, out var length, replaceInvalidSequences: false) != OperationStatus.Done)
        {
            return null;
        }

        if (!_queues.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(text[..length], out var queue) && creates
            && text[..length].ToString() is var created && TimelineNames.FindPartition(created) is null)
        {
            _queues[created] = queue = new LockQueue(created);
        }

        return creates || queue is { IsEmpty: false } ? queue : null;
    }
}
