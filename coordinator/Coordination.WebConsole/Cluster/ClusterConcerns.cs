using Coordination.WebConsole.Components;

namespace Coordination.WebConsole.Cluster;

/// <summary>Applies the doctor's rules to what the console can see of a cluster.</summary>
internal static class ClusterConcerns
{
    /// <summary>Returns the problems with the critical ones first, and then what was not checked.</summary>
    public static IReadOnlyList<Concern> Of(ClusterState state, DateTimeOffset now)
    {
        Concern[] problems =
        [
            .. OfMembers(state, now).OfType<Finding>().Concat(WorkloadRules.Run(state.Workload, now))
                .GroupBy(static finding => (finding.Problem, finding.IsCritical)).OrderBy(static kind => !kind.Key.IsCritical)
                .SelectMany(static kind => Concern.Limit(
                    kind.Select(static finding => Concern.Of(finding) with { Advice = finding.Advice }),
                    "problems of this kind, which 'coordctl doctor' lists", null)),
        ];
        Concern[] gaps =
        [
            .. state.Workload.NotChecked.Select(static gap => new Concern(string.Empty, gap)),
            .. state.Missing.Count == 0 ? [] : new[]
            {
                new Concern(
                    "warning", $"Not checked, because {NotCheckedException.NoResponse}: {string.Join(", ", state.Missing.Order())}."),
            },
        ];
        var good = gaps.Length == 0 ? "Nothing needs attention." : "No problem was found in what could be checked.";
        return [.. problems.DefaultIfEmpty(new Concern("good", good)), .. gaps];
    }

    private static IEnumerable<Finding?> OfMembers(ClusterState state, DateTimeOffset now)
    {
        var (status, self) = (state.Status, state.NameOf(state.Status.Header.MemberId));
        return
        [
            status.Leader == 0 ? ClusterRules.HasNoLeader(self) : null,
            FindOutages(state),
            state.Figures.DiskFull ? ClusterRules.DiskIsFull(self) : null,
            .. state.Alarms.Select(static alarm => alarm.Alarm).Distinct()
                .Select(static alarm => ClusterRules.RefusesWrites("0", alarm, isMemoryShort: false)),
            status.DbSizeQuota > 0 ? ClusterRules.FindNearQuota("0", self, (double)status.DbSize / status.DbSizeQuota) : null,
            .. state.Doubting.Select(member => ClusterRules.ChecksAreInDoubt(state.NameOf(member))),
            .. ClusterRules.OfZones(state.FindZoneLosses()),
            .. state.Figures.Certificates.Select(
                one => ClusterRules.FindExpiring(Problem.CoordinatorCertificateExpires, self, one.File, one.Until - now)),
        ];
    }

    /// <summary>The browser reaches only one member, so it cannot distinguish a member that is down from a cut link.</summary>
    private static Finding? FindOutages(ClusterState state)
    {
        var outages = state.Members.Where(member => state.FindOutage(member) is not null)
            .Select(member => $"{state.NameOf(member.ID)} is {state.FindOutage(member)}");
        return state.ReachableCount == state.Members.Length ? null : Finding.Critical(
            Problem.MemberIsDown, string.Empty,
            $"{state.ReachableCount} of {state.Members.Length} members reachable: {string.Join("; ", outages)}.",
            "'coordctl doctor' examines each member.");
    }
}
