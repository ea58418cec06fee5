using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.Replication.Members;

namespace Coordination.Partitioning.Members;

/// <summary>
/// Replaces a voter that has been unreachable for too long by a learner (<c>--replace-members-after</c>). It runs on the leader of
/// partition 0, because that one hears from all members; a new leader starts its observations again. Runs from its creation until it is
/// disposed.
/// </summary>
internal sealed partial class MemberReplacement : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly PartitionHost _host;
    private readonly ClusterMembers _members;
    private readonly MemberRemoval _removal;
    private readonly PartitionMaps _maps;
    private readonly TimeSpan? _patience;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly MemberPresence _presence;
    private readonly BackgroundTask? _task;
    private HashSet<ulong> _reported = [];
    private int _unreachable;
    private long _replaced;

    public MemberReplacement(
        PartitionHost host, ClusterMembers members, MemberRemoval removal, PartitionMaps maps, EtcdServiceOptions options,
        TimeProvider time, ILogger<MemberReplacement> logger)
    {
        _host = host;
        _members = members;
        _removal = removal;
        _maps = maps;
        _patience = options.ReplaceMembersAfter;
        _time = time;
        _logger = logger;
        _presence = new MemberPresence(time);
        _task = _patience is null ? null : BackgroundTask.Start("replacing lost members", RunAsync, time, logger);
    }

    /// <summary>
    /// Gets the number of members that are unreachable for longer than the configured time; 0 on members that do not lead.
    /// </summary>
    public int UnreachableCount => Volatile.Read(ref _unreachable);

    /// <summary>Gets the number of members that this member has replaced.</summary>
    public long ReplacedCount => Interlocked.Read(ref _replaced);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _task?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task RunAsync(CancellationToken stopping)
    {
        await Task.Delay(Interval, _time, stopping).ConfigureAwait(false);
        if (!_host.Default.IsLeader)
        {
            _presence.Forget();
            Volatile.Write(ref _unreachable, 0);
            return;
        }

        var group = _host.Default.GetMembers();
        var members = _members.All;
        ulong[] heard = [.. group.Progress.Where(static progress => progress.IsRecentlyActive).Select(static progress => progress.Member)];
        _presence.Note(members.Select(static member => member.Id), [.. heard, _host.MemberId]);
        var known = members.Select(static member => member.Id).ToHashSet();
        HashSet<ulong> silent = [.. _presence.SilentFor(_patience ?? TimeSpan.MaxValue).Where(known.Contains)];
        Volatile.Write(ref _unreachable, silent.Count);
        HashSet<ulong> working = [.. _presence.PresentFor(TimeSpan.Zero).Where(_host.Default.CanStore)];
        var plan = ReplacementPlan.Find(members, group, _maps.Current, silent, working);
        if (plan is null || !await _removal.ReplaceAsync(plan.Lost.Id, plan.Standby.Id, working).WaitAsync(stopping).ConfigureAwait(false))
        {
            Report(members, silent);
        }
        else
        {
            Interlocked.Increment(ref _replaced);
            LogReplaced(plan.Lost.Id, plan.Lost.Name, _patience ?? default, plan.Standby.Id, plan.Standby.Name);
        }
    }

    /// <summary>Logs once that a lost member cannot be replaced now.</summary>
    private void Report(IReadOnlyList<ClusterMember> members, HashSet<ulong> silent)
    {
        foreach (var lost in members.Where(member => silent.Contains(member.Id) && !_reported.Contains(member.Id)))
        {
            LogBlocked(lost.Id, lost.Name);
        }

        _reported = silent;
    }

    [LoggerMessage(
        3054, LogLevel.Warning,
        "member {Lost:x} ('{LostName}') was unreachable for {Time} and is removed; member {Standby:x} ('{StandbyName}') gets its vote")]
    private partial void LogReplaced(ulong lost, string lostName, TimeSpan time, ulong standby, string standbyName);

    [LoggerMessage(
        3055, LogLevel.Warning,
        "member {Lost:x} ('{LostName}') is unreachable for too long and cannot be replaced now: that needs a learner with the data and a "
        + "working disk in a suitable zone, a majority of the voters, and a majority of the replicas of each partition; replace a witness "
        + "manually")]
    private partial void LogBlocked(ulong lost, string lostName);
}
