using System.Buffers;
using System.Buffers.Binary;
using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Routing;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Network;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Commands;
using Google.Protobuf;

namespace Coordination.Partitioning.Stores;

/// <summary>
/// A partition of which this member has no replica. Requests go to members that have one, the preferred leader first. A read is sent to the
/// next member if one does not respond. A write is repeated only if it certainly had no effect. Thread-safe.
/// </summary>
/// <param name="entry">The partition's entry in the map.</param>
/// <param name="ask">Sends a request about a partition to a member: <see cref="ReplicaNetwork.CallAsync"/>.</param>
/// <param name="shown">The revisions that clients have seen.</param>
/// <param name="options">The request timeout.</param>
/// <param name="time">The clock for timeouts.</param>
internal sealed class RemotePartition(
    PartitionEntry entry, Func<ulong, uint, ReadOnlyMemory<byte>, CancellationToken, Task<PartitionCallResult>> ask, ShownRevisions shown,
    EtcdServiceOptions options, TimeProvider time) : IPartitionStore
{
    /// <summary>How long a read waits for one member before it is sent to the next one.</summary>
    private static readonly TimeSpan ReadPatience = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);

    private static readonly byte[] NoReplica = PartitionCallCodec.Answer(Refusals.NoReplica);

    /// <summary>Gets <see cref="ReplicaNetwork.GetAnswerProgress"/>.</summary>
    public Func<ulong, long> GetAnswerProgress { get; init; } = static _ => 0;

    /// <summary>Gets the members that have recently served in place of others; null to keep the order of the map.</summary>
    public Detours? Detours { get; init; }

    /// <summary>Gets the term of this member, which replaces that of the responding one; null to keep that.</summary>
    public ClientTerm? Term { get; init; }

    /// <inheritdoc/>
    public async ValueTask<RangeResponse> RangeAsync(RangeRequest request, CommandCaller? caller)
    {
        var seen = shown.Find(entry.Id);
        try
        {
            var response = await AskAsync(request, caller).ConfigureAwait(false);
            if (!request.Serializable || response.Header.Revision >= seen)
            {
                return Showing(response, response.Header);
            }
        }
        catch (RefusedException refusal)
            when (request.Serializable && request.Revision <= seen && refusal.Refusal == Refusals.FutureRevision)
        {
            // That replica has not reached the revision yet, but clients here have seen it.
        }

        var fresh = await AskAsync(ShownRevisions.Linearizable(request), caller).ConfigureAwait(false);
        return Showing(fresh, fresh.Header);
    }

    /// <inheritdoc/>
    public async ValueTask<PutResponse> PutAsync(PutRequest request, CommandCaller? caller)
    {
        var response = PartitionCallCodec.Decode(
            await CallAsync(PartitionCallCodec.Encode(PartitionCallKind.Put, request, caller), isRead: false).ConfigureAwait(false),
            PutResponse.Parser);
        return Showing(response, response.Header);
    }

    /// <inheritdoc/>
    public async ValueTask<DeleteRangeResponse> DeleteRangeAsync(DeleteRangeRequest request, CommandCaller? caller)
    {
        var response = PartitionCallCodec.Decode(
            await CallAsync(PartitionCallCodec.Encode(PartitionCallKind.DeleteRange, request, caller), isRead: false).ConfigureAwait(false),
            DeleteRangeResponse.Parser);
        return Showing(response, response.Header);
    }

    /// <inheritdoc/>
    public async ValueTask<TxnResponse> TxnAsync(TxnRequest request, CommandCaller? caller)
    {
        var seen = shown.Find(entry.Id);
        var response = await AskAsync(request, caller).ConfigureAwait(false);

        // One that writes is newer than everything that was shown before it: this one only read, and may do so again.
        if (response.Header.Revision < seen)
        {
            response = await AskAsync(ShownRevisions.Linearizable(request), caller).ConfigureAwait(false);
        }

        return Showing(response, response.Header);
    }

    /// <inheritdoc/>
    public async ValueTask<CommandOutcome> ApplyAsync(Command command)
    {
        var encoded = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(command, encoded);
        return PartitionCallCodec.DecodeOutcome(
            await CallAsync(PartitionCallCodec.Encode(PartitionCallKind.Command, encoded.WrittenSpan), isRead: false)
                .ConfigureAwait(false));
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<ByteString>> ReadLeaseKeysAsync(long lease)
    {
        var id = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(id, lease);
        var answer = await CallAsync(PartitionCallCodec.Encode(PartitionCallKind.LeaseKeys, id), isRead: true).ConfigureAwait(false);
        return PartitionCallCodec.Decode(answer, LeaseTimeToLiveResponse.Parser).Keys;
    }

    /// <inheritdoc/>
    public async ValueTask<MoveProgress> ReadProgressAsync() => PartitionCallCodec.DecodeProgress(
        await CallAsync(PartitionCallCodec.Encode(PartitionCallKind.MoveProgress, []), isRead: true).ConfigureAwait(false));

    /// <inheritdoc/>
    public async ValueTask<AlarmResponse> ReadAlarmsAsync() => PartitionCallCodec.Decode(
        await CallAsync(PartitionCallCodec.Encode(PartitionCallKind.Alarms, []), isRead: true).ConfigureAwait(false), AlarmResponse.Parser);

    private async Task<RangeResponse> AskAsync(RangeRequest request, CommandCaller? caller) => PartitionCallCodec.Decode(
        await CallAsync(PartitionCallCodec.Encode(PartitionCallKind.Range, request, caller), isRead: true).ConfigureAwait(false),
        RangeResponse.Parser);

    private async Task<TxnResponse> AskAsync(TxnRequest request, CommandCaller? caller) => PartitionCallCodec.Decode(
        await CallAsync(PartitionCallCodec.Encode(PartitionCallKind.Txn, request, caller), isRead: false).ConfigureAwait(false),
        TxnResponse.Parser);

    /// <summary>Reserves the memory to decode a response. A write was executed by now, so its refusal must not invite a retry.</summary>
    private static void Reserve(long bytes, bool isRead)
    {
        if (bytes < ClientMemory.LargeBytesMin || CallMemory.Current is not { } call)
        {
            return;
        }

        bytes *= call.Copies + 1;
        if (isRead)
        {
            call.Take(bytes);
        }
        else if (!call.TryTake(bytes))
        {
            throw new RefusedException(MemoryRefusals.ResponseDropped);
        }
    }

    private T Showing<T>(T response, ResponseHeader header)
    {
        shown.Raise(entry.Id, header.Revision);
        header.RaftTerm = Term?.Of(header.RaftTerm) ?? header.RaftTerm;
        return response;
    }

    private async Task<ReadOnlyMemory<byte>> CallAsync(byte[] request, bool isRead)
    {
        var began = time.GetTimestamp();
        var hasFailed = false;
        while (true)
        {
            foreach (var member in Detours?.Order(entry) ?? entry.Servers)
            {
                var left = options.RequestTimeout - time.GetElapsedTime(began);
                var result = await CallAsync(member, request, isRead && left > ReadPatience ? ReadPatience : left).ConfigureAwait(false);
                if (result.End == PartitionCallEnd.Answered && !result.Answer.Span.SequenceEqual(NoReplica))
                {
                    if (hasFailed)
                    {
                        Detours?.Record(entry.Id, member);
                    }

                    Reserve(result.Answer.Length, isRead);
                    return result.Answer;
                }

                if (result.End == PartitionCallEnd.Unknown && !isRead)
                {
                    throw new RefusedException(Refusals.TimedOut);
                }

                hasFailed = true;
            }

            if (time.GetElapsedTime(began) + RetryDelay > options.RequestTimeout)
            {
                throw new RefusedException(Refusals.NoReplica);
            }

            // Until one of them is reached again, or has begun its replica.
            await Task.Delay(RetryDelay, time).ConfigureAwait(false);
        }
    }

    private async Task<PartitionCallResult> CallAsync(ulong member, byte[] request, TimeSpan patience)
    {
        if (patience <= TimeSpan.Zero)
        {
            return new PartitionCallResult(PartitionCallEnd.NotTaken, default);
        }

        using var enough = new AnswerTimeout(patience, () => GetAnswerProgress(member), time);
        try
        {
            return await ask(member, entry.Id, request, enough.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (enough.Token.IsCancellationRequested)
        {
            return new PartitionCallResult(PartitionCallEnd.Unknown, default);
        }
    }
}
