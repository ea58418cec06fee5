using System.Net.Sockets;
using Coordination.Partitioning.Members;
using Coordination.Replication.Repairs;
using Coordination.Server.Tls;
using Coordination.StateMachine.Metadata;
using Coordination.Transport.Links;
using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Server.Cluster;

/// <summary>
/// Waits until all members skip the same damaged entries (<c>coordctl damaged-entries</c>). If a member has applied one, only this member's
/// log is damaged, and skipping the entry would make its data differ. Runs once, before the store is used.
/// </summary>
internal sealed partial class SkippedEntryCheck(
    ClusterMembers members, OutgoingTls? tls, string dataDirectory, TimeProvider time, ILogger<SkippedEntryCheck> logger)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>The wait after which the node logs a warning.</summary>
    private static readonly TimeSpan FirstReport = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(30);

    /// <summary>Waits until all members skip the entries.</summary>
    /// <param name="entries">The entries.</param>
    /// <param name="metadata">The cluster's metadata.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="NodeStartException">A member has applied one of the entries.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task RunAsync(IReadOnlyList<SkippedEntry> entries, MetadataSnapshot metadata, CancellationToken cancellationToken)
    {
        var known = members.Read(metadata);
        Question[] open =
        [
            .. entries.SelectMany(entry => entry.OtherMembers.Select(id => new Question(
                entry.Position, known.FirstOrDefault(member => member.Id == id) ?? new ClusterMember(id, $"{id:x}", [], [], false)))),
        ];
        var began = time.GetTimestamp();
        var nextReport = FirstReport;
        while (true)
        {
            var problems = await Task.WhenAll(open.Select(question => FindProblemAsync(question, cancellationToken)));
            open = [.. open.Where((_, i) => problems[i] is not null)];
            if (open.Length == 0)
            {
                return;
            }

            if (time.GetElapsedTime(began) >= nextReport)
            {
                nextReport = time.GetElapsedTime(began) + ReportInterval;
                LogWaiting(string.Join("; ", problems.OfType<string>()), dataDirectory);
            }

            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    /// <summary>Returns the reason why a member may not skip an entry; null if it does.</summary>
    private async Task<string?> FindProblemAsync(Question question, CancellationToken cancellationToken)
    {
        // The state is usually as of the damaged entry. After a power failure, it can be older than the member.
        var problem = "its peer URL is not known yet; go back, start this member once, and skip the entry again";
        foreach (var url in question.Member.PeerUrls)
        {
            switch (await AskAsync(url, question.Entry, cancellationToken))
            {
                case (SkippedEntryAnswers.Skipped, _):
                    return null;
                case (SkippedEntryAnswers.Applied, _):
                    throw new NodeStartException(
                        $"This member skips the damaged entry {question.Entry}, but member '{question.Member.Name}' has applied it. So "
                        + "only the data of this member are damaged. Remove it from the cluster, and add it again with an empty data "
                        + $"directory. If the cluster has no leader, first start '{question.Member.Name}' with --force-new-cluster and "
                        + "--raise-revisions.");
                case (_, string failure):
                    problem = failure;
                    break;
                default:
                    return $"'{question.Member.Name}' does not skip entry {question.Entry}";
            }
        }

        return $"'{question.Member.Name}' does not answer ({problem})";
    }

    private async Task<(string? Answer, string? Problem)> AskAsync(string url, EntryPosition entry, CancellationToken cancellationToken)
    {
        try
        {
            using var handler = new SocketsHttpHandler { UseProxy = false, ConnectTimeout = Timeout };
            using var http = new HttpClient(handler) { Timeout = Timeout };
            var address = UnixSocketUrl.Prepare(handler, new Uri(url), tls is null ? null : tls.SecureAsync);
            var path = new Uri(address, SkippedEntryAnswers.PathOf(entry));
            using var response = await http.GetAsync(path, cancellationToken);
            if (!response.IsSuccessStatusCode)
            {
                return (null, $"{url} runs a release that cannot skip entries, or is not a member");
            }

            var isMember = response.Headers.TryGetValues(MemberEndpoints.ClusterHeader, out var ids)
                && ids.First() == MemberEndpoints.DescribeCluster(members.ClusterId);
            return isMember
                ? ((await response.Content.ReadAsStringAsync(cancellationToken)).Trim(), null)
                : (null, $"{url} belongs to another cluster");
        }
        catch (Exception failure) when (
            failure is HttpRequestException or IOException or SocketException
            || (failure is TaskCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return (null, $"{url}: {failure.GetBaseException().Message.TrimEnd('.')}");
        }
    }

    [LoggerMessage(
        EventId = 5015, Level = LogLevel.Warning,
        Message = "this member starts when all members skip the same damaged entries. Missing: {Problems}. Run coordctl damaged-entries "
            + "with the same --skip on these members, and start them. If one is lost, start this member with --force-new-cluster and "
            + "--raise-revisions. To go back, stop this member, and delete {DataDirectory}/skipped-entries")]
    private partial void LogWaiting(string problems, string dataDirectory);

    private sealed record Question(EntryPosition Entry, ClusterMember Member);
}
