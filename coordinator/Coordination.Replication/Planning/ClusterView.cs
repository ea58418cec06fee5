using System.Collections.ObjectModel;
using Coordination.Replication.Health;

namespace Coordination.Replication.Planning;

/// <summary>
/// The links, disks and space of all members, as one member sees them at one moment. Members report only during a problem, and the first
/// releases never do. So a connected member without a report counts as working, but never as faster or better connected.
/// </summary>
/// <param name="Self">This member.</param>
internal sealed record ClusterView(ulong Self)
{
    /// <summary>Gets the current reports of this member and of those that it is connected to.</summary>
    public IReadOnlyDictionary<ulong, HealthReport> Reports { get; init; } = ReadOnlyDictionary<ulong, HealthReport>.Empty;

    /// <summary>Gets the members that have reported at some time, and so are not of those releases.</summary>
    public IReadOnlyList<ulong> Reporters { get; init; } = [];

    /// <summary>Gets the members that this one has a connection to; null if that is unknown.</summary>
    public IReadOnlyList<ulong>? Connected { get; init; }

    /// <summary>Gets the members that it has had no connection to or from for a while.</summary>
    public IReadOnlyList<ulong> Disconnected { get; init; } = [];

    /// <summary>Gets the members that have not known the leader of partition 0 for a while, although this member does.</summary>
    public IReadOnlyList<ulong> Detached { get; init; } = [];

    /// <summary>Gets the members that lack disk space.</summary>
    public IReadOnlyList<ulong> Full { get; init; } = [];

    /// <summary>Gets the members whose data have been arriving slowly for a while.</summary>
    public IReadOnlyList<ulong> SlowSenders { get; init; } = [];

    /// <summary>Gets how long this member's oldest disk operation has waited.</summary>
    public TimeSpan Waited { get; init; }

    /// <summary>Gets the duration from which a disk operation is a stall.</summary>
    public TimeSpan StallMin { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets a value that indicates whether no member has a known problem.</summary>
    public bool IsCalm => Reports.Count == 0 && Full.Count == 0 && SlowSenders.Count == 0 && Waited < StallMin;

    public bool IsConnected(ulong member) => member == Self || (Connected?.Contains(member) != false && !Disconnected.Contains(member));

    public bool HasSpace(ulong member) => !Full.Contains(member);

    /// <summary>Returns whether the others continue without a member, and its disk is still slow.</summary>
    public bool HasStalledDisk(ulong member) => Find(member) is { WasBypassed: true } report && report.DiskLatency >= StallMin;

    /// <summary>Returns false for a full or stalled disk. Other members report those beyond a cut link.</summary>
    public bool HasWorkingDisk(ulong member) => HasSpace(member) && !HasStalledDisk(member)
        && (IsConnected(member) || !Reports.Values.Any(report => report.BadDisks.Contains(member)));

    public bool IsHeardByAnyone(ulong member) => Reports.Values.Any(report => report.Peers.Contains(member));

    /// <summary>Returns whether the link between two members works in both directions.</summary>
    public bool AreLinked(ulong one, ulong other) => one == other
        || (one == Self || other == Self ? IsConnected(one) && IsConnected(other) : Hears(one, other) && Hears(other, one));

    public HealthReport? Find(ulong member) => Reports.GetValueOrDefault(member);

    private bool Hears(ulong member, ulong other) => Find(member) is { } report
        ? report.Peers.Contains(other) || (Find(other) is null && IsConnected(other) && !Reporters.Contains(other))
        : Find(other) is not null || (IsConnected(member) && IsConnected(other));
}
