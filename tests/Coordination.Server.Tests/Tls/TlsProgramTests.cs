using Coordination.Client;
using Coordination.Processes;

namespace Coordination.Server.Tests.Tls;

/// <summary>The program with TLS between the clients that people have.</summary>
[Trait("Tier", "System")]
public sealed class TlsProgramTests(SecuredProgram server) : IClassFixture<SecuredProgram>
{
    private static readonly TimeSpan CommandMax = TimeSpan.FromSeconds(30);

    /// <summary>Clients do not know that their certificate was revoked, and try again until their request times out.</summary>
    private static readonly TimeSpan RejectionMax = TimeSpan.FromSeconds(3);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Curl_uses_https_with_a_certificate_and_http_on_the_same_port()
    {
        var health = await CurlAsync("--cert", server.Alice.CertificateFile, "--key", server.Alice.KeyFile, $"{server.Url}/health");

        Assert.Contains("\"health\":\"true\"", health, StringComparison.Ordinal);
        Assert.Contains("etcdserver", await CurlAsync($"{server.PlainUrl}/version"), StringComparison.Ordinal);
        await Assert.ThrowsAsync<InvalidOperationException>(() => CurlAsync($"{server.Url}/health"));
    }

    [Fact]
    public async Task Etcdctl_and_the_client_of_this_project_work_with_a_certificate()
    {
        await using var client = server.Connect(server.Alice);
        await client.KeyValues.PutAsync("from-the-client", "1", cancellationToken: Stop);

        Assert.Equal("from-the-client\n1\n", (await EtcdctlAsync(server.Alice, "get", "from-the-client")).Output);
        Assert.Equal("OK\n", (await EtcdctlAsync(server.Alice, "put", "from-etcdctl", "2")).Output);
        Assert.Equal("2", (await client.KeyValues.GetAsync("from-etcdctl", cancellationToken: Stop)).KeyValue!.Value);

        // This command of etcdctl 3.4 sends an invalid :authority, which the port has to correct after the decryption.
        Assert.Equal(0, (await EtcdctlAsync(server.Alice, "endpoint", "status")).ExitCode);
    }

    [Fact]
    public async Task A_revoked_certificate_gets_no_new_connection()
    {
        var mallory = server.Authority.IssueClient("mallory");
        await using var before = server.Connect(mallory);
        await before.KeyValues.GetAsync("k", cancellationToken: Stop);

        server.Authority.Revoke(mallory);

        await using var after = server.Connect(mallory, RejectionMax);
        await Assert.ThrowsAsync<UnavailableException>(() => after.KeyValues.GetAsync("k", cancellationToken: Stop));
        Assert.NotEqual(0, (await EtcdctlAsync(mallory, "get", "k", $"--command-timeout={RejectionMax.TotalSeconds}s")).ExitCode);

        // As in etcd, connections that are open stay open.
        await before.KeyValues.GetAsync("k", cancellationToken: Stop);
    }

    private async Task<string> CurlAsync(params string[] arguments)
    {
        var program = await DebianPackage.Require("curl", "curl", Stop);
        string[] all = ["--silent", "--show-error", "--max-time", "20", "--cacert", server.Authority.CertificateFile, .. arguments];
        return (await ProgramRun.Expect(program, all, CommandMax, Stop)).Output;
    }

    private async Task<ProgramRun> EtcdctlAsync(TestCertificate certificate, params string[] command)
    {
        var program = await DebianPackage.Require("etcd-client", "etcdctl", Stop);
        string[] all =
        [
            $"--endpoints={server.Url}", $"--cacert={server.Authority.CertificateFile}", $"--cert={certificate.CertificateFile}",
            $"--key={certificate.KeyFile}", "--dial-timeout=20s", "--command-timeout=20s", .. command,
        ];
        return await ProgramRun.Of(program, all, CommandMax, Stop);
    }
}
