using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Stores;
using Coordination.Replication.Network;
using Coordination.Silo.Partitions;
using Coordination.Silo.Placement;
using Orleans.Runtime;
using SiloUnavailableException = Coordination.Silo.Hosting.SiloUnavailableException;

namespace Coordination.Server.Cluster;

/// <summary>
/// Calls replicas on any member. Requests use the peer port, and the receiving member passes them to <see cref="OwnReplicas"/>. Members of
/// the first releases are called through their silos. Thread-safe.
/// </summary>
internal sealed class ReplicaRequests(
    NodeSilo silo, IPartitionHosting own, ReplicaNetwork peers, ClusterMembers members, TimeSpan electionTimeout, TimeProvider time)
    : IReplicaRequests
{
    /// <summary>The timeout for a report of another member.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);

    private static readonly byte[] ReportRequest = [(byte)PartitionCallKind.ReplicaReport];

    /// <inheritdoc/>
    public async Task<ReplicaReport> GetReportAsync(ReplicaAddress address)
    {
        if (address.Member == own.MemberId)
        {
            return await AskAsync(address, _ => Task.FromResult(own.GetReport(address.Partition)), AnswerTimeout);
        }

        return members.NeedsSilo(address.Member)
            ? await AskAsync(address, _ => silo.GetReplica(address).GetReportAsync(CancellationToken.None), AnswerTimeout)
            : PartitionCallCodec.DecodeReport(await CallAsync(address, ReportRequest, AnswerTimeout));
    }

    /// <inheritdoc/>
    public async Task<LeadershipMove> TransferLeadershipAsync(ReplicaAddress leader, ulong target)
    {
        // A transfer has a long timeout. The report finds out first, and sooner, whether the member answers at all.
        await GetReportAsync(leader);
        var timeout = (2 * electionTimeout) + AnswerTimeout;
        if (leader.Member == own.MemberId)
        {
            return await AskAsync(leader, stop => own.TransferLeadershipAsync(leader.Partition, target, stop), timeout);
        }

        if (members.NeedsSilo(leader.Member))
        {
            return await AskAsync(leader, _ => silo.GetReplica(leader).TransferLeadershipAsync(target, CancellationToken.None), timeout);
        }

        var request = new byte[1 + sizeof(ulong)];
        request[0] = (byte)PartitionCallKind.TransferLeadership;
        BinaryPrimitives.WriteUInt64LittleEndian(request.AsSpan(1), target);
        return PartitionCallCodec.DecodeMove(await CallAsync(leader, request, timeout));
    }

    private async Task<ReadOnlyMemory<byte>> CallAsync(ReplicaAddress address, byte[] request, TimeSpan timeout)
    {
        var result = await AskAsync(
            address, stop => peers.CallAsync(address.Member, address.Partition, request, stop), timeout);
        return result.End switch
        {
            PartitionCallEnd.Answered when !PartitionCallCodec.IsRefusal(result.Answer) => result.Answer,
            PartitionCallEnd.Answered => throw Unreachable(address, "it runs no replica of the partition"),
            PartitionCallEnd.NotTaken => throw Unreachable(address, "it is not connected"),
            _ => throw Unreachable(address, "the connection broke"),
        };
    }

    [SuppressMessage(
        "Design", "CA1031:Do not catch general exception types",
        Justification = "Orleans, the other member and the connection fail with different exceptions, which all mean no answer.")]
    private async Task<T> AskAsync<T>(ReplicaAddress address, Func<CancellationToken, Task<T>> call, TimeSpan timeout)
    {
        using var stop = new CancellationTokenSource();
        try
        {
            return await call(stop.Token).WaitAsync(timeout, time);
        }
        catch (Exception exception)
        {
            await stop.CancelAsync();
            throw Unreachable(
                address,
                exception switch
                {
                    TimeoutException => $"it gave no answer within {timeout.TotalSeconds:0.#} s",
                    SiloUnavailableException => "the silo of this node is not active now",
                    MemberAbsentException => "its silo is not active",
                    PartitionNotHostedException => "it runs no replica of the partition",
                    OrleansException => "it cannot be reached",
                    _ => $"the call failed: {exception.Message.TrimEnd('.')}",
                },
                exception);
        }
    }

    private static MemberUnreachableException Unreachable(ReplicaAddress address, string reason, Exception? cause = null)
    {
        var message = $"member {ReplicaAddress.NameOf(address.Member)}: {reason}";
        return cause is null ? new MemberUnreachableException(message) : new MemberUnreachableException(message, cause);
    }
}
