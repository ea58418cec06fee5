using System.Diagnostics;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Keys;
using Coordination.Ctl.Printing;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Ctl.Partitioning;

/// <summary>
/// Finds the partitions with keys below a prefix that are too large or too busy, and proposes new ones. Proposes to join them again when
/// they are small and quiet.
/// </summary>
/// <param name="connection">The connection to the cluster.</param>
/// <param name="parent">The prefix, whose folders are independent of each other.</param>
/// <param name="bytesMax">The size that a partition should not exceed.</param>
/// <param name="writesMax">The writes in a second that a partition should not exceed.</param>
/// <param name="quiet">The results of earlier checks.</param>
internal sealed class Division(Connection connection, string parent, long bytesMax, long writesMax, QuietTimes quiet)
{
    private const string NoFreeSet =
        "not divided for its writes, because busy partitions on the same members are slower than one; add three members first";

    private readonly JoinRule _rule = new(bytesMax, writesMax);
    private readonly ByteString _parent = ByteString.CopyFromUtf8(parent);

    /// <summary>Observes the writes for a time, and reads the keys of partitions that are too large.</summary>
    /// <exception cref="CommandException">The partitions changed during the check.</exception>
    /// <exception cref="RpcException">The cluster refused a request, or did not respond.</exception>
    public async Task<List<Proposal>> ProposeAsync(TimeSpan observed, CancellationToken cancellationToken)
    {
        quiet.BeginCheck();
        var layout = await PartitionLayout.ReadAsync(connection);
        var (start, end) = KeyArguments.Prefix(parent);
        var slices = layout.Split(start, end);
        var writes = slices.Select(static slice => slice.Partition).Distinct().ToDictionary(id => id, _ => new ObservedWrites(_parent));

        var before = await layout.ReadRevisionsAsync(connection);
        var began = Stopwatch.GetTimestamp();
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        over.CancelAfter(observed);
        await Task.WhenAll(slices.Select(
            slice => writes[slice.Partition].FollowAsync(connection, slice, before[slice.Partition] + 1, over.Token)));
        cancellationToken.ThrowIfCancellationRequested();
        var seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        var after = await layout.ReadRevisionsAsync(connection);

        var all = await PartitionsCommand.ListAsync(connection);
        if (layout.IsChanging || !layout.IsSameAs(await PartitionLayout.ReadAsync(connection)))
        {
            throw new CommandException(ExitCode.Error, "a partition is being created, joined or dropped; try again when that has ended");
        }

        var freeSets = ReplicaSets.Count(all.Partitions.Max(static partition => partition.Replicas.Count))
            - after.Count(each => each.Value - before[each.Key] > _rule.QuietWrites * seconds);
        List<Proposal> proposals = [];
        foreach (var partition in all.Partitions.Where(partition => writes.ContainsKey(partition.Id)))
        {
            var seen = writes[partition.Id];
            var count = after[partition.Id] - before[partition.Id];
            var load = new Load(seen.Folders, count, (long)(writesMax * seconds), amount => $"{amount / seconds:#,0} writes a second");
            var isBusy = count > writesMax * seconds;
            if (isBusy && freeSets > 0)
            {
                // Partition 0 has a replica on every member, so its writes slow down all sets. Without them, one more set is free.
                var whole = partition.Id == 0 && seen.Connected is null ? load.Folders.ChooseAll(count, freeSets + 1) : [];
                Proposal[] parts = whole.Count > 0
                    ? [.. whole.Select(share => Propose(partition, load, share))]
                    : [.. Divide(partition, load, seen).Take(freeSets)];
                freeSets -= parts.Count(static part => part.Prefix is not null) - (whole.Count > 0 ? 1 : 0);
                proposals.AddRange(parts);
            }
            else
            {
                proposals.AddRange(isBusy ? [new Proposal(partition.Id, load.Describe(count), NoFreeSet)] : []);
                proposals.AddRange(await CheckSizeAsync(layout, partition, seen, cancellationToken));
            }
        }

        var rates = after.ToDictionary(static each => each.Key, each => (each.Value - before[each.Key]) / seconds);
        proposals.AddRange(await ProposeJoinsAsync(layout, all.Partitions, rates, after, cancellationToken));
        for (var i = 0; i < proposals.Count; i++)
        {
            proposals[i] = await CheckClientsAsync(proposals[i], all.Partitions);
        }

        return proposals;
    }

    private static Proposal Propose(Partition partition, Load load, FolderLoad.Share share) =>
        new(partition.Id, load.Describe(load.Total), $"takes {load.Describe(share.Amount)}", share.Prefix);

    /// <summary>Adds the conflicts with clients. Drops the last slash if a client reads the revision at the folder's name.</summary>
    private async Task<Proposal> CheckClientsAsync(Proposal proposal, IReadOnlyList<Partition> all)
    {
        if (proposal.Prefix is not { } prefix)
        {
            return proposal;
        }

        var conflicts = await ClientConflicts.FindAsync(connection, prefix);
        var shorter = ByteString.CopyFrom(prefix.Span[..^1]);
        return conflicts is [{ Kind: ConflictKind.RevisionRead }] && all.All(partition => partition.Prefix != shorter)
            ? proposal with { Prefix = shorter, Conflicts = await ClientConflicts.FindAsync(connection, shorter) }
            : proposal with { Conflicts = conflicts };
    }

