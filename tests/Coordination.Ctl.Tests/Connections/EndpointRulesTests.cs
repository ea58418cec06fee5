using System.Security.Cryptography.X509Certificates;
using Coordination.Client;
using Coordination.Ctl.Connections;
using Grpc.Core;

namespace Coordination.Ctl.Tests.Connections;

[Trait("Tier", "System")]
public sealed class EndpointRulesTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("get a --endpoints=SETTING")]
    [InlineData("get a --cacert=FILE")]
    [InlineData("make-mirror SETTING")]
    public async Task A_setting_with_a_CA_rejects_plain_HTTP(string line)
    {
        using var authority = new TestCertificateAuthority();
        using var certificate = X509CertificateLoader.LoadCertificateFromFile(authority.CertificateFile);
        var url = $"http://127.0.0.1:{ReservedPorts.Next()}";
        var words = line.Split(' ').Select(word => word.Replace("FILE", authority.CertificateFile, StringComparison.Ordinal)
            .Replace("SETTING", $"{url}#ca={EndpointAuthority.Encode(certificate.RawData)}", StringComparison.Ordinal));

        var run = await CtlProgram.Try(CtlProgram.Path, url, words);

        Assert.Contains($"'{url}' has no TLS", run.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void A_TLS_flag_without_a_CA_still_allows_plain_HTTP()
    {
        var options = new CoordinationClientOptions { Tls = ConnectionSettings.ReadTls("", "", "", skipsVerification: true) };

        var servers = ConnectionSettings.ReadAddresses("http://a:1,b:1", options);

        Assert.Equal(["http", "https"], servers.Select(static server => server.Address.Scheme));
    }

    [Fact]
    public async Task Only_a_call_to_a_named_server_reaches_another_cluster()
    {
        await using var own = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Token);
        await using var other = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Token);
        using var connection = new Connection(
            [("own", new Uri(own.Url)), ("other", new Uri(other.Url))], new() { ConnectTimeout = TimeSpan.FromMinutes(1) },
            TimeSpan.FromMinutes(1));
        var cluster = (await connection.CallAsync(ReadStatus)).Header.ClusterId;

        await connection.FailOverAsync(connection.Current, Token);

        Assert.Equal(cluster, (await connection.CallAsync(ReadStatus)).Header.ClusterId);
        Assert.NotEqual(cluster, (await connection.CallAsync(connection.Servers[1], ReadStatus)).Header.ClusterId);

        static AsyncUnaryCall<Protocol.Etcd.StatusResponse> ReadStatus(Endpoint server, CallOptions call) =>
            server.Maintenance.StatusAsync(new(), call);
    }
}
