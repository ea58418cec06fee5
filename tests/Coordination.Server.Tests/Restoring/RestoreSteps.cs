using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Directories;
using Coordination.Snapshots;

namespace Coordination.Server.Tests.Restoring;

/// <summary>Saves a cluster with the key <c>saved</c>, and restores its members.</summary>
internal static class RestoreSteps
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<ResponseHeader> PutAsync(EmbeddedCluster cluster, string name, string key)
    {
        await cluster.UntilLeaderAsync();
        return (await new PartitionClient(cluster.Channel(name)).PutAsync(key)).Header;
    }

    public static Task<string> ReadAsync(EmbeddedCluster cluster, string name) =>
        new PartitionClient(cluster.Channel(name)).KeysAsync("a", "z");

    public static async Task StopAsync(EmbeddedCluster cluster, params string[] names)
    {
        foreach (var name in names)
        {
            await cluster[name].StopAsync(handsOver: false);
            await cluster.StopAsync(name);
        }
    }

    public static async Task SaveAsync(EmbeddedCluster cluster)
    {
        await PutAsync(cluster, "n1", "saved");
        using var call = new Maintenance.MaintenanceClient(cluster.Channel("n1")).Snapshot(new SnapshotRequest(), cancellationToken: Token);
        await using var file = File.Create(cluster.GetDataDirectory("snapshot"));
        while (await call.ResponseStream.MoveNext(Token))
        {
            await file.WriteAsync(call.ResponseStream.Current.Blob.Memory, Token);
        }
    }

    public static Task RestoreAsync(EmbeddedCluster cluster, string name, StoredIdentity? identity = null, bool raisesRevisions = false)
    {
        var members = cluster.Names.ToDictionary(static member => member, IReadOnlyList<Uri> (member) => [cluster.PeerUrl(member)]);
        identity ??= InitialCluster.IdentityOf(name, members, NodeOptions.Default.InitialClusterToken);
        cluster.LoseData(name);
        var (file, directory) = (cluster.GetDataDirectory("snapshot"), cluster.GetDataDirectory(name));
        ClusterRestore.Run(new RestoreRequest(file, directory, identity) { RaisesRevisions = raisesRevisions });
        return cluster.StartAsync(name);
    }
}
