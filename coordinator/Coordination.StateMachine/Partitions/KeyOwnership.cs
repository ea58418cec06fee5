using System.Collections.Immutable;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Leases;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Store;

namespace Coordination.StateMachine.Partitions;

/// <summary>
/// Applies the commands that change which keys the partition owns. Each change creates a new <see cref="Ownership"/>, so published ones
/// stay unchanged. Only the applying thread uses it.
/// </summary>
internal sealed class KeyOwnership(MvccWriter writer, LeaseTable leases, Compactor compactor, StateChanges changes)
{
    private static readonly IComparer<Delegation> ByPrefix =
        Comparer<Delegation>.Create(static (left, right) => left.Prefix.AsSpan().SequenceCompareTo(right.Prefix));

    /// <summary>Gets the ownership after the last command.</summary>
    public Ownership Ownership { get; private set; } = Ownership.Whole;

    /// <summary>Gets the progress of receiving the partition's first keys.</summary>
    public ReceivedKeys Received { get; private set; } = ReceivedKeys.None;

    /// <summary>Gets the parts of unfinished joins.</summary>
    public JoinParts JoinParts { get; } = new(changes);

    /// <summary>Restores the stored rows.</summary>
    public void Restore(Ownership ownership, ReceivedKeys received)
    {
        Ownership = ownership;
        Received = received;
        writer.HoldRevision = ownership.HoldRevision;
    }

    public ApplyResult Apply(PartitionCommand command) => command switch
    {
        DelegatePrefixCommand given => Delegate(given),
        DelegationFinishedCommand finished => Finish(finished),
        ReceiveCommand receive => Receive(receive),
        ServeCommand serve => Serve(serve),
        RetireCommand => Retire(bytesMax: null),
        RetireWithKeysCommand retire => Retire(retire.BytesMax),
        AdoptPrefixCommand adopt => Adopt(adopt),
        JoinCommand join => Join(join),
        JoinPartCommand part => Join(part),
        RaiseRevisionCommand raise => Raise(raise),
        _ => throw new InvariantViolationException($"A {command.GetType().Name} cannot be applied."),
    };

    /// <summary>Removes compacted revisions from the list of hidden ones.</summary>
    public void OnCompacted()
    {
        if (!Ownership.HiddenRevisions.IsEmpty && Ownership.HiddenRevisions[0] < writer.CompactRevision)
        {
            Set(Ownership);
        }
    }

    private ApplyResult Delegate(DelegatePrefixCommand command)
    {
        if (Ownership.Phase != PartitionPhase.Serving || command.Prefix.Length == 0)
        {
            return ApplyResult.Refused(ApplyError.WrongPartition);
        }

        foreach (var other in Ownership.Delegations)
        {
            if (Is(other, command.Prefix, command.Target))
            {
                return ApplyResult.Done(new DelegateResult(other.Revision, other.Inner));
            }

            if (command.Prefix.AsSpan().StartsWith(other.Prefix))
            {
                return ApplyResult.Refused(ApplyError.WrongPartition);
            }
        }

        if (command.Adoptions != Ownership.Adoptions)
        {
            return ApplyResult.Refused(ApplyError.WrongPartition);
        }

        var (inner, others) = Split(command.Prefix);
        var delegation = new Delegation(command.Prefix, command.Target, writer.Revision, inner);
        var hadKeys = MoveAway(delegation);
        Set(Ownership with
        {
            Delegations = Sorted(others.Append(delegation)),
            Copies = WithoutCopy(delegation.Prefix).Add(new PendingCopy(delegation.Prefix, delegation.Partition, delegation.Revision)),
            HiddenRevisions = hadKeys ? Ownership.HiddenRevisions.Add(writer.RevisionInWrite) : Ownership.HiddenRevisions,
        });
        return ApplyResult.Done(new DelegateResult(delegation.Revision, inner)) with { Delegated = delegation };
    }

    /// <summary>Deletes the keys of a delegation. Returns false if there are none.</summary>
    private bool MoveAway(Delegation delegation)
    {
        var existing = writer.Existing(delegation.Range);
        foreach (var version in existing)
        {
            if (version.Lease != 0)
            {
                leases.Attach(version.Lease, delegation.Partition, changes);
            }

            writer.DeleteHidden(version);
        }

        return existing.Count > 0;
    }

    private ApplyResult Finish(DelegationFinishedCommand command)
    {
        if (Ownership.FindCopy(command.Prefix) is { } copy && copy.Partition == command.Target)
        {
            Set(Ownership with { Copies = WithoutCopy(command.Prefix) });
        }

        return ApplyResult.Done(null);
    }

