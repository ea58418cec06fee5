using System.Collections.Concurrent;
using Coordination.Raft.Identity;
using Coordination.Replication.Planning;

namespace Coordination.Replication.Health;

/// <summary>
/// Exchanges reports with the other members, in rounds. A member with a problem reports to all others, which then do the same. So a healthy
/// cluster sends none. Only the thread of the ticks uses it, except for <see cref="Receive"/>.
/// </summary>
internal sealed class HealthExchange(ulong self, Func<ReplicaId, bool> isConnected, Action<ReplicaId, HealthReport> send)
{
    /// <summary>The number of rounds in an election timeout.</summary>
    public const int RoundsPerPeriod = 4;

    private const int ReportAgeRoundsMax = RoundsPerPeriod + 2;

    private readonly ConcurrentDictionary<ulong, (HealthReport Report, long Round)> _received = new();
    private Dictionary<ulong, long> _disconnectedSince = [];
    private Dictionary<ulong, long> _detachedSince = [];
    private ulong[] _reporters = [];
    private long _round;

    public void Receive(ulong member, HealthReport report) => _received[member] = (report, Volatile.Read(ref _round));

    /// <summary>Runs a round.</summary>
    /// <param name="peers">The other members.</param>
    /// <param name="own">The report of this member, without its connections.</param>
    public ClusterView Run(ulong[] peers, HealthReport own)
    {
        Interlocked.Increment(ref _round);
        var disconnected = Array.FindAll(peers, peer => !isConnected(new ReplicaId(peer)));

        // A member that is cut off from the leader learns of a new one only from its reports, and the majority can need both.
        peers = [.. peers.Union(_received.Keys.Where(member => isConnected(new ReplicaId(member))).Order())];
        var reports = new Dictionary<ulong, HealthReport>();
        foreach (var received in _received)
        {
            if (_round - received.Value.Round > ReportAgeRoundsMax)
            {
                _received.TryRemove(received);
            }
            else if (!disconnected.Contains(received.Key))
            {
                reports[received.Key] = received.Value.Report;
            }
        }

        // A member that cannot connect to this one is cut off too. Only a third member can tell, and so passes its problem on.
        var unheard = peers.Where(peer => !reports.ContainsKey(peer) && reports.Values.Any(report => report.Peers.Contains(peer))).ToList();

        // The other end of such a link still receives reports, and sees in them that its own do not arrive.
        unheard.AddRange(reports.Where(one => one.Value.Peers.Count > 0 && !one.Value.Peers.Contains(self)).Select(static one => one.Key));
        own = own with
        {
            HasProblem = own.HasProblem || disconnected.Length > 0,
            RelaysProblem = reports.Values.Any(static report => report.HasProblem),
            Peers = Array.FindAll(peers, reports.ContainsKey),
        };
        reports[self] = own;
        var view = new ClusterView(self)
        {
            Reports = reports,
            Reporters = _reporters = [.. _reporters.Union(own.Peers).Intersect(peers)],
            Disconnected = KeepLasting(ref _disconnectedSince, [.. disconnected.Union(unheard)]),
            Detached = KeepLasting(ref _detachedSince, [.. own.Peers.Where(peer => own.HasLeader && !reports[peer].HasLeader)]),
        };
        if (!reports.Values.Any(static report => report.HasProblem || report.RelaysProblem))
        {
            return new ClusterView(self);
        }

        foreach (var peer in peers)
        {
            send(new ReplicaId(peer), own);
        }

        return view;
    }

    /// <summary>Returns the members whose problem has outlasted a report, unlike one that an election or a restart causes.</summary>
    private ulong[] KeepLasting(ref Dictionary<ulong, long> since, ulong[] members)
    {
        var before = since;
        var now = since = members.ToDictionary(static member => member, member => before.GetValueOrDefault(member, _round));
        return Array.FindAll(members, member => _round - now[member] >= ReportAgeRoundsMax);
    }
}
