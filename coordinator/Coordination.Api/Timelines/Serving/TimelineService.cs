using System.Text;
using Coordination.Api.Access;
using Coordination.Api.Administration;
using Coordination.Api.Timelines.Recording;
using Coordination.Partitioning.Maps;
using Coordination.Protocol.V1;
using Grpc.Core;

namespace Coordination.Api.Timelines.Serving;

/// <summary>The service <c>coordination.v1.Timelines</c>. It needs no majority, so it also works during an outage. Thread-safe.</summary>
internal sealed class TimelineService(TimelinePeers peers, PartitionMaps maps)
{
    private const int LimitDefault = 100;
    private const int LimitMax = 1000;

    public async ValueTask<GetTimelineResponse> GetAsync(GetTimelineRequest request, Caller caller)
    {
        caller.Identify();
        var name = Encoding.UTF8.GetString(RecordedKeys.NameOf(Encoding.UTF8.GetBytes(CheckLength(request.Name, "name")), out _));
        var partition = TimelineNames.FindPartition(name);
        if (partition is null && caller.FindReadRefusal(TimelineNames.KeysOf(name)) is { } refusal)
        {
            throw new RpcException(refusal);
        }

        var question = new TimelineQuestion
        {
            Name = name.Length > 0 ? name : throw RequestField.Refuse("name", "is missing"),
            From = FindTime(request.From, "from") ?? 0,
            To = FindTime(request.To, "to") ?? long.MaxValue,
            Limit = LimitOf(request.Limit),
            Before = request.Before > 0 ? request.Before : long.MaxValue,
            Token = request.FencingToken,
            Partition = partition ?? maps.Current.OwnerOf(TimelineNames.KeysOf(name).Start).Id,
        };
        if (question.From > question.To)
        {
            throw RequestField.Refuse("to", "is before from");
        }

        // A holder that asks for its own ending should not wait for a frozen member.
        var own = peers.AskSelfAsync(question);
        if (question.Token != 0 && await own.ConfigureAwait(false) is { } known
            && known.Records.Any(static one => one.Record.Ending > Ending.Released))
        {
            return TimelinePages.CombineRecords(question, [known]);
        }

        var (parts, missing) = await AskAllAsync(own, question).ConfigureAwait(false);
        var response = TimelinePages.CombineRecords(question, parts);
        response.MissingMembers.Add(missing);
        return response;
    }

    public async ValueTask<ListTimelinesResponse> ListAsync(ListTimelinesRequest request, Caller caller)
    {
        var question = new TimelineQuestion
        {
            Kind = TimelineQuestion.Types.Kind.Counts,
            User = caller.Identify()?.User ?? string.Empty,
            Name = CheckLength(request.Prefix, "prefix"),
            From = FindTime(request.From, "from") ?? 0,
            Limit = LimitOf(request.Limit),
            AfterName = CheckLength(request.After, "after"),
            MinAbnormal = request.MinAbnormal,
        };
        var (parts, _) = await AskAllAsync(peers.AskSelfAsync(question), question).ConfigureAwait(false);
        return TimelinePages.CombineCounts(question, parts);
    }

    private static string CheckLength(string text, string field) => Encoding.UTF8.GetByteCount(text) <= TimelineNames.BytesMax
        ? text
        : throw RequestField.Refuse(field, $"is longer than {TimelineNames.BytesMax} bytes");

    private static int LimitOf(uint limit) => limit == 0 ? LimitDefault : RequestField.Number(limit, "limit", LimitMax);

    private static long? FindTime(string text, string field) =>
        RevisionTimes.Read(text, field) is { } time ? new DateTimeOffset(time).ToUnixTimeMilliseconds() : null;

    private async Task<(List<TimelinePart> Parts, List<string> Missing)> AskAllAsync(Task<TimelinePart?> own, TimelineQuestion question)
    {
        var others = peers.Others;
        var answers = await Task.WhenAll([own, .. others.Select(member => peers.AskAsync(member, question))]).ConfigureAwait(false);
        var names = others.Select(static member => member.Name).Prepend(peers.OwnName);
        return answers.OfType<TimelinePart>().ToList() is { Count: > 0 } parts
            ? (parts, [.. names.Where((_, position) => answers[position] is null)])
            : throw new RpcException(new Status(
                StatusCode.FailedPrecondition, "no member that records timelines has responded; retry, or check --timeline-bytes"));
    }
}
