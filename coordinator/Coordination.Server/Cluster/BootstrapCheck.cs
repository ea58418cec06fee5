using Coordination.Partitioning.Members;
using Coordination.Replication.Directories;
using Coordination.Server.Incarnations;

namespace Coordination.Server.Cluster;

/// <summary>
/// Prevents a member that lost its data from starting again with an empty log under its old id. Entries that it acknowledged counted
/// towards a majority, and its vote could elect a leader without them. Therefore a member without data asks all others, and starts only
/// if none of them has seen it before. An initial member also waits until a majority, including itself, is reachable; a member that joins
/// has found a running cluster already. If all that answer are empty, they agree on a new incarnation, because a member that is down
/// can have data under the same ids. Runs once, before the store of a new directory is opened.
/// </summary>
internal sealed partial class BootstrapCheck(
    StoredIdentity identity, MemberListReader reader, TimeProvider time, ILogger<BootstrapCheck> logger)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan VotingPause = TimeSpan.FromMilliseconds(20);

    /// <summary>The wait for other members after which the node logs a warning.</summary>
    private static readonly TimeSpan FirstReport = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromMinutes(1);

    /// <summary>Returns the error for a member that has run before.</summary>
    public static NodeStartException Refuse(ulong member) => new(
        $"Member {member:x} has run before, and its data directory is empty now. Started without what it acknowledged, it could make the "
        + $"cluster lose writes. Give the --data-dir that it had. If that is lost, remove the member (etcdctl member remove {member:x}), "
        + "add it again, delete this directory, and start it with the settings that 'member add' prints.");

    /// <summary>Waits until the member may start.</summary>
    /// <param name="agreement">The agreement of an initial member; null for a member that joins.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The incarnation of the cluster; null if an earlier release began it.</returns>
    /// <exception cref="NodeStartException">The member has run before.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<Incarnation?> RunAsync(BootstrapAgreement? agreement, CancellationToken cancellationToken)
    {
        using var asking = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            return await PollAsync(agreement, asking.Token);
        }
        finally
        {
            await asking.CancelAsync();
        }
    }

    private async Task<Incarnation?> PollAsync(BootstrapAgreement? agreement, CancellationToken cancellationToken)
    {
        var quorum = identity.HasJoined ? 1 : (identity.Members.Count / 2) + 1;
        var began = time.GetTimestamp();
        var nextReport = FirstReport;
        List<Peer> peers = [.. identity.Members.Where(member => member.Id != identity.MemberId).Select(static member => new Peer(member))];
        var hasQuorum = false;
        while (true)
        {
            var answers = await Task.WhenAll(peers.Select(peer => RefreshAsync(peer, isVoting: hasQuorum, cancellationToken)));
            if (answers.Any(static answer => answer.HasBegun == true))
            {
                throw Refuse(identity.MemberId);
            }

            var asked = 1 + answers.Count(static answer => answer.HasBegun is not null);
            hasQuorum = asked >= quorum && !answers.Any(static answer => answer.IsRestored);
            var decided = Array.FindAll(answers, static answer => answer is { HasBegun: not null, Vote: null });
            if (hasQuorum && (agreement is null || decided.Length > 0))
            {
                return decided.Select(static answer => answer.Report)
                    .MaxBy(static report => (report?.Incarnation.Term ?? 0, report?.HasLeader ?? false))?.Incarnation;
            }

            if (hasQuorum && agreement?.TryChoose([.. answers.Select(static answer => answer.Vote).OfType<BootstrapVote>()]) is { } chosen)
            {
                return chosen;
            }

            if (!hasQuorum && time.GetElapsedTime(began) >= nextReport)
            {
                nextReport = time.GetElapsedTime(began) + ReportInterval;
                var problems = string.Join("; ", answers.Select(static answer => answer.Problem).OfType<string>());
                LogWaiting(identity.Members.Count, quorum, asked, problems);
            }

            await Task.Delay(hasQuorum ? VotingPause : Pause, time, cancellationToken);
        }
    }

    /// <summary>Returns a member's latest answer. Voting takes several rounds, which do not wait for a silent member again.</summary>
    private async Task<Answer> RefreshAsync(Peer peer, bool isVoting, CancellationToken cancellationToken)
    {
        var request = peer.Request ??= AskAsync(peer.Member, cancellationToken);
        if (!isVoting || request.IsCompleted || peer.Answer.HasBegun is not null)
        {
            (peer.Answer, peer.Request) = (await request.WaitAsync(cancellationToken), null);
        }

        return peer.Answer;
    }

    /// <summary>Asks another member whether this one has run before.</summary>
    private async Task<Answer> AskAsync(InitialMember member, CancellationToken cancellationToken)
    {
        var problem = "it has no peer URL";
        foreach (var url in member.PeerUrls)
        {
            var answer = await reader.ReadAsync(url, cancellationToken);
            if (answer.Problem is null && answer.ClusterId == identity.ClusterId)
            {
                if (!identity.HasJoined)
                {
                    CheckWitness(answer, url);
                }

                return new Answer(answer.HasRun(identity.MemberId), null, answer.Report, answer.Vote);
            }

            if (answer.Report is { Incarnation.IsPending: true })
            {
                // Empty members would form a cluster without its data and its users.
                var restored = "it was restored, and waits for a majority. Stop this member, delete its directory, and restore it too";
                return new Answer(null, $"'{member.Name}': {restored}", IsRestored: true);
            }

            problem = answer.Problem
                ?? $"the member at {url} is of another cluster ({answer.ClusterId:x}); --initial-cluster and --initial-cluster-token must "
                    + "be the same on all members. To join a running cluster, stop this member, delete its new data directory, and start "
                    + "it with --initial-cluster-state=existing";
        }

        return new Answer(null, $"'{member.Name}': {problem}");
    }

    /// <summary>
    /// Refuses to start with another witness than other members. The groups would have different members in different logs.
    /// </summary>
    private void CheckWitness(MemberList answer, string url)
    {
        foreach (var member in identity.Members)
        {
            if (answer.Members.FirstOrDefault(other => other.Id == member.Id) is { } known && known.IsWitness != member.IsWitness)
            {
                throw new NodeStartException(
                    $"For the member at {url}, '{member.Name}' is {(known.IsWitness ? "the" : "no")} witness. Start all members of a new "
                    + "cluster with the same --witness, and with a release that knows this flag.");
            }
        }
    }

    [LoggerMessage(
        EventId = 5014, Level = LogLevel.Warning,
        Message = "waiting for the other members: a new member starts when {Quorum} of {Members} members run, this one included; {Running} "
            + "do. Missing: {Problems}")]
    private partial void LogWaiting(int members, int quorum, int running, string problems);

    /// <summary>The answer of another member.</summary>
    /// <param name="HasBegun">Whether this member has run before; null if the other one did not answer.</param>
    /// <param name="Problem">Why the other member did not answer.</param>
    /// <param name="Report">The incarnation of the other member.</param>
    /// <param name="Vote">The vote of the other member while it waits, too.</param>
    /// <param name="IsRestored">Whether the other member has restored data, and has not started with them yet.</param>
    private readonly record struct Answer(
        bool? HasBegun, string? Problem, IncarnationReport? Report = null, BootstrapVote? Vote = null, bool IsRestored = false);

    private sealed class Peer(InitialMember member)
    {
        public InitialMember Member => member;

        public Answer Answer { get; set; }

        public Task<Answer>? Request { get; set; }
    }
}
