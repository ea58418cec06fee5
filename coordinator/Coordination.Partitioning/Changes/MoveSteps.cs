using System.Collections.Concurrent;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Leases;
using Coordination.StateMachine.Partitions;

namespace Coordination.Partitioning.Changes;

/// <summary>The steps that creations and joins have in common. After a <see cref="RefusedException"/>, they can be repeated.</summary>
internal static class MoveSteps
{
    private const int LeasesAtOnce = 128;

    /// <summary>
    /// Registers a partition in partition 0 for the leases of moved keys, so that it is notified when they end. Returns those that have
    /// ended already.
    /// </summary>
    public static async Task<IReadOnlyCollection<long>> AttachLeasesAsync(IPartitionStore home, IEnumerable<long> leases, uint partition)
    {
        var ended = new ConcurrentBag<long>();
        await InTurnsAsync(leases.Where(static lease => lease != 0), async lease =>
        {
            var outcome = await home.ApplyAsync(new LeaseAttachCommand(lease, partition)).ConfigureAwait(false);
            ThrowUnless(outcome.Error is ApplyError.None or ApplyError.LeaseNotFound, outcome.Error);
            if (outcome.Error == ApplyError.LeaseNotFound)
            {
                ended.Add(lease);
            }
        }).ConfigureAwait(false);
        return ended;
    }

    /// <summary>Deletes the moved keys of leases that have ended. It concerns only shadows that came with these keys.</summary>
    public static Task EndLeasesAsync(IPartitionStore target, IEnumerable<long> ended) =>
        InTurnsAsync(ended, lease => ApplyAsync(target, new LeaseEndCommand(lease, 0, 0)));

    public static async Task ApplyAsync(IPartitionStore target, Command command)
    {
        var outcome = await target.ApplyAsync(command).ConfigureAwait(false);
        ThrowUnless(outcome.Error == ApplyError.None, outcome.Error);
    }

    public static void ThrowUnless(bool isFine, ApplyError error)
    {
        if (!isFine)
        {
            throw PartitionRefusals.Refuse(RefusalKind.Unavailable, $"a step of a move was refused ({error})");
        }
    }

    /// <summary>Returns what the next owner of a lost partition's prefix must not own. Only the map knows every change.</summary>
    public static Delegation[] DelegationsInside(byte[] prefix, PartitionMap map) =>
        [.. map.ChildrenOf(prefix).Select(static child => new Delegation(child.Prefix, child.Id, 0, []))];

    private static async Task InTurnsAsync(IEnumerable<long> leases, Func<long, Task> act)
    {
        foreach (var some in leases.Chunk(LeasesAtOnce))
        {
            await Task.WhenAll(some.Select(act)).ConfigureAwait(false);
        }
    }
}
