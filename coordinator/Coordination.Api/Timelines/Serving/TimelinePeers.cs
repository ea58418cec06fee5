using Coordination.Api.Administration;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Stores;
using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Api.Timelines.Serving;

/// <summary>Sends questions about timelines to this member and to the others. Thread-safe.</summary>
/// <param name="others">The connection to other members.</param>
/// <param name="members">The members.</param>
/// <param name="keeper">The timelines of this member; null if it records none.</param>
internal sealed class TimelinePeers(OtherMembers others, ClusterMembers members, TimelineKeeper? keeper = null)
{
    /// <summary>Users read timelines during outages, so a frozen member must not use up their own timeout.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The verdict asks for counts, and must not be delayed by the member that it reports.</summary>
    private static readonly TimeSpan CountsTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>Gets the other members that can have timelines.</summary>
    public IReadOnlyList<ClusterMember> Others =>
        [.. members.All.Where(member => member.Id != members.SelfId && member is { IsWitness: false, HasStarted: true })];

    public string OwnName => others.OwnName;

    /// <summary>Returns the answer of this member; null if it has none in time.</summary>
    public Task<TimelinePart?> AskSelfAsync(TimelineQuestion question) => LimitAsync(keeper?.AnswerAsync(question), AnswerTimeout);

    /// <summary>Returns the answer of another member; null if it has none in time, or runs an earlier release.</summary>
    public Task<TimelinePart?> AskAsync(ClusterMember member, TimelineQuestion question) => LimitAsync(
        members.KnowsTimelines(member.Id)
            ? others.TryCallAsync(member, PartitionCallCodec.Encode(PartitionCallKind.Timelines, question), TimelinePart.Parser)
            : null,
        question.Kind == TimelineQuestion.Types.Kind.Counts ? CountsTimeout : AnswerTimeout);

    private static async Task<TimelinePart?> LimitAsync(Task<TimelinePart?>? answer, TimeSpan timeout)
    {
        try
        {
            return answer is null ? null : await answer.WaitAsync(timeout, TimeProvider.System).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }
}
