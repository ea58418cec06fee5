using Coordination.Replication.Directories;

namespace Coordination.Server.Incarnations;

/// <summary>The incarnation of a member, which it sends with its member list, also before that list is known.</summary>
/// <param name="ClusterId">The cluster id that clients see.</param>
/// <param name="Incarnation">The incarnation of its directory.</param>
/// <param name="Supported">While pending: the directory that this member allows to begin the incarnation; 0 for its own.</param>
/// <param name="HasLeader">Whether its partition 0 has a leader, which shows that a majority of the incarnation runs.</param>
internal sealed record IncarnationReport(ulong ClusterId, Incarnation Incarnation, ulong Supported, bool HasLeader)
{
    public const string Header = "X-Coordination-Incarnation";

    /// <summary>
    /// Reports the leader of a bootstrap. 0.3.0 takes the usual field for a restore and stops, even if its own cluster has a majority.
    /// </summary>
    private const string LeaderWord = "leader";

    /// <summary>Reads the value of the header; null if it is invalid. Later releases can append words.</summary>
    public static IncarnationReport? Parse(string text) =>
        text.Split(' ') is [var state, var stored, .. var words]
        && Incarnation.ParseNumbers(state) is [var cluster, var supported, var hasLeader]
        && Incarnation.Parse(stored) is { } incarnation
            ? new IncarnationReport(cluster, incarnation, supported, hasLeader != 0 || words.Contains(LeaderWord))
            : null;

    public override string ToString() => HasLeader && Incarnation.IsBootstrap
        ? $"{this with { HasLeader = false }} {LeaderWord}"
        : $"{ClusterId:x}.{Supported:x}.{(HasLeader ? 1 : 0)} {Incarnation}";
}
