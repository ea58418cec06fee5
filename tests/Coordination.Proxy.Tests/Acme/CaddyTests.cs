using System.Security.Cryptography.X509Certificates;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Tls;

namespace Coordination.Proxy.Tests.Acme;

/// <summary>
/// Tests automatic certificates with Caddy's ACME server, a second implementation. It validates only on the ports 80 and 443, so the tests
/// are explicit: they need root, and these ports of localhost.
/// </summary>
[Trait("Tier", "System")]
public sealed class CaddyTests : IDisposable
{
    private const string Host = "localhost";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("caddy-");
    private readonly TestAuthority _tls = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _tls.Dispose();
        _folder.Delete(recursive: true);
    }

    [Theory(Explicit = true)]
    [InlineData("http-01")]
    [InlineData("tls-alpn-01")]
    public async Task Caddy_issues_and_renews_a_certificate(string challenge)
    {
        await using var store = new TestStore();
        await store.InitializeAsync();
        var port = ReservedPorts.Next();
        await using var site = new AcmeSite(store, $"https://127.0.0.1:{port}/acme/local/directory", _tls.AuthorityFile);

        // The proxy has the ports before the authority connects to them.
        var proxy = await site.Start(configure: settings => settings.Listen = [new("http://localhost:80"), new("https://localhost:443")]);
        await using var caddy = await StartCaddy(port);
        using var root = X509Certificate2.CreateFromPem(
            await File.ReadAllTextAsync(Path.Combine(_folder.FullName, "data/pki/authorities/local/root.crt"), Token));

        await site.Publish($"\"{Host}\"", $"\"challenges\": [\"{challenge}\"]");

        var first = await AcmeSite.UntilServed(proxy, Host, root);
        await site.Until(Host, record => record.Certificate!.CheckAt > record.Certificate.Issued);
        await site.MakeDue(Host);
        await AcmeSite.UntilServed(proxy, Host, root, replaced: first);
        Assert.Equal(challenge, (await site.Read(Host)).Challenge);
    }

    private async Task<ServerProcess> StartCaddy(int port)
    {
        var files = _tls.Issue("caddy", "127.0.0.1");
        await File.WriteAllTextAsync(
            Path.Combine(_folder.FullName, "caddy.json"),
            $$"""
            {
              "admin": { "disabled": true, "config": { "persist": false } },
              "storage": { "module": "file_system", "root": "data" },
              "apps": {
                "pki": { "certificate_authorities": { "local": { "install_trust": false } } },
                "tls": { "certificates": { "load_files": [{ "certificate": "{{files.CertificateFile}}", "key": "{{files.KeyFile}}" }] } },
                "http": { "servers": { "acme": {
                  "listen": ["127.0.0.1:{{port}}"], "protocols": ["h1"], "automatic_https": { "disable": true },
                  "tls_connection_policies": [{}], "routes": [{ "handle": [{ "handler": "acme_server" }] }]
                } } }
              }
            }
            """,
            Token);
        var command = new ServerCommand(await DebianPackage.Require("caddy", "caddy", Token))
        {
            Runner = ["env", $"HOME={_folder}", $"XDG_DATA_HOME={_folder}", $"XDG_CONFIG_HOME={_folder}"],
        };
        var caddy = ServerProcess.Start(command, _folder, ["run", "--config", "caddy.json"]);
        await Eventually.Holds(
            () => caddy.Ended.IsCancellationRequested || caddy.Output.Contains("serving initial configuration", StringComparison.Ordinal));
        Assert.False(caddy.Ended.IsCancellationRequested, caddy.Output);
        return caddy;
    }
}
