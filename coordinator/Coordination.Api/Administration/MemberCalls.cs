using Coordination.Api.Administration.Conflicts;
using Coordination.Api.Applications;
using Coordination.Api.Audit;
using Coordination.Api.Etcd;
using Coordination.Api.Timelines;
using Coordination.Api.Timelines.Serving;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.Replication.Network;
using Google.Protobuf;

namespace Coordination.Api.Administration;

/// <summary>
/// Answers the calls of <see cref="OtherMembers"/>, and passes all others on. The sender has checked the permissions. Thread-safe.
/// </summary>
/// <param name="services">The services that answer. They are created with their first call, since peers can call before clients.</param>
/// <param name="audit">The audit log of this member.</param>
/// <param name="next">Answers the other calls.</param>
internal sealed class MemberCalls(IServiceProvider services, AuditReader audit, PartitionCalls next) : IPartitionCalls
{
    /// <inheritdoc/>
    public ValueTask<ReadOnlyMemory<byte>> AnswerAsync(
        uint partition, ReadOnlyMemory<byte> request, CancellationToken cancellationToken) =>
        request.Span is [(byte)PartitionCallKind.MemberUse or (byte)PartitionCallKind.FollowCompaction
            or (byte)PartitionCallKind.AuditEntries or (byte)PartitionCallKind.ApplicationUsage or (byte)PartitionCallKind.Timelines, ..]
            ? AnswerAsync((PartitionCallKind)request.Span[0], request[1..])
            : next.AnswerAsync(partition, request, cancellationToken);

    private async ValueTask<ReadOnlyMemory<byte>> AnswerAsync(PartitionCallKind kind, ReadOnlyMemory<byte> payload)
    {
        try
        {
            if (kind == PartitionCallKind.MemberUse)
            {
                var prefix = CheckPartitionRequest.Parser.ParseFrom(payload.Span).Prefix;
                return PartitionCallCodec.Answer(services.GetRequiredService<MemberConflicts>().Find(prefix.ToByteArray()));
            }

            if (kind == PartitionCallKind.ApplicationUsage)
            {
                // It visits many keys, and this thread receives the other member's requests.
                var request = ListUsageRequest.Parser.ParseFrom(payload.Span);
                return PartitionCallCodec.Answer(
                    await Task.Run(() => services.GetRequiredService<UsageService>().ListOwn(request)).ConfigureAwait(false));
            }

            if (kind == PartitionCallKind.Timelines)
            {
                var question = TimelineQuestion.Parser.ParseFrom(payload.Span);
                return await services.GetRequiredService<TimelinePeers>().AskSelfAsync(question).ConfigureAwait(false) is { } part
                    ? PartitionCallCodec.Answer(part)
                    : PartitionCallCodec.Answer(new Refusal(RefusalKind.FailedPrecondition, "this member has no timelines"));
            }

            if (kind == PartitionCallKind.AuditEntries)
            {
                var found = await audit.ReadAsync(ListEntriesRequest.Parser.ParseFrom(payload.Span)).ConfigureAwait(false);
                return PartitionCallCodec.Answer(new ListEntriesResponse { Entries = { found.All }, More = found.HasMore });
            }

            var revision = CompactionRequest.Parser.ParseFrom(payload.Span).Revision;
            await services.GetRequiredService<CompactionService>().FollowAsync(revision).ConfigureAwait(false);
            return PartitionCallCodec.Answer(new CompactionResponse());
        }
        catch (RefusedException refusal)
        {
            return PartitionCallCodec.Answer(refusal.Refusal);
        }
        catch (InvalidProtocolBufferException malformed)
        {
            return PartitionCallCodec.Answer(new Refusal(RefusalKind.InvalidArgument, malformed.Message));
        }
    }
}
