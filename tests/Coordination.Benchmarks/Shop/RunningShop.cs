using Coordination.Processes;

namespace Coordination.Benchmarks.Shop;

/// <summary>The example Shop as processes of this build: three coordinators, two proxies, and two instances of each service.</summary>
internal sealed class RunningShop : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("shop-");
    private readonly List<(string Name, ShopProcess Process)> _processes = [];

    public RunningShop()
    {
        Coordinators = new ServerCluster(new ServerCommand(PathOf("Coordination.Server", "coordinator")), size: 3);
        var endpoints = string.Join(',', Coordinators.Urls);
        foreach (var service in (string[])["Shop.Catalogue", "Shop.Orders", "Shop.Shipping"])
        {
            foreach (var ports in (LoopbackPorts[])[LoopbackPorts.Find(), LoopbackPorts.Find()])
            {
                _processes.Add((service, new ShopProcess(PathOf(service, service), _folder, new Uri(ports.ClientUrl, "/health"),
                [
                    $"--urls={ports.ClientUrl}", $"--ConnectionStrings:coordination={endpoints}", "--SalesReport:Schedule=00:00:02",
                    "--Logging:LogLevel:Default=Warning",
                ])));
            }
        }

        foreach (var ports in (LoopbackPorts[])[LoopbackPorts.Find(), LoopbackPorts.Find()])
        {
            Proxies.Add(ports.ClientUrl);
            _processes.Add(("proxy", new ShopProcess(
                PathOf("Coordination.Proxy", "coordination-proxy"), _folder, new Uri(ports.PeerUrl, "/readyz"),
                [
                    "--coordinators", endpoints, "--listen", $"http://127.0.0.1:{ports.Client}",
                    "--admin", $"http://127.0.0.1:{ports.Peer}", "--state-file=",
                ])));
        }
    }

    public ServerCluster Coordinators { get; }

    public List<Uri> Proxies { get; } = [];

    public async Task StartAsync(CancellationToken cancellation)
    {
        await Coordinators.StartAll(cancellation);
        foreach (var (_, process) in _processes)
        {
            await process.StartAsync(cancellation);
        }
    }

    /// <summary>Returns each process, with a function that ends it with SIGKILL or SIGTERM and starts it again.</summary>
    public IEnumerable<(string Name, Func<Task> Restart)> GetRestarts(bool kills, CancellationToken cancellation)
    {
        foreach (var member in Enumerable.Range(0, Coordinators.Size))
        {
            yield return ("coordinator", () => RestartAsync(member));
        }

        foreach (var (name, process) in _processes)
        {
            yield return (name, () => process.RestartAsync(kills, cancellation));
        }

        async Task RestartAsync(int member)
        {
            await (kills ? Coordinators.Kill(member, cancellation) : Coordinators.Stop(member, cancellation));
            await Coordinators.Restart(member, cancellation);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var (_, process) in _processes)
        {
            await process.DisposeAsync();
        }

        await Coordinators.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    /// <summary>Returns the path of a program of the same build: artifacts/bin/PROJECT/CONFIGURATION/NAME.</summary>
    private static string PathOf(string project, string name)
    {
        var own = new DirectoryInfo(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory));
        var path = Path.Combine(own.Parent!.Parent!.FullName, project, own.Name, name);
        return File.Exists(path) ? path : throw new InvalidOperationException($"{path} is missing; build examples/Shop/Shop.AppHost first");
    }
}
