using System.Net.Sockets;

namespace Coordination.Recipes.Tests.Servers;

/// <summary>How a <see cref="Balancer"/> forwards.</summary>
public enum BalancerMode
{
    /// <summary>Each connection goes to one member.</summary>
    Tcp,

    /// <summary>Clients use HTTP/1.1 or HTTP/2. Each request goes to the next member, in HTTP/2.</summary>
    Http,

    /// <summary>The same, but clients can use only HTTP/2.</summary>
    Http2Only,
}

/// <summary>A real HAProxy in front of a cluster without TLS. It checks no member, so it keeps using a frozen one.</summary>
public sealed class Balancer : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("balancer-");
    private readonly int _port = ReservedPorts.Next();
    private ServerProcess? _process;

    public string Url => $"http://127.0.0.1:{_port}";

    public static async Task<Balancer> Start(ServerCluster cluster, BalancerMode mode)
    {
        var (balancer, cancelled) = (new Balancer(), TestContext.Current.CancellationToken);
        var haproxy = await DebianPackage.Require("haproxy", "haproxy", cancelled);
        var protocol = mode == BalancerMode.Tcp ? "" : " proto h2";
        await File.WriteAllLinesAsync(
            Path.Combine(balancer._folder.FullName, "haproxy.cfg"),
            [
                "global", "  maxconn 200", "defaults", "  timeout connect 1m", "  timeout client 1h", "  timeout server 1h",
                "listen members", $"  mode {(mode == BalancerMode.Tcp ? "tcp" : "http")}", "  balance roundrobin",
                "  option redispatch 1",
                $"  bind 127.0.0.1:{balancer._port}{(mode == BalancerMode.Http2Only ? " proto h2" : "")}",
                .. cluster.Ports.Select(ports => $"  server m{ports.Client} 127.0.0.1:{ports.Client}{protocol}"),
            ],
            cancelled);
        balancer._process = ServerProcess.Start(new ServerCommand(haproxy), balancer._folder, ["-db", "-f", "haproxy.cfg"]);
        await Eventually.Succeeds(
            async () =>
            {
                using var probe = new TcpClient();
                await probe.ConnectAsync("127.0.0.1", balancer._port, cancelled);
            },
            WaitOptions.Despite<SocketException>(), () => balancer._process.Output);
        return balancer;
    }

    public async ValueTask DisposeAsync()
    {
        await _process!.DisposeAsync();
        _folder.Delete(recursive: true);
    }
}
