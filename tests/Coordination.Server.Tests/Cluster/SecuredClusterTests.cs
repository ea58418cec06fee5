using System.Net.Security;
using Coordination.EmbeddedNodes;
using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;

namespace Coordination.Server.Tests.Cluster;

/// <summary>Members with certificates, which they require of each other.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "System")]
public sealed class SecuredClusterTests : IDisposable
{
    private readonly TestCertificateAuthority _authority = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Members_replicate_and_call_each_others_silos_by_tls_only()
    {
        var member = _authority.IssueServer();
        await using var cluster = await EmbeddedCluster.StartSecuredAsync(new TlsOptions
        {
            CertificateFile = member.CertificateFile,
            KeyFile = member.KeyFile,
            AuthorityFile = _authority.CertificateFile,
            RequireClientCertificate = true,
        });
        var partition = await cluster.CreatePartitionAsync();

        // The member that is asked calls the leader by its silo.
        var leader = partition.Replicas[0].LeaderId;
        var follower = cluster.Names.First(name => cluster[name].MemberId != leader);
        var client = new PartitionClient(cluster.Channel(follower));
        await client.PutAsync("k");
        await client.MoveLeaderAsync(partition.Id, cluster[follower].MemberId);

        Assert.Equal(cluster[follower].MemberId, (await cluster.UntilAllAnswerAsync("n2", partition.Id)).Replicas[0].LeaderId);

        Assert.Contains("clientURLs", await AskAsync(cluster.PeerUrl("n1"), member), StringComparison.Ordinal);
        await Assert.ThrowsAnyAsync<HttpRequestException>(() => AskAsync(cluster.PeerUrl("n1"), certificate: null));
    }

    /// <summary>Generated certificates have no common authority, so members do not verify them.</summary>
    [Fact]
    public async Task Members_can_create_their_certificates()
    {
        await using var cluster = await EmbeddedCluster.StartSecuredAsync(new TlsOptions { GenerateCertificate = true });

        var kv = new KV.KVClient(cluster.Channel("n2"));
        var put = await kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("k") }, cancellationToken: Token);

        Assert.Equal(2, put.Header.Revision);
    }

    public void Dispose() => _authority.Dispose();

    private async Task<string> AskAsync(Uri peerUrl, TestCertificate? certificate)
    {
        var options = _authority.ClientOptions(certificate);
        using var client = new HttpClient(new SocketsHttpHandler { SslOptions = options });
        return await client.GetStringAsync(new Uri(peerUrl, "/members"), Token);
    }
}