    private ApplyResult Receive(ReceiveCommand command)
    {
        if (command.Chunk < Received.Chunks)
        {
            return ApplyResult.Done(null);
        }

        if (Ownership.Phase != PartitionPhase.Receiving)
        {
            return ApplyResult.Refused(ApplyError.WrongPartition);
        }

        if (command.Chunk > Received.Chunks || !Follows(command.Keys, Received.LastKey))
        {
            return ApplyResult.Refused(ApplyError.WrongChunk);
        }

        var (_, lastKey, lastRevision) = Received;
        foreach (var version in command.Keys)
        {
            lastKey = Add(version);
            lastRevision = Math.Max(lastRevision, version.Revision.Main);
        }

        Received = new ReceivedKeys(command.Chunk + 1, lastKey, lastRevision);
        changes.SetPartitionRow(PartitionRows.ReceivedKey, PartitionRows.Encode(Received));
        return ApplyResult.Done(null);
    }

    /// <summary>Adds a key from another partition, and returns it.</summary>
    private byte[] Add(StoredVersion version)
    {
        if (version.Revision.Sub > writer.JoinedSub)
        {
            writer.JoinedSub = version.Revision.Sub;
            changes.SetPartitionRow(PartitionRows.JoinedKey, PartitionRows.EncodeNumber((ulong)writer.JoinedSub));
        }

        leases.AddShadowOfUnknown(version.Lease, changes);
        return writer.Receive(version);
    }

    /// <summary>Returns whether the keys are sorted and greater than the given key.</summary>
    private static bool Follows(IReadOnlyList<StoredVersion> keys, ReadOnlyMemory<byte> before)
    {
        foreach (var version in keys)
        {
            if (version.Key.Span.SequenceCompareTo(before.Span) <= 0)
            {
                return false;
            }

            before = version.Key;
        }

        return true;
    }

    private ApplyResult Serve(ServeCommand command)
    {
        if (Ownership.Phase != PartitionPhase.Receiving)
        {
            var isRepeated = Ownership.Phase == PartitionPhase.Serving && Ownership.ServedRevision > 0;
            return isRepeated ? ApplyResult.Done(null) : ApplyResult.Refused(ApplyError.WrongPartition);
        }

        if (command.Revision < Math.Max(Received.LastRevision, 1))
        {
            return ApplyResult.Refused(ApplyError.FutureRevision);
        }

        // The revision may have been raised while the keys were received.
        var revision = Math.Max(command.Revision, writer.Revision);
        writer.SkipTo(revision);
        writer.CompactRevision = revision;

        // Received keys have one version each and no deletions, so a compaction is unnecessary.
        compactor.RemovedRevision = revision;
        Set(Ownership with { Phase = PartitionPhase.Serving, ServedRevision = revision, Delegations = Sorted(command.Inner) });
        return ApplyResult.Done(null);
    }

    /// <param name="bytesMax">The size of the keys that the partition may have; null if it must be empty.</param>
    private ApplyResult Retire(long? bytesMax)
    {
        if (Ownership.Phase == PartitionPhase.Receiving || Ownership.ServedRevision == 0)
        {
            return ApplyResult.Refused(ApplyError.WrongPartition);
        }

        // Also checked if it has retired already: the sender of a command for an empty partition would discard the keys.
        var fits = bytesMax is { } limit ? Ownership.Delegations.IsEmpty && IsWithin(limit) : writer.Tree.View().LiveCount == 0;
        if (!fits || !Ownership.Copies.IsEmpty)
        {
            return ApplyResult.Refused(ApplyError.NotEmpty);
        }

        if (Ownership.Phase == PartitionPhase.Serving)
        {
            Set(Ownership with { Phase = PartitionPhase.Retired });
        }

        return ApplyResult.Done(new RetireResult(writer.Revision, Ownership.Delegations));
    }

    private bool IsWithin(long bytesMax)
    {
        var bytes = 0L;
        var cursor = writer.Tree.View().Scan(KeyRange.Between([], null));
        while (bytes <= bytesMax && cursor.MoveNext())
        {
            var key = cursor.Current;
            bytes += key.IsTombstone ? 0 : key.Key.Length + key.ValueLength + RetireWithKeysCommand.KeyOverheadBytes;
        }

        return bytes <= bytesMax;
    }

    private bool Awaits(JoinCommand command) =>
        Ownership.Phase == PartitionPhase.Serving && Ownership.Delegations.Any(other => Is(other, command.Prefix, command.From));

