using System.Net;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Server;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.Tls;

/// <summary>Tests stores that require TLS, and certificates or passwords of clients.</summary>
[Trait("Tier", "System")]
public sealed class CoordinatorTlsTests : IDisposable
{
    private static readonly TimeSpan CommandMax = TimeSpan.FromSeconds(60);

    private readonly TestAuthority _authority = new();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("proxy-etcd-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _authority.Dispose();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task The_registry_is_followed_and_connections_keep_the_clients_certificates()
    {
        var ports = LoopbackPorts.Find();
        var url = new Uri($"https://127.0.0.1:{ports.Client}");
        var server = _authority.Issue("etcd", "localhost", "etcd.internal");
        using var root = new TestCertificateAuthority("root");
        using var between = root.CreateIntermediate("between");
        var own = between.IssueClient("proxy");
        var clientAuthorities = Path.Combine(_folder.FullName, "clients.pem");
        await File.WriteAllLinesAsync(
            clientAuthorities,
            [await File.ReadAllTextAsync(_authority.AuthorityFile, Token), await File.ReadAllTextAsync(root.CertificateFile, Token)],
            Token);
        await using var etcd = ServerProcess.Start(
            await ServerCommand.Find(ServerKind.Etcd, Token),
            ports,
            _folder,
            [
                $"--listen-client-urls=https://{url.Authority}", $"--advertise-client-urls=https://{url.Authority}",
                $"--cert-file={server.CertificateFile}", $"--key-file={server.KeyFile}", $"--trusted-ca-file={clientAuthorities}",
                "--client-cert-auth=true",
            ]);
        await using var backend = await Backend.StartAsync("behind-1");
        await using var proxy = await TestProxy.StartAsync(url, settings =>
        {
            // The certificate contains a name, but the proxy connects to the address.
            settings.Proxy.CoordinatorTls = new TlsFiles
            {
                AuthorityFile = _authority.AuthorityFile,
                CertificateFile = own.CertificateFile,
                KeyFile = own.KeyFile,
                ServerName = "etcd.internal",
            };
            settings.Proxy.StoreListen.Add(new IPEndPoint(IPAddress.Loopback, 0));
            settings.DrainTime = TimeSpan.FromSeconds(1);
        });
        var members = proxy.Services.GetRequiredService<StoreMembers>();
        await Eventually.Holds(
            () => members.All is [{ IsListed: true, IsHealthy: true }], () => $"{members.All[0].Problem}\n{etcd.Output}");

        await Etcdctl(proxy, "put", "services/behind/1", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        await proxy.UntilDestinations("behind", 1);

        Assert.Equal("behind-1 /", await proxy.Get("/behind/"));
    }

    /// <summary>The proxy can only read the registry, and clients of its port for the store sign in themselves.</summary>
    [Fact]
    public async Task The_registry_of_a_coordinator_with_users_is_followed_and_clients_sign_in_through_the_proxy()
    {
        var server = _authority.Issue("server", "127.0.0.1", "localhost");
        await using var node = await CoordinatorNode.StartEmbeddedAsync(
            options => options with
            {
                ListenClientUrls = [new Uri("https://127.0.0.1:0")],
                ClientTls = new TlsOptions { CertificateFile = server.CertificateFile, KeyFile = server.KeyFile },
            },
            null, Token);
        foreach (var command in new[]
                 {
                     "role add registry", "role grant-permission registry read --prefix=true services/", "user add proxy:proxy-secret",
                     "user grant-role proxy registry", "user add root:root-secret", "user grant-role root root", "auth enable",
                 })
        {
            await Etcdctl(node.ClientUrl.Port, command.Split(' '));
        }

        await using var backend = await Backend.StartAsync("behind-1");
        await using var proxy = await TestProxy.StartAsync(node.ClientUrl, settings =>
        {
            settings.Proxy.CoordinatorTls = new TlsFiles { AuthorityFile = _authority.AuthorityFile };
            (settings.Proxy.UserName, settings.Proxy.Password) = ("proxy", "proxy-secret");

            // This user cannot read the configuration document, for which the start would wait.
            settings.Proxy.StartupWait = TimeSpan.Zero;
            settings.Proxy.StoreListen.Add(new IPEndPoint(IPAddress.Loopback, 0));
            settings.DrainTime = TimeSpan.FromSeconds(1);
        });
        var members = proxy.Services.GetRequiredService<StoreMembers>();
        await Eventually.Holds(() => members.All is [{ IsListed: true, IsHealthy: true }], () => $"{members.All[0].Problem}");

        await Etcdctl(
            proxy, "--user=root:root-secret", "put", "services/behind/1", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        await proxy.UntilDestinations("behind", 1);

        Assert.Equal("behind-1 /", await proxy.Get("/behind/"));
    }

    [Fact]
    public void A_replaced_certificate_is_used_for_new_connections()
    {
        var files = _authority.Issue("before", "a");
        var tls = new ClientTls("coordinators", files);
        var next = _authority.Issue("after", "a");
        File.Copy(next.CertificateFile!, files.CertificateFile!, overwrite: true);
        File.Copy(next.KeyFile!, files.KeyFile!, overwrite: true);
        var kept = tls.Options;

        Assert.All(tls.Files, static file => file.Reload());

        Assert.Equal("CN=after", kept.ClientCertificateContext?.TargetCertificate.Subject);
    }

    private Task Etcdctl(TestProxy proxy, params string[] arguments) =>
        Etcdctl(proxy.Services.GetRequiredService<TcpRelays>().All.Single().EndPoint.Port, arguments);

    private async Task Etcdctl(int port, params string[] arguments)
    {
        var own = _authority.Issue("client", "client");
        await ProgramRun.Expect(
            await DebianPackage.Require("etcd-client", "etcdctl", Token),
            [
                $"--endpoints=https://localhost:{port}", $"--cacert={_authority.AuthorityFile}", $"--cert={own.CertificateFile}",
                $"--key={own.KeyFile}", "--dial-timeout=20s", "--command-timeout=20s", .. arguments,
            ],
            CommandMax, Token);
    }
}
