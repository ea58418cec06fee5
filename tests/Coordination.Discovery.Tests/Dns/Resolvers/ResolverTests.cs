using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Coordination.Discovery.Tests.Dns.Serving;
using Coordination.Fixtures.Dns;
using Coordination.Processes;
using static Coordination.Discovery.Tests.Dns.Zones.TestZone;

namespace Coordination.Discovery.Tests.Dns.Resolvers;

/// <summary>Real programs find services, with the settings in <c>docs/reference/dns.md</c>.</summary>
[Trait("Tier", "System")]
public sealed class ResolverTests : IDisposable
{
    private const string Orders = "orders.service.coordination";

    private static readonly TimeSpan RunMax = TimeSpan.FromSeconds(30);

    private readonly TestServer _server = new(
        null,
        Instance("orders", "127.0.0.1", 8081) with { Tags = ["blue", "v1.2"] }, Instance("orders", "127.0.0.2", 8082),
        Instance("v6", "fd00::7"), Instance("host", "db.example.com"));

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Dig()
    {
        Assert.Equal(["127.0.0.1", "127.0.0.2"], await DigAsync(_server.EndPoint, Orders, "A"));
        Assert.Equal(["127.0.0.1", "127.0.0.2"], await DigAsync(_server.EndPoint, Orders, "A", "+tcp"));
        Assert.Equal(
            ["1 25600 8081 7f000001.addr.coordination.", "1 25600 8082 7f000002.addr.coordination."],
            await DigAsync(_server.EndPoint, Orders, "SRV"));
        Assert.Equal(["orders.service.coordination."], await DigAsync(_server.EndPoint, "2.0.0.127.in-addr.arpa", "PTR"));
        Assert.Equal(["fd00::7"], await DigAsync(_server.EndPoint, "v6.service.coordination", "AAAA"));
        Assert.Equal(["db.example.com."], await DigAsync(_server.EndPoint, "host.service.coordination", "A"));

        // Cut replies make dig use TCP.
        _server.Registry.Add(Enumerable.Range(0, 1_000).Select(number => Instance("many", $"10.0.{number / 250}.{number % 250}")));
        Assert.Equal(1_000, (await DigAsync(_server.EndPoint, "many.service.coordination", "A")).Length);
    }

    /// <summary>Unbound asks for the shorter names first, and gives up if one of them does not exist.</summary>
    [Fact]
    public async Task Unbound()
    {
        var unbound = await DebianPackage.Require("unbound", "unbound", Cancelled);
        using var program = new ResolverProgram();
        var resolver = new IPEndPoint(IPAddress.Loopback, ReservedPorts.Next());

        // The zone for all other names keeps the test from asking the servers of the Internet.
        var configuration = program.Write("unbound.conf", $"""
            server:
              interface: 127.0.0.1
              port: {resolver.Port}
              do-daemonize: no
              chroot: ""
              username: ""
              pidfile: ""
              use-syslog: no
              do-not-query-localhost: no
              domain-insecure: "coordination"
            stub-zone:
              name: "coordination"
              stub-addr: 127.0.0.1@{_server.EndPoint.Port}
            stub-zone:
              name: "."
              stub-addr: 127.0.0.1@{_server.EndPoint.Port}
            remote-control:
              control-enable: no
            """);
        program.Start(unbound, "-d", "-c", configuration);

        await ExpectForwardingAsync(resolver);
    }

    [Fact]
    public async Task Dnsmasq()
    {
        var dnsmasq = await DebianPackage.Require("dnsmasq-base", "dnsmasq", Cancelled);
        using var program = new ResolverProgram();
        var resolver = new IPEndPoint(IPAddress.Loopback, ReservedPorts.Next());
        program.Start(
            dnsmasq, "--keep-in-foreground", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--bind-interfaces", "--pid-file",
            "--listen-address=127.0.0.1", $"--port={resolver.Port}", $"--server=/coordination/127.0.0.1#{_server.EndPoint.Port}");

        await ExpectForwardingAsync(resolver);
    }

    [Fact]
    public async Task HAProxy()
    {
        var haproxy = await DebianPackage.Require("haproxy", "haproxy", Cancelled);
        using var program = new ResolverProgram();
        var configuration = program.Write("haproxy.cfg", $"""
            global
              stats socket {program.PathOf("state")}
            defaults
              mode tcp
              timeout connect 1s
              timeout client 5s
              timeout server 5s
            resolvers coordination
              nameserver local 127.0.0.1:{_server.EndPoint.Port}
              accepted_payload_size 8192
              hold valid 1s
              timeout resolve 1s
            backend orders
              server-template orders 40 _orders._tcp.service.coordination resolvers coordination init-addr none resolve-opts allow-dup-ip

            """);
        program.Start(haproxy, "-db", "-f", configuration);

        await Eventually.Holds(
            async () => (await ReadServersAsync(program.PathOf("state"))).SequenceEqual(["127.0.0.1:8081", "127.0.0.2:8082"]));

        // The first ones have the same address.
        _server.Registry.Add(Enumerable.Range(8083, 5).Select(port => Instance("orders", "127.0.0.2", port)));
        _server.Registry.Add(Enumerable.Range(3, 25).Select(number => Instance("orders", $"127.0.0.{number}", 8083)));
        await Eventually.Holds(async () => (await ReadServersAsync(program.PathOf("state"))).Count == 32);
    }

