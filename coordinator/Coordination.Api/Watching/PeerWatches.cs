using System.Collections.Concurrent;
using System.Globalization;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Memory;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.Transport;
using Grpc.Net.Client;

namespace Coordination.Api.Watching;

/// <summary>
/// Watches between members. Opens feeds of partitions that only other members have, and finds this member's replicas for
/// <see cref="PeerWatchService"/>. Created before the store. Thread-safe.
/// </summary>
internal sealed class PeerWatches(PeerNetwork network, ClusterMembers members, TimeProvider time) : IDisposable
{
    /// <summary>The metadata key with the partition of a call.</summary>
    public const string PartitionKey = "coordination-partition";

    /// <summary>The metadata key with which a member asks for <see cref="WatchResponseWriter.AnnouncesSizes"/>.</summary>
    public const string SizesKey = "coordination-sizes";

    private readonly ConcurrentDictionary<Uri, Lazy<GrpcChannel>> _channels = [];
    private volatile PartitionHost? _host;

    /// <summary>Gets the network, which identifies the members in calls.</summary>
    public PeerNetwork Network => network;

    /// <summary>Serves watches of other members from now on.</summary>
    public void Attach(PartitionHost host) => _host = host;

    /// <summary>Returns this member's replica of a partition, or null.</summary>
    public PartitionReplica? Find(uint partition) => _host?.Find(partition);

    /// <summary>Opens a feed from another member. Returns null if the member is unknown.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="member">The member.</param>
    /// <param name="attempt">The number of earlier attempts, which selects one of the member's URLs.</param>
    public IWatchFeed? Open(uint partition, ulong member, int attempt)
    {
        if (members.Find(member) is not { PeerUrls: { Count: > 0 } urls })
        {
            return null;
        }

        var url = new Uri(urls[attempt % urls.Count]);

        // Other modes would keep the exception of a failed attempt for all later ones.
        var channel = _channels.GetOrAdd(
            url,
            static (url, network) => new Lazy<GrpcChannel>(() => network.OpenChannel(url), LazyThreadSafetyMode.PublicationOnly),
            network).Value;
        var headers = network.Greet(new MemberId(member));
        headers.Add(PartitionKey, partition.ToString(CultureInfo.InvariantCulture));
        headers.Add(SizesKey, "true");
        return new RemoteWatchFeed(new Watch.WatchClient(channel), headers, CallMemory.Current, time);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var channel in _channels.Values.Where(static channel => channel.IsValueCreated))
        {
            channel.Value.Dispose();
        }
    }
}
