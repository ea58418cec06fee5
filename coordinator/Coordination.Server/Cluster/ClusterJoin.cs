using Coordination.Partitioning.Members;
using Coordination.Replication.Directories;

using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Server.Cluster;

/// <summary>
/// Finds out who a new member is in a running cluster (<c>--initial-cluster-state=existing</c>). An operator has added it there with its
/// peer URLs, and the cluster has given it an id. A member that lags or has no leader can lack that change, so only a list that the
/// leader has confirmed ends the start before the time limit.
/// </summary>
internal sealed partial class ClusterJoin(NodeOptions options, MemberListReader reader, TimeProvider time, ILogger<ClusterJoin> logger)
{
    /// <summary>The time to get a usable list. It covers the restart of a leader.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>The time before any refusal, because a script can start this member while <c>member add</c> is still running.</summary>
    private static readonly TimeSpan AddPatience = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private readonly string[] _ownUrls = [.. options.InitialAdvertisePeerUrls.Select(static url => url.OriginalString)];

    /// <summary>Asks the members in <c>--initial-cluster</c>, and returns the identity for the data directory.</summary>
    /// <exception cref="NodeStartException">No member answers, the member was not added, or it has run before.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<StoredIdentity> FindIdentityAsync(CancellationToken cancellationToken)
    {
        string[] others =
        [
            .. options.InitialCluster.Where(member => member.Key != options.Name)
                .SelectMany(static member => member.Value).Select(static url => url.OriginalString),
        ];
        if (others.Length == 0)
        {
            throw new NodeStartException(
                "--initial-cluster-state=existing asks to join a running cluster, and --initial-cluster names no other member. Add the "
                + "members that run, with their peer URLs, or begin a new cluster with --initial-cluster-state=new.");
        }

        var began = time.GetTimestamp();
        for (var isFirst = true; ; isFirst = false)
        {
            var answers = await Task.WhenAll(
                others.Select(async url => new Answer(url, await reader.ReadConfirmedAsync(url, cancellationToken))));
            var isConfirmed = answers.Any(static answer => answer.List.IsConfirmed);
            var lists = Array.FindAll(answers, answer => answer.List.Problem is null && answer.List.IsConfirmed == isConfirmed);

            var (identity, problem) = await TryJoinAsync(SelectAdmitting(lists), cancellationToken);
            if (identity is not null)
            {
                return identity;
            }

            var refusal = problem is null && lists.Length > 0 ? FindRefusal(lists) : null;
            if (isConfirmed && refusal is not null && time.GetElapsedTime(began) > AddPatience)
            {
                throw new NodeStartException(refusal);
            }

            problem ??= string.Join("; ", answers.Select(Describe));
            if (time.GetElapsedTime(began) > Patience)
            {
                var advice = refusal is null ? "." : $". If the lists are current, this is the cause: {refusal}";
                throw new NodeStartException(
                    lists.Length == 0
                        ? $"No member of the cluster in --initial-cluster answers: {problem}. Start this member when the cluster runs."
                        : $"The cluster has not admitted this member: {problem}. Start it again when the cluster has a leader{advice}");
            }

            if (isFirst && !isConfirmed)
            {
                LogWaiting(Patience.TotalSeconds, problem);
            }

            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    /// <summary>
    /// Returns the lists that have this member as a new one. They need no confirmation, because the cluster may need this member for a
    /// majority. If it was added twice, they can have different ids; then only those of a majority count.
    /// </summary>
    private Answer[] SelectAdmitting(Answer[] lists)
    {
        var ids = lists.Where(answer => FindNewSelf(answer.List) is not null).GroupBy(answer => FindNewSelf(answer.List)!.Id).ToArray();
        return [.. ids.FirstOrDefault(same => ids.Length == 1 || IsMajority(same)) ?? Enumerable.Empty<Answer>()];

        static bool IsMajority(IEnumerable<Answer> same) =>
            2 * same.Count() > same.First().List.Members.Count(static member => member.HasStarted);
    }

    /// <summary>Returns the identity from the first list that works, or why a witness must retry. Without lists, returns neither.</summary>
    private async Task<(StoredIdentity? Identity, string? Problem)> TryJoinAsync(Answer[] admitting, CancellationToken cancellationToken)
    {
        string? problem = null;
        foreach (var (url, list) in admitting)
        {
            var identity = Identify(list, FindNewSelf(list)!);
            problem = identity is { IsWitness: true, HasJoined: true }
                ? await reader.RequestWitnessAsync(url, identity, cancellationToken)
                : null;
            if (problem is null)
            {
                return (identity, null);
            }
        }

        return (null, problem);
    }

    private ClusterMember? FindSelf(MemberList list) => list.Members.FirstOrDefault(member => member.PeerUrls.Intersect(_ownUrls).Any());

    private ClusterMember? FindNewSelf(MemberList list) => FindSelf(list) is { } self && !list.HasRun(self.Id) ? self : null;

    private string Describe(Answer answer) => answer.List.Problem ?? $"the list of {answer.Url} may be outdated, and has "
        + (FindNewSelf(answer.List) is { } self ? $"the id {self.Id:x} for this member" : "no new member with this peer URL");

    /// <summary>Returns why this member cannot start if the lists are current; null if one of them admits it.</summary>
    private string? FindRefusal(Answer[] lists)
    {
        if (lists.Any(answer => FindNewSelf(answer.List) is not null))
        {
            return null;
        }

        if (lists.Select(answer => FindSelf(answer.List)).OfType<ClusterMember>().FirstOrDefault() is { } self)
        {
            return BootstrapCheck.Refuse(self.Id).Message;
        }

        var (url, list) = lists[0];
        var waiting = string.Join(", ", list.Members.Where(member => !list.HasRun(member.Id)).SelectMany(static member => member.PeerUrls));
        var advice = waiting.Length == 0
            ? "Add"
            : $"It waits for new members at {waiting}. If this member is one of them, advertise exactly that URL. Otherwise add";
        return $"The cluster of {url} has no member with the peer URL {string.Join(" or ", _ownUrls)}. {advice} this member first: "
            + $"etcdctl member add NAME --peer-urls={string.Join(',', _ownUrls)}";
    }

    private StoredIdentity Identify(MemberList cluster, ClusterMember self)
    {
        if (self.IsWitness && !options.IsWitness)
        {
            throw new NodeStartException(
                $"Member {self.Id:x} is a witness since an earlier start. Start it with --witness={options.Name}, or remove it, and add it "
                + "again.");
        }

        return new StoredIdentity(
            cluster.ClusterId, self.Id,
            [
                .. cluster.Members.Select(member => new InitialMember(member.Id, member.Name, member.PeerUrls)
                {
                    IsWitness = member.Id == self.Id ? options.IsWitness : member.IsWitness,
                }),
            ])
        {
            // A cluster that has not begun lists only its initial members, and they must agree on the incarnation.
            HasJoined = cluster.Vote is null,
            Incarnation = cluster.Report?.Incarnation,
        };
    }

    [LoggerMessage(
        EventId = 5016, Level = LogLevel.Warning, Message = "waiting up to {Seconds} s for the cluster to admit this member: {Problems}")]
    private partial void LogWaiting(double seconds, string problems);

    private readonly record struct Answer(string Url, MemberList List);
}