    /// <summary>Programs that know nothing about DNS use the system's list of servers, which always have port 53.</summary>
    [Fact]
    public async Task The_system_resolver()
    {
        // An address for this run, since other servers can have the port at other addresses.
        var address = $"127.{Random.Shared.Next(1, 255)}.{Random.Shared.Next(1, 255)}.53";
        using var server = new TestServer(
            new DnsOptions { Listen = [new IPEndPoint(IPAddress.Parse(address), 53)] }, Instance("orders", "127.0.0.1"),
            Instance("orders", "127.0.0.2"));
        using var program = new ResolverProgram();
        var file = program.Write("resolv.conf", $"nameserver {address}\n");

        // The file is replaced only for this command.
        var run = await ProgramRun.Expect(
            "unshare", ["--mount", "sh", "-c", $"mount --bind '{file}' /etc/resolv.conf && getent ahostsv4 {Orders}"], RunMax, Cancelled);

        Assert.Equal(["127.0.0.1", "127.0.0.2"], run.Output.Split('\n').Where(line => line.Contains("STREAM", StringComparison.Ordinal))
            .Select(line => line.Split(' ')[0]).Order());
    }

    /// <inheritdoc/>
    public void Dispose() => _server.Dispose();

    private static async Task<string[]> DigAsync(IPEndPoint server, string name, string type, params string[] options)
    {
        var dig = await DebianPackage.Require("bind9-dnsutils", "dig", Cancelled);
        string[] arguments = ["+short", $"@{server.Address}", "-p", server.Port.ToString(CultureInfo.InvariantCulture), name, type];
        var run = await ProgramRun.Expect(dig, [.. arguments, .. options], RunMax, Cancelled);
        return [.. run.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal)];
    }

    /// <summary>Returns the servers to which HAProxy would send connections.</summary>
    private static async Task<IReadOnlyList<string>> ReadServersAsync(string path)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), Cancelled);
        }
        catch (SocketException)
        {
            // HAProxy is still starting.
            return [];
        }

        await using var stream = new NetworkStream(socket);
        await stream.WriteAsync("show servers state orders\n"u8.ToArray(), Cancelled);
        using var reader = new StreamReader(stream, Encoding.ASCII);
        var lines = (await reader.ReadToEndAsync(Cancelled)).Split('\n').Select(line => line.Split(' ')).ToList();
        var names = lines.FirstOrDefault(line => line[0] == "#")?[1..] ?? [];
        var (address, port, state) =
            (Array.IndexOf(names, "srv_addr"), Array.IndexOf(names, "srv_port"), Array.IndexOf(names, "srv_op_state"));
        return [.. lines.Where(line => line[0] != "#" && line.Length == names.Length && line[state] == "2")
            .Select(line => $"{line[address]}:{line[port]}").Order()];
    }

    /// <summary>Asks a resolver in front of the server.</summary>
    private async Task ExpectForwardingAsync(IPEndPoint resolver)
    {
        await Eventually.Holds(async () =>
        {
            using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            return await probe.ConnectAsync(resolver, Cancelled).AsTask().ContinueWith(
                connected => connected.IsCompletedSuccessfully, Cancelled, TaskContinuationOptions.None, TaskScheduler.Default);
        });
        Assert.Equal(["127.0.0.1"], await DigAsync(resolver, "blue.orders.service.coordination", "A"));
        Assert.Equal(["127.0.0.1"], await DigAsync(resolver, "v1.2.orders.service.coordination", "A"));
        Assert.Equal(["127.0.0.1", "127.0.0.2"], await DigAsync(resolver, Orders, "A"));
        Assert.Equal(2, (await DigAsync(resolver, "_orders._tcp.service.coordination", "SRV")).Length);
        Assert.Empty((await UdpClientSocket.AskAsync(resolver, Question.Of(Orders, RecordType.AddressV6))).Answers);
        var missing = await UdpClientSocket.AskAsync(resolver, Question.Of("cart.service.coordination", RecordType.Address));
        Assert.Equal(ReplyCode.NoSuchName, missing.Code);

        // The resolver keeps replies for a second.
        _server.Registry.Add(Instance("cart", "127.0.0.9"));
        await Eventually.Holds(async () => (await DigAsync(resolver, "cart.service.coordination", "A")) is ["127.0.0.9"]);
    }
}
