using System.Net;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Tls;
using Microsoft.AspNetCore.Http;

namespace Coordination.Proxy.Tests.ProxyProtocol;

/// <summary>
/// A proxy between two parts of a real HAProxy. One part is the load balancer, which connects from <see cref="Balancer"/>. The other part
/// is a TCP instance that requires a PROXY header. Every instance responds with the address that it sees for the client.
/// </summary>
public sealed class BalancedProxy : IAsyncLifetime
{
    public const string Balancer = "127.0.0.2";

    private static readonly string[] Targets = ["http", "https", "tcp-v1", "tcp-v2"];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("proxy-protocol-");
    private readonly TestStore _store = new();
    private readonly Dictionary<string, int> _ports = [];
    private Backend? _web;
    private TestProxy? _proxy;
    private ServerProcess? _haproxy;

    internal TestAuthority Authority { get; } = new();

    /// <summary>Returns a port: <c>http</c>, <c>https</c>, <c>tcp-v1</c> or <c>tcp-v2</c> of the proxy, or one of HAProxy.</summary>
    /// <param name="name">The name of the proxy's port.</param>
    /// <param name="through">The version that HAProxy sends to this port; null for the port of the proxy itself.</param>
    public int PortOf(string name, string? through = null) =>
        _ports.TryGetValue($"{name}{through}", out var port) ? port : _ports[$"{name}{through}"] = ReservedPorts.Next();

    public async ValueTask InitializeAsync()
    {
        var token = TestContext.Current.CancellationToken;
        var haproxy = await DebianPackage.Require("haproxy", "haproxy", token);
        await File.WriteAllTextAsync(Path.Combine(_folder.FullName, "haproxy.cfg"), HaproxyConfiguration(), token);
        _haproxy = ServerProcess.Start(new ServerCommand(haproxy), _folder, ["-db", "-f", "haproxy.cfg"]);

        await _store.InitializeAsync();
        _web = await Backend.StartAsync("web", context => context.Response.WriteAsync($"<{context.Request.Headers["X-Forwarded-For"]}>"));
        await _store.Put("web", "1", $$"""{"address":"127.0.0.1","port":{{_web.Port}}}""");
        var instance = $"\"address\":\"127.0.0.1\",\"port\":{PortOf("instance")}";
        await _store.Put("tcp-v1", "1", $$$"""{{{{instance}}},"metadata":{"proxy.proxy-protocol":"v1"}}""");
        await _store.Put("tcp-v2", "1", $"{{{instance}}}");
        await new ConfigurationDocument(_store.Client.Root, "config/proxy")
            .PublishAsync("""{"services":{"tcp-v2":{"proxyProtocol":"v2"}},"https":{"hosts":"secure.test"}}""", token);
        _proxy = await TestProxy.StartAsync(_store.Url, Configure);

        using var client = new HttpClient();
        await Eventually.Succeeds(
            () => client.GetStringAsync(new Uri($"http://127.0.0.1:{PortOf("tcp-v2", "v2")}"), token),
            WaitOptions.Despite<HttpRequestException>(), () => _haproxy.Output);
    }

    public async ValueTask DisposeAsync()
    {
        await _haproxy!.DisposeAsync();
        await _proxy!.DisposeAsync();
        await _web!.DisposeAsync();
        await _store.DisposeAsync();
        Authority.Dispose();
        _folder.Delete(recursive: true);
    }

    private void Configure(ProxySettings settings)
    {
        var files = Authority.Issue("edge", "edge.test");
        (settings.TlsCertificateFiles, settings.TlsKeyFiles) = ([files.CertificateFile!], [files.KeyFile!]);
        settings.Listen =
        [
            new($"http://127.0.0.1:{PortOf("http")}"), new($"https://127.0.0.1:{PortOf("https")}"),
            new($"http://127.0.0.1:{PortOf("plain")}"),
        ];
        settings.Proxy.TcpRoutes.Add(new TcpRoute(new IPEndPoint(IPAddress.Loopback, PortOf("tcp-v1")), "tcp-v1"));
        settings.Proxy.TcpRoutes.Add(new TcpRoute(new IPEndPoint(IPAddress.Loopback, PortOf("tcp-v2")), "tcp-v2"));
        settings.Admin = [new($"http://127.0.0.1:{PortOf("admin")}")];
        settings.ProxyProtocolFrom = [IPNetwork.Parse($"{Balancer}/32")];
        settings.ProxyProtocolPorts = [.. Targets.Select(name => PortOf(name))];
    }

    private string HaproxyConfiguration() => string.Concat(
        $"""
        global
            maxconn 100
        defaults
            timeout connect 1m
            timeout client 1m
            timeout server 1m
        frontend instance
            mode http
            bind 127.0.0.1:{PortOf("instance")} accept-proxy
            http-request return status 200 content-type text/plain lf-string "<%[src]> %[src_port] %[dst]:%[dst_port]"

        """,
        string.Concat(Targets.Select(name => $"""
            listen {name}-v1
                bind 127.0.0.1:{PortOf(name, "v1")}
                server proxy 127.0.0.1:{PortOf(name)} source {Balancer} send-proxy
            listen {name}-v2
                bind 127.0.0.1:{PortOf(name, "v2")}
                server proxy 127.0.0.1:{PortOf(name)} source {Balancer} send-proxy-v2 proxy-v2-options crc32c

            """)));
}
