using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Replication.Network;
using Google.Protobuf;
using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Api.Administration;

/// <summary>Sends a call to all other members that serve clients. <see cref="MemberCalls"/> answers it. Thread-safe.</summary>
internal sealed class OtherMembers(ReplicaNetwork peers, ClusterMembers members, TimeProvider time)
{
    /// <summary>A client waits for the response, so the time is short.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);

    public string OwnName => members.Find(members.SelfId)?.Name ?? string.Empty;

    /// <summary>Returns the answer of each member; null if it does not respond in time, or runs an earlier release.</summary>
    public Task<(string Member, T? Answer)[]> CallAsync<T>(PartitionCallKind kind, IMessage request, MessageParser<T> parser)
        where T : class, IMessage<T>
    {
        var call = PartitionCallCodec.Encode(kind, request);
        return Task.WhenAll(members.All.Where(member => member.Id != members.SelfId && member is { IsWitness: false, HasStarted: true })
            .Select(async member =>
                (member.Name, IsKnown(member, kind) ? await TryCallAsync(member, call, parser).ConfigureAwait(false) : null)));
    }

    /// <summary>Sends an encoded request to one member. Returns its response, or null if it does not respond.</summary>
    public async Task<T?> TryCallAsync<T>(ClusterMember member, byte[] call, MessageParser<T> parser)
        where T : class, IMessage<T>
    {
        using var limit = new CancellationTokenSource(AnswerTimeout, time);
        try
        {
            var result = await peers.CallAsync(member.Id, 0, call, limit.Token).ConfigureAwait(false);
            return result.End == PartitionCallEnd.Answered ? PartitionCallCodec.Decode(result.Answer, parser) : null;
        }
        catch (Exception failure) when (
            failure is OperationCanceledException or RefusedException or InvalidProtocolBufferException or FormatException)
        {
            return null;
        }
    }

    /// <summary>An earlier release logs an error for each call that it does not know, and the console repeats this one.</summary>
    private bool IsKnown(ClusterMember member, PartitionCallKind kind) =>
        kind != PartitionCallKind.ApplicationUsage || members.KnowsBudgets(member.Id);
}
