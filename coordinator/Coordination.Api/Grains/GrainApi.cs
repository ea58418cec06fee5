using System.Threading.Channels;
using Coordination.Api.Access;
using Coordination.Partitioning.Maps;
using Coordination.Replication.Hosting;
using Coordination.Silo.Contracts;
using Coordination.Silo.Partitions;
using Coordination.Silo.Serving;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Grains;

/// <summary>
/// Serves the API to the grains of replicas. Calls get the same headers as gRPC calls, so users, limits, audit and metrics apply.
/// Thread-safe.
/// </summary>
internal sealed class GrainApi(GrainMethods methods, PartitionMaps maps, PartitionHost store, IPartitionHosting hosting) : IStoreService
{
    /// <summary>The name of the client in the audit log.</summary>
    private const string UserAgent = "Orleans";

    /// <inheritdoc/>
    public StoreLayout GetLayout()
    {
        var map = maps.Current;
        StorePartition[] partitions =
        [
            .. from entry in map.All
               where entry.IsRouted && entry.Replicas.Count > 0
               let leader = FindLeader(entry.Id)
               select new StorePartition(entry.Id, entry.Prefix, [.. entry.Replicas], leader == 0 ? entry.Replicas[0] : leader),
        ];
        var members = partitions.SelectMany(static partition => partition.Replicas).Distinct();
        return new StoreLayout(store.MemberId, members.ToDictionary(static member => member, hosting.GetSiloName), partitions);
    }

    /// <inheritdoc/>
    public async Task<StoreReply> CallAsync(StoreCall call, uint partition)
    {
        try
        {
            var request = call.Messages is [{ } only]
                ? only
                : throw new RpcException(new Status(StatusCode.Internal, "grpc: the request must have one message"));
            var response = await methods.GetUnary(call.Method)(request, FeaturesOf(call)).ConfigureAwait(false);
            return new StoreReply(StoreOutcome.Done, [response]) { Leader = FindLeader(partition) };
        }
        catch (RpcException refusal)
        {
            return ReplyOf(refusal.Status) with { Leader = FindLeader(partition) };
        }
    }

    /// <inheritdoc/>
    public async Task<StoreReply> StreamAsync(
        StoreCall call, ChannelReader<byte[]> requests, ChannelWriter<byte[]> responses, CancellationToken left)
    {
        try
        {
            await methods.GetStream(call.Method)(requests, responses, FeaturesOf(call), left).ConfigureAwait(false);
            return ReplyOf(Status.DefaultSuccess);
        }
        catch (RpcException refusal)
        {
            return ReplyOf(refusal.Status);
        }
        catch (OperationCanceledException)
        {
            return ReplyOf(Status.DefaultCancelled);
        }
    }

    private static StoreReply ReplyOf(Status status) =>
        StoreReply.Of(StoreOutcome.Ended) with { Code = (int)status.StatusCode, Detail = status.Detail };

    private static FeatureCollection FeaturesOf(StoreCall call)
    {
        var request = new HttpRequestFeature { Headers = { UserAgent = UserAgent } };
        if (call.Token is { } token)
        {
            request.Headers[CallerIdentification.TokenHeader] = token;
        }

        if (call.NeedsLeader)
        {
            request.Headers["hasleader"] = "true";
        }

        var features = new FeatureCollection();
        features.Set<IHttpRequestFeature>(request);
        return features;
    }

    private ulong FindLeader(uint partition) => store.Find(partition)?.GetStatus().Leader ?? 0;
}
