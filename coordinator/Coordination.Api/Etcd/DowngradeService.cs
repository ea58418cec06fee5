using Coordination.Api.Requests;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.StateMachine.Metadata;
using DowngradeAction = Coordination.Protocol.Etcd.DowngradeRequest.Types.DowngradeAction;

namespace Coordination.Api.Etcd;

/// <summary>
/// Finalizes an upgrade, and answers etcd's downgrade requests until then. A rollback needs no request. An enabled downgrade only lowers
/// the reported version, and blocks the finalization. Thread-safe.
/// </summary>
internal sealed class DowngradeService(LocalPartition partition, ClusterMembers members, RespondingMembers responding)
{
    public async ValueTask<DowngradeResponse> DowngradeAsync(DowngradeRequest request)
    {
        switch (request.Action)
        {
            case DowngradeAction.Validate:
                await partition.ReadAsync().ConfigureAwait(false);
                Validate(request.Version, partition.Replica.Metadata.Current);
                return Answer(members.Version);
            case DowngradeAction.Enable:
                var before = members.Version;
                await ChangeAsync(known => Task.FromResult(Enable(request.Version, known))).ConfigureAwait(false);
                return Answer(before);
            case DowngradeAction.Finalize:
                await ChangeAsync(FinalizeAsync).ConfigureAwait(false);
                return Answer(members.Version);
            case DowngradeAction.Cancel:
                await partition.ReadAsync().ConfigureAwait(false);
                if (members.Version.DowngradeTarget is null)
                {
                    throw EtcdErrors.Refuse(EtcdErrors.NoDowngrade);
                }

                await partition.Replica.Metadata.WriteAsync([ClusterVersion.WriteDowngrade(null)]).ConfigureAwait(false);
                return Answer(members.Version);
            default:
                throw EtcdErrors.Refuse(EtcdErrors.UnknownMethod);
        }
    }

    /// <summary>As in etcd, with two numbers only.</summary>
    private static DowngradeResponse Answer(ClusterVersion version) => new() { Version = version.Current.ToString(2) };

    private static RefusedException Refuse(string reason) => new(new Refusal(RefusalKind.FailedPrecondition, $"coordination: {reason}"));

    /// <summary>Computes a change again until its conditions hold.</summary>
    private async Task ChangeAsync(Func<MetadataSnapshot, Task<MetadataWrite[]>> change)
    {
        MetadataWrite[] writes;
        do
        {
            await partition.ReadAsync().ConfigureAwait(false);
            writes = await change(partition.Replica.Metadata.Current).ConfigureAwait(false);
        }
        while (writes.Length > 0 && !await partition.Replica.Metadata.WriteAsync(writes).ConfigureAwait(false));
    }

    /// <summary>Also rewrites the format, so that a concurrent finalization and this change cannot both succeed.</summary>
    private MetadataWrite[] Enable(string target, MetadataSnapshot known) =>
        [ClusterVersion.WriteDowngrade(Validate(target, known)), ClusterFormat.Write(known, ClusterFormat.Find(known)!.Value)];

    /// <summary>Returns the previous minor version of etcd. A request can name that, or the previous release of this product.</summary>
    private Version Validate(string text, MetadataSnapshot known)
    {
        var target = ClusterVersion.Parse(text) ?? throw EtcdErrors.Refuse(EtcdErrors.WrongDowngradeVersionFormat);
        var (release, version) = (ClusterFormat.FindRollbackTarget(known), ClusterVersion.Read(known, members.Read(known)));
        var previous = new Version(version.Current.Major, version.Current.Minor - 1, 0);
        if (target != (target.Major == previous.Major ? previous : release ?? target))
        {
            throw EtcdErrors.Refuse(EtcdErrors.InvalidDowngradeVersion);
        }

        if (release is null)
        {
            throw Refuse(
                "no earlier release can open the data, because the upgrade was finalized, or this release has created or restored the "
                + "cluster; to go back, restore a backup with the earlier release");
        }

        return version.DowngradeTarget is null ? previous : throw EtcdErrors.Refuse(EtcdErrors.DowngradeInProcess);
    }

    private async Task<MetadataWrite[]> FinalizeAsync(MetadataSnapshot known)
    {
        var current = members.Read(known);
        if (current.FirstOrDefault(one => one.HasStarted && MemberRows.FindFeatures(known, one.Id) != ClusterMembers.Latest) is { } other)
        {
            throw Refuse($"member {other.Name} runs another release; upgrade all members first. 'coordctl status' shows their versions");
        }

        if (ClusterFormat.Find(known) >= ClusterMembers.Latest)
        {
            return [];
        }

        if (ClusterVersion.Read(known, current).DowngradeTarget is not null)
        {
            throw Refuse("a downgrade is enabled; to keep this release, first run 'coordctl downgrade cancel'");
        }

        // A stopped member can be in the middle of a rollback.
        var up = await responding.FindAsync().ConfigureAwait(false);
        if (current.FirstOrDefault(member => !up.Contains(member.Id)) is { } down)
        {
            throw Refuse($"member {(down.HasStarted ? down.Name : $"{down.Id:x}")} does not respond; start it, or remove it");
        }

        // A member that starts with another release in the meantime rewrites its row, which fails this write.
        return
        [
            ClusterFormat.Write(known, ClusterMembers.Latest), MemberRows.Confirm(MemberRows.FindChangesVersion(known)),
            .. current.Select(member => MemberRows.Write(known, member)),
        ];
    }
}