    private async Task<List<Proposal>> ProposeJoinsAsync(
        PartitionLayout layout, IReadOnlyList<Partition> all, Dictionary<uint, double> rates, Dictionary<uint, long> revisions,
        CancellationToken cancellationToken)
    {
        List<Proposal> proposals = [];
        Dictionary<uint, long> sizes = [];
        foreach (var (inner, outer) in JoinRule.FindCandidates(all, _parent))
        {
            var outerRate = rates.GetValueOrDefault(outer.Id);
            if (!rates.TryGetValue(inner.Id, out var rate) || rate > _rule.QuietWrites || rate + outerRate > _rule.JoinedWrites)
            {
                continue;
            }

            var small = _rule.GetSmallBytes(inner.Replicas.Max(static replica => replica.KeyCount));
            var size = await MeasureAsync(layout, inner.Id, small, cancellationToken);
            if (size > small)
            {
                continue;
            }

            if (!sizes.TryGetValue(outer.Id, out var outerSize))
            {
                // The reported size includes the history. The keys are read only if that decides.
                var reported = outer.Replicas.Max(static replica => replica.SizeBytes);
                sizes[outer.Id] = outerSize = reported > 0 && reported + size <= _rule.JoinedBytes
                    ? reported
                    : await MeasureAsync(layout, outer.Id, _rule.JoinedBytes, cancellationToken);
            }

            if (outerSize + size <= _rule.JoinedBytes)
            {
                (sizes[outer.Id], rates[outer.Id]) = (outerSize + size, outerRate + rate);
                var isDue = quiet.Add(inner.Id, revisions[inner.Id], _rule.QuietWrites);
                var remark = isDue ? $"joins partition {outer.Id}" : $"joins partition {outer.Id} if it stays small and quiet";
                proposals.Add(new Proposal(inner.Id, ByteSize.Format(size), remark) { IsJoined = isDue });
            }
        }

        return proposals;
    }

    /// <summary>Returns the size of the current keys and values of a partition. Stops reading when it exceeds a limit.</summary>
    private async Task<long> MeasureAsync(PartitionLayout layout, uint partition, long limit, CancellationToken cancellationToken)
    {
        long total = 0;
        foreach (var slice in layout.Slices.Where(slice => slice.Partition == partition))
        {
            await foreach (var key in slice.ReadAsync(connection, cancellationToken))
            {
                total += key.Key.Length + key.Value.Length;
                if (total > limit)
                {
                    return total;
                }
            }
        }

        return total;
    }

    private async Task<IEnumerable<Proposal>> CheckSizeAsync(
        PartitionLayout layout, Partition partition, ObservedWrites seen, CancellationToken cancellationToken)
    {
        // Members of earlier releases report no size.
        var size = partition.Replicas.Max(static replica => replica.SizeBytes);
        if (size > 0 && size <= bytesMax)
        {
            return [];
        }

        var load = await ReadSizesAsync(layout, partition.Id, cancellationToken);
        if (load.Total > bytesMax)
        {
            return Divide(partition, load, seen);
        }

        var advice = $"its current keys take {ByteSize.Format(load.Total)}: run 'coordctl partitions compact {partition.Id}' and 'defrag'";
        return size == 0 ? [] : [new Proposal(partition.Id, ByteSize.Format(size), advice)];
    }

    private IEnumerable<Proposal> Divide(Partition partition, Load load, ObservedWrites seen)
    {
        var total = load.Describe(load.Total);
        if (seen.Connected is var (first, second))
        {
            var folders = $"'{first.ToStringUtf8()}' and '{second.ToStringUtf8()}'";
            return [new Proposal(partition.Id, total, $"not divided, because a transaction wrote to both {folders}")];
        }

        return load.Folders.Choose(partition.Prefix, load.Total, load.Limit)
            .Select(share => Propose(partition, load, share))
            .DefaultIfEmpty(new Proposal(
                partition.Id, total, $"not divided, because the load is in one folder, or not below '{parent}'; try another prefix"));
    }

    private async Task<Load> ReadSizesAsync(PartitionLayout layout, uint partition, CancellationToken cancellationToken)
    {
        await Console.Error.WriteLineAsync($"Reading the keys of partition {partition} ...", CancellationToken.None);
        var folders = new FolderLoad(_parent);
        long total = 0;
        foreach (var slice in layout.Slices.Where(slice => slice.Partition == partition))
        {
            await foreach (var key in slice.ReadAsync(connection, cancellationToken))
            {
                folders.Add(key.Key, key.Key.Length + key.Value.Length);
                total += key.Key.Length + key.Value.Length;
            }
        }

        return new Load(folders, total, bytesMax, ByteSize.Format);
    }

    /// <summary>What to do about a partition that exceeds a limit, or is small and quiet.</summary>
    /// <param name="Partition">The partition.</param>
    /// <param name="Load">Its size or its writes, for people.</param>
    /// <param name="Remark">The load of the new partition, or the reason for not dividing.</param>
    /// <param name="Prefix">The prefix of a new partition; null for none.</param>
    internal sealed record Proposal(uint Partition, string Load, string Remark, ByteString? Prefix = null)
    {
        /// <summary>Gets a value that indicates whether the partition is to be joined now.</summary>
        public bool IsJoined { get; init; }

        /// <summary>Gets what the new partition would break.</summary>
        public IReadOnlyList<PartitionConflict> Conflicts { get; init; } = [];
    }

    private sealed record Load(FolderLoad Folders, long Total, long Limit, Func<long, string> Describe);
}