    private ApplyResult Join(JoinPartCommand command)
    {
        var join = command.Part;
        if (Awaits(join))
        {
            if (JoinParts.Add(command) is var arrived && arrived < command.Total)
            {
                return ApplyResult.Done(new JoinProgress(arrived));
            }

            join = join with { Keys = JoinParts.Take(join.From) };
        }

        var result = Join(join);
        return result.Error == ApplyError.None ? result with { Result = new JoinProgress(command.Total) } : result;
    }

    private ApplyResult Join(JoinCommand command)
    {
        if (!Awaits(command))
        {
            // The sender deletes the retired partition after a success, so this must be a repetition.
            return Ownership.Owns(KeyRange.OfPrefix(command.Prefix))
                ? ApplyResult.Done(null)
                : ApplyResult.Refused(ApplyError.WrongPartition);
        }

        if (!Follows(command.Keys, default) || command.Keys.Count > int.MaxValue - writer.JoinedSub
            || command.Keys.Any(key => !key.Key.Span.StartsWith(command.Prefix) || key.Revision.Main >= command.Revision))
        {
            return ApplyResult.Refused(ApplyError.WrongChunk);
        }

        // Records are stored by revision, and both partitions have used the same ones. The keys get sub revisions that are new here.
        compactor.RemoveReplaced(command.Keys);
        var used = writer.JoinedSub;
        var counts = new SortedDictionary<long, int>();
        foreach (var key in command.Keys)
        {
            var main = key.Revision.Main;
            counts[main] = counts.GetValueOrDefault(main) + 1;
            Add(key with { Revision = new Revision(main, used + counts[main]) });
        }

        return Adopt(new AdoptPrefixCommand(command.Prefix, command.From, command.Revision, []));
    }

    private ApplyResult Adopt(AdoptPrefixCommand command)
    {
        if (Ownership.Phase != PartitionPhase.Serving)
        {
            return ApplyResult.Refused(ApplyError.WrongPartition);
        }

        var adopted = Ownership.Delegations.FirstOrDefault(other => Is(other, command.Prefix, command.From));
        if (adopted is null)
        {
            return ApplyResult.Done(null);
        }

        writer.SkipTo(Math.Max(writer.Revision, command.Revision));
        writer.CompactRevision = writer.Revision;
        Set(Ownership with
        {
            Delegations = Sorted(Ownership.Delegations.Remove(adopted).Concat(command.Inner)),
            Copies = WithoutCopy(adopted.Prefix),
            Adoptions = Ownership.Adoptions + 1,
        });
        return ApplyResult.Done(null) with { Adopted = adopted };
    }

    private ApplyResult Raise(RaiseRevisionCommand command)
    {
        if (Ownership.Phase == PartitionPhase.Retired || writer.CompactRevision > command.From)
        {
            return ApplyResult.Done(null);
        }

        writer.SkipTo(Math.Max(writer.Revision, command.Revision));
        if (Ownership.Phase == PartitionPhase.Serving)
        {
            writer.CompactRevision = writer.Revision;
            OnCompacted();
        }

        return ApplyResult.Done(null);
    }

    /// <summary>Splits the delegations into those inside a prefix and the rest.</summary>
    private (Delegation[] Inner, Delegation[] Others) Split(byte[] prefix)
    {
        bool IsInside(Delegation other) => other.Prefix.AsSpan().StartsWith(prefix);
        return ([.. Ownership.Delegations.Where(IsInside)], [.. Ownership.Delegations.Where(other => !IsInside(other))]);
    }

    /// <summary>
    /// Returns the unfinished copies except the one of a prefix. If the prefix is delegated again, the old copy belonged to an owner that
    /// has retired.
    /// </summary>
    private ImmutableArray<PendingCopy> WithoutCopy(byte[] prefix) =>
        Ownership.Copies.RemoveAll(copy => copy.Prefix.AsSpan().SequenceEqual(prefix));

    private void Set(Ownership next)
    {
        Ownership = next with
        {
            HiddenRevisions = next.HiddenRevisions.RemoveAll(revision => revision < writer.CompactRevision),
        };
        writer.HoldRevision = Ownership.HoldRevision;
        JoinParts.Retain(Ownership);
        changes.SetPartitionRow(PartitionRows.OwnershipKey, PartitionRows.Encode(Ownership));
    }

    private static ImmutableArray<Delegation> Sorted(IEnumerable<Delegation> delegations) => [.. delegations.Order(ByPrefix)];

    private static bool Is(Delegation delegation, ReadOnlySpan<byte> prefix, uint partition) =>
        delegation.Partition == partition && prefix.SequenceEqual(delegation.Prefix);
}
