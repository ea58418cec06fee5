using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Net.WebSockets;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Protocols;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.Tls;

/// <summary>Tests clients that connect to the proxy with TLS.</summary>
public sealed class ServerTlsTests(TestStore store) : IClassFixture<TestStore>, IDisposable
{
    private static readonly Uri Secure = new("https://127.0.0.1:0");

    private readonly TestAuthority _authority = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _authority.Dispose();

    [Theory]
    [InlineData("1.1")]
    [InlineData("2.0")]
    public async Task Clients_choose_the_HTTP_version_in_the_TLS_handshake(string version)
    {
        await using var backend = await Backend.StartAsync("tls-1");
        await store.Put("tls", "tls-1", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        await using var proxy = await StartAsync([_authority.Issue("one", "one.test")]);
        using var client = TlsClient.Create(proxy, _authority, "one.test");
        using var request = new HttpRequestMessage(HttpMethod.Get, "/tls/x")
        {
            Version = Version.Parse(version),
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        using var response = await client.SendAsync(request, Token);

        Assert.Equal("tls-1 /x", await response.Content.ReadAsStringAsync(Token));
        Assert.Equal(Version.Parse(version), response.Version);
    }

    [Theory]
    [InlineData("1.1")]
    [InlineData("2.0")]
    public async Task WebSockets_work_over_TLS_with_each_HTTP_version(string version)
    {
        await using var backend = await EchoSocket.StartBackendAsync("tls-sockets-1");
        await store.Put("tls-sockets", "tls-sockets-1", $$"""{"address":"127.0.0.1","port":{{backend.Port}}}""");
        await using var proxy = await StartAsync([_authority.Issue("one", "one.test")]);
        using var client = TlsClient.Create(proxy, _authority, "one.test");
        using var socket = new ClientWebSocket();
        socket.Options.HttpVersion = Version.Parse(version);
        socket.Options.HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact;

        await socket.ConnectAsync(new Uri($"wss://one.test:{client.BaseAddress!.Port}/tls-sockets/"), client, Token);

        Assert.Equal("hello", await EchoSocket.Ask(socket, "hello"));
    }

    [Fact]
    public async Task The_requested_server_name_selects_the_certificate()
    {
        await using var proxy = await StartAsync([
            _authority.Issue("first", "first.test"), _authority.Issue("wild", "*.example.test"),
            _authority.Issue("exact", "exact.example.test"), _authority.Issue("international", "xn--bcher-kva.test"),
        ]);

        Assert.Equal("first", await TlsClient.ShownTo(proxy, "first.test"));
        Assert.Equal("wild", await TlsClient.ShownTo(proxy, "any.Example.test"));
        Assert.Equal("exact", await TlsClient.ShownTo(proxy, "exact.example.test"));
        Assert.Equal("international", await TlsClient.ShownTo(proxy, "bücher.test"));
        Assert.Equal("first", await TlsClient.ShownTo(proxy, "below.any.example.test"));
        Assert.Equal("first", await TlsClient.ShownTo(proxy, "unknown.test"));
    }

    [Fact]
    public async Task Changed_files_apply_to_new_handshakes_unless_they_are_invalid()
    {
        var files = _authority.Issue("here", "here.test");
        await using var proxy = await StartAsync([files]);
        var reloader = proxy.Services.GetRequiredService<TlsReloader>();
        Assert.Equal("here", await TlsClient.ShownTo(proxy, "here.test"));

        var next = _authority.Issue("next", "here.test");
        File.Copy(next.CertificateFile!, files.CertificateFile!, overwrite: true);
        reloader.Reload();
        Assert.Equal("here", await TlsClient.ShownTo(proxy, "here.test"));
        Assert.NotNull(Assert.Single((await proxy.Report()).Connections.Certificates).Reason);

        File.Copy(next.KeyFile!, files.KeyFile!, overwrite: true);
        reloader.Reload();
        Assert.Equal("next", await TlsClient.ShownTo(proxy, "here.test"));
        var told = Assert.Single((await proxy.Report()).Connections.Certificates);
        Assert.Null(told.Reason);
        Assert.Equal(["here.test"], told.Names);

        File.Delete(files.CertificateFile!);
        reloader.Reload();
        Assert.Equal("next", await TlsClient.ShownTo(proxy, "here.test"));
    }

    [Fact]
    public async Task Changed_files_are_detected_automatically()
    {
        var files = _authority.Issue("before", "here.test");
        var time = new HeldInterval(TlsReloader.Interval);
        await using var proxy = await StartAsync([files], time: time);
        var next = _authority.Issue("after", "here.test");
        File.Copy(next.CertificateFile!, files.CertificateFile!, overwrite: true);
        File.Copy(next.KeyFile!, files.KeyFile!, overwrite: true);

        var tls = proxy.Services.GetRequiredService<ServerTls>();
        Assert.Equal("CN=before", tls.Choose("here.test").Leaf.Subject);
        await time.PassUntil(() => Task.FromResult(tls.Choose("here.test").Leaf.Subject == "CN=after"));
    }

    [Fact]
    public async Task Clients_without_a_required_certificate_are_rejected()
    {
        using var stranger = new TestAuthority("stranger");
        await using var proxy = await StartAsync(
            [_authority.Issue("here", "here.test")], settings => settings.TlsClientAuthorityFile = _authority.AuthorityFile);
        using var nobody = TlsClient.Create(proxy, _authority, "here.test");
        using var wrong = TlsClient.Create(proxy, _authority, "here.test", stranger.Issue("client", "client"));
        using var right = TlsClient.Create(proxy, _authority, "here.test", _authority.Issue("client", "client"));
        var path = new Uri("/nothing", UriKind.Relative);

        await Assert.ThrowsAsync<HttpRequestException>(() => nobody.GetAsync(path, Token));
        await Assert.ThrowsAsync<HttpRequestException>(() => wrong.GetAsync(path, Token));
        using var response = await right.GetAsync(path, Token);
        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
    }

    /// <summary>A resumed TLS session has no certificates of the client but its own.</summary>
    [Fact]
    public async Task A_client_of_an_intermediate_authority_can_connect_again()
    {
        using var root = new TestCertificateAuthority("root");
        using var between = root.CreateIntermediate("between");
        var client = between.IssueClient("client");
        await using var proxy = await StartAsync(
            [_authority.Issue("here", "here.test")], settings => settings.TlsClientAuthorityFile = root.CertificateFile);
        var tls = TlsClient.Options(
            _authority, new TlsFiles { CertificateFile = client.CertificateFile, KeyFile = client.KeyFile });
        tls.TargetHost = "here.test";

        for (var i = 0; i < 3; i++)
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(IPAddress.Loopback, new Uri(proxy.SecureUrl).Port, Token);
            await using var stream = new SslStream(new NetworkStream(socket));
            await stream.AuthenticateAsClientAsync(tls, Token);
            await stream.WriteAsync("GET /nothing HTTP/1.1\r\nHost: here.test\r\nConnection: close\r\n\r\n"u8.ToArray(), Token);
            using var reader = new StreamReader(stream);

            Assert.Equal("HTTP/1.1 404 Not Found", await reader.ReadLineAsync(Token));
            await reader.ReadToEndAsync(Token);
        }
    }

    [Fact]
    public async Task HTTP_3_is_available_if_the_machine_supports_it()
    {
        await using var proxy = await StartAsync([_authority.Issue("here", "here.test")], settings => settings.Http3 = true);
        using var client = TlsClient.Create(proxy, _authority, "here.test");
        using var request = new HttpRequestMessage(HttpMethod.Get, "/nothing");

        using var response = await client.SendAsync(request, Token);

        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
        Assert.Equal(ListenAddress.HasHttp3, response.Headers.Contains("Alt-Svc"));
    }

    private Task<TestProxy> StartAsync(
        IReadOnlyList<TlsFiles> certificates, Action<ProxySettings>? configure = null, TimeProvider? time = null) => TestProxy.StartAsync(
        store.Url,
        settings =>
        {
            settings.Listen = [Secure];
            settings.TlsCertificateFiles = [.. certificates.Select(files => files.CertificateFile!)];
            settings.TlsKeyFiles = [.. certificates.Select(files => files.KeyFile!)];
            configure?.Invoke(settings);
        },
        time);
}
