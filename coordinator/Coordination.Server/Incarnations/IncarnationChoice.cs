using Coordination.Replication.Directories;
using Coordination.Server.Cluster;

namespace Coordination.Server.Incarnations;

/// <summary>
/// Chooses the incarnation of a restored directory from the responses of the other members. Each pending member supports one candidate at
/// a time, and the candidate with a majority begins the incarnation. One loop calls it; any thread can read <see cref="Supported"/>.
/// </summary>
internal sealed class IncarnationChoice(StoredIdentity identity, TimeProvider time)
{
    /// <summary>How long a silent candidate keeps its support. It reopens its peer port after it has begun the incarnation.</summary>
    private static readonly TimeSpan CandidateTimeout = TimeSpan.FromSeconds(30);

    private readonly Incarnation _own = identity.Incarnation!;
    private ulong _supported;
    private long _candidateSeen;

    /// <summary>Gets the id of the supported directory; 0 while this member is a candidate.</summary>
    public ulong Supported => Volatile.Read(ref _supported);

    /// <summary>Processes one response of each other member. Returns the incarnation, or null if another round is needed.</summary>
    public Incarnation? TryChoose(IReadOnlyList<MemberList> responses)
    {
        var all = responses.Select(static response => response.Report).OfType<IncarnationReport>()
            .Where(report => report.ClusterId == identity.ClusterId).ToList();
        var alike = all.FindAll(report => report.Incarnation.Source == _own.Source);
        if (alike.Find(report => CanJoin(report, responses)) is { } begun)
        {
            return begun.Incarnation;
        }

        var pending = alike.FindAll(static report => report.Incarnation.IsPending);
        if (Supported == 0 && 2 * (1 + pending.Count(report => report.Supported == _own.Id)) > identity.Members.Count)
        {
            var earlierTerm = all.Select(static report => report.Incarnation.Term).DefaultIfEmpty().Max();
            return Incarnation.Begin(_own.Source, earlierTerm, time.GetUtcNow()) with
            {
                Founders = [_own.Id, .. pending.Select(static report => report.Incarnation.Id)],
            };
        }

        ChooseCandidate(pending);
        return null;
    }

    /// <summary>Describes for the operator why a response was not sufficient.</summary>
    public string Explain(MemberList response) => response.Report switch
    {
        null or { Incarnation.IsBootstrap: true } =>
            response.Problem ?? "it was not restored, or by an earlier release; stop it, and restore it with this release",
        { ClusterId: var id } when id != identity.ClusterId => "it was restored with another --initial-cluster or --initial-cluster-token",
        { Incarnation.Source: var source } when source != _own.Source =>
            "it began with other data; restore all members from the same backup, with the same --at and --bump-revision",
        { Incarnation.IsPending: true } => "it is restored, and waits too",
        _ when response.HasRun(identity.MemberId) =>
            "it belongs to an earlier restore, after which this member has run; restore it again too, or remove this member from its "
            + "cluster and add it with an empty data directory",
        _ => "its restored cluster began without this member, and has no leader now; start its other members, or restore it again too",
    };

    /// <summary>
    /// A member that is restored late joins only a running majority in which it has never run. Anything else can be the remainder of an
    /// earlier restore of the same backup.
    /// </summary>
    private bool CanJoin(IncarnationReport report, IReadOnlyList<MemberList> responses) =>
        !responses.Any(response => response.Report?.Incarnation.Id == report.Incarnation.Id && response.HasRun(identity.MemberId))
        && (report.HasLeader || report.Incarnation.Founders.Contains(_own.Id));

    /// <summary>Keeps the support until the candidate withdraws, because it may be counting this member right now.</summary>
    private void ChooseCandidate(List<IncarnationReport> pending)
    {
        var current = pending.Find(report => report.Incarnation.Id == Supported);
        if (Supported != 0 && current is null && time.GetElapsedTime(_candidateSeen) < CandidateTimeout)
        {
            return;
        }

        _candidateSeen = time.GetTimestamp();
        if (current is not { Supported: 0 })
        {
            var lowest = pending.Where(static report => report.Supported == 0).Select(static report => report.Incarnation.Id)
                .Append(_own.Id).Min();
            Volatile.Write(ref _supported, lowest == _own.Id ? 0 : lowest);
        }
    }
}
