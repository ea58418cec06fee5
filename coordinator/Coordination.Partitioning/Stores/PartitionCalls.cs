using System.Buffers.Binary;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Network;
using Coordination.Silo.Partitions;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Commands;
using Google.Protobuf;

namespace Coordination.Partitioning.Stores;

/// <summary>
/// Answers other members about the partitions of which this one has a replica; never by asking a third, so that no call goes in circles.
/// From any thread.
/// </summary>
internal sealed partial class PartitionCalls(
    PartitionStores stores, IPartitionHosting replicas, ClientMemory memory, ILogger<PartitionCalls> logger) : IPartitionCalls
{
    /// <inheritdoc/>
    public async ValueTask<ReadOnlyMemory<byte>> AnswerAsync(
        uint partition, ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
    {
        try
        {
            // Replicas that clients' requests do not go to yet have to answer these, too.
            switch (request.Span)
            {
                case [(byte)PartitionCallKind.ReplicaReport]:
                    return PartitionCallCodec.Answer(replicas.GetReport(partition));
                case [(byte)PartitionCallKind.TransferLeadership, .. var member] when member.Length == sizeof(ulong):
                    var target = BinaryPrimitives.ReadUInt64LittleEndian(member);
                    return PartitionCallCodec.Answer(
                        await replicas.TransferLeadershipAsync(partition, target, cancellationToken).ConfigureAwait(false));
                case [(byte)PartitionCallKind.LogEnd]:
                    return PartitionCallCodec.Answer(await stores.FindLogEndAsync(partition).ConfigureAwait(false));
                case [(byte)PartitionCallKind.MoveSpace, .. var prefix]:
                    return PartitionCallCodec.Answer(stores.MeasureMove(partition, prefix));
                case [(byte)PartitionCallKind.Connection, .. var third] when third.Length == sizeof(ulong):
                    return PartitionCallCodec.Answer(stores.IsConnected(BinaryPrimitives.ReadUInt64LittleEndian(third)));
            }

            if (stores.FindLocal(partition) is not { Replica.IsBypassed: false } store || request.IsEmpty)
            {
                return PartitionCallCodec.Answer(Refusals.NoReplica);
            }

            CommandCaller? caller = null;
            if ((PartitionCallKind)request.Span[0] == PartitionCallKind.ForCaller)
            {
                request = PartitionCallCodec.DecodeCaller(request[1..], out caller);
            }

            // This replica may be cut off. A write that waited for a leader here could not be repeated at another member.
            if (store.Replica.GetStatus().Leader == 0 && NeedsLeader(request.Span))
            {
                return PartitionCallCodec.Answer(Refusals.NoReplica);
            }

            return await AnswerWithMemoryAsync(store, request, caller, cancellationToken).ConfigureAwait(false);
        }
        catch (RefusedException refusal)
        {
            return PartitionCallCodec.Answer(refusal.Refusal);
        }
        catch (PartitionNotHostedException)
        {
            return PartitionCallCodec.Answer(Refusals.NoReplica);
        }
        catch (Exception senseless) when (senseless is InvalidProtocolBufferException or FormatException)
        {
            LogSenseless(senseless);
            return PartitionCallCodec.Answer(Refusals.Unexpected);
        }
    }

    /// <summary>Returns whether a call is sent as a write, except for a transaction of serializable reads.</summary>
    private static bool NeedsLeader(ReadOnlySpan<byte> request) => (PartitionCallKind)request[0] switch
    {
        PartitionCallKind.Put or PartitionCallKind.DeleteRange or PartitionCallKind.Command => true,
        PartitionCallKind.Txn => TxnRequest.Parser.ParseFrom(request[1..]) is var transaction
            && !transaction.Success.Concat(transaction.Failure).All(static operation => operation.RequestRange is { Serializable: true }),
        _ => false,
    };

    private async ValueTask<ReadOnlyMemory<byte>> AnswerWithMemoryAsync(
        ILocalPartition store, ReadOnlyMemory<byte> request, CommandCaller? caller, CancellationToken ended)
    {
        // The other member repeats a read elsewhere after a second, so a wait would multiply the load.
        var call = new CallMemory(memory, CallMemory.BufferedCopies) { CanWait = false };
        ReservedAnswer? reserved = null;
        try
        {
            call.Enter();

            // Several members can forward as much as each of them admits. Commands are the cluster's own, and have their own limits.
            var kind = (PartitionCallKind)request.Span[0];
            call.HoldRequest(kind == PartitionCallKind.Command ? 0 : (long)request.Length * CallMemory.BufferedCopies);
            var answer = await AnswerAsync(store, kind, request[1..], caller).ConfigureAwait(false);
            reserved = answer.Length < ClientMemory.LargeBytesMin ? null : new ReservedAnswer(answer, call, ended);
            return reserved?.Memory ?? answer;
        }
        finally
        {
            if (reserved is null)
            {
                call.Dispose();
            }
        }
    }

    private static async ValueTask<byte[]> AnswerAsync(
        ILocalPartition store, PartitionCallKind kind, ReadOnlyMemory<byte> payload, CommandCaller? caller)
    {
        switch (kind)
        {
            case PartitionCallKind.Range:
                return PartitionCallCodec.Answer(
                    await store.RangeAsync(RangeRequest.Parser.ParseFrom(payload.Span), caller).ConfigureAwait(false));
            case PartitionCallKind.Put:
                return PartitionCallCodec.Answer(
                    await store.PutAsync(PutRequest.Parser.ParseFrom(payload.Span), caller).ConfigureAwait(false));
            case PartitionCallKind.DeleteRange:
                return PartitionCallCodec.Answer(
                    await store.DeleteRangeAsync(DeleteRangeRequest.Parser.ParseFrom(payload.Span), caller).ConfigureAwait(false));
            case PartitionCallKind.Txn:
                return PartitionCallCodec.Answer(
                    await store.TxnAsync(TxnRequest.Parser.ParseFrom(payload.Span), caller).ConfigureAwait(false));
            case PartitionCallKind.Command:
                return PartitionCallCodec.Answer(await store.ApplyAsync(CommandCodec.Decode(payload.ToArray())).ConfigureAwait(false));
            case PartitionCallKind.LeaseKeys when payload.Length == sizeof(long):
                var keys = new LeaseTimeToLiveResponse();
                var lease = BinaryPrimitives.ReadInt64LittleEndian(payload.Span);
                keys.Keys.AddRange(await store.ReadLeaseKeysAsync(lease).ConfigureAwait(false));
                return PartitionCallCodec.Answer(keys);
            case PartitionCallKind.MoveProgress:
                return PartitionCallCodec.Answer(await store.ReadProgressAsync().ConfigureAwait(false));
            case PartitionCallKind.Hash:
                return PartitionCallCodec.Answer(await store.HashAsync(HashKVRequest.Parser.ParseFrom(payload.Span)).ConfigureAwait(false));
            case PartitionCallKind.Part:
                return PartitionCallCodec.Answer(
                    await store.ReadPartAsync(RangeRequest.Parser.ParseFrom(payload.Span)).ConfigureAwait(false));
            case PartitionCallKind.Alarms:
                return PartitionCallCodec.Answer(await store.ReadAlarmsAsync().ConfigureAwait(false));
            default:
                throw new FormatException($"There is no call of kind {(byte)kind} with {payload.Length} bytes.");
        }
    }

    [LoggerMessage(3030, LogLevel.Error, "another member asked what makes no sense here; does it run another version?")]
    private partial void LogSenseless(Exception senseless);
}
