using System.Globalization;
using System.Net;
using Coordination.Benchmarks.Recipes;
using Coordination.Processes;

namespace Coordination.Benchmarks.Proxies;

/// <summary>
/// Runs one workload through every proxy in turn, several times, and writes a table of the medians. All proxies run during the whole
/// comparison; an idle proxy uses no noticeable processor time.
/// </summary>
internal sealed class ProxyComparison(ProxyPrograms programs, ProxyWorkload workload, ProxiesOptions options)
{
    private const int Changes = 20;

    /// <summary>Leaves nginx room for a connection from each proxy to each instance. Otherwise it closes them under load.</summary>
    private const int InstancesPerServer = 1_000;

    private const int WarmUpsMax = 30;

    /// <summary>A .NET program is warm when it compiles fewer methods than this in one round.</summary>
    private const int CompiledMax = 100;

    /// <summary>The time in which a compiled proxy opens its connections to the instances.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(3);

    public async Task RunAsync(CancellationToken cancellation)
    {
        var services = PlaceServices();
        List<Contender> servers = [];
        try
        {
            foreach (var instances in services.SelectMany(static service => service.Instances).Chunk(InstancesPerServer))
            {
                servers.Add(workload.IsGrpc
                    ? DiscoveryProxy.StartCoordinator(programs.Coordinator)
                    : Nginx.StartInstances(programs.Nginx, instances));
                await servers[^1].UntilAnsweredAsync("/readyz", cancellation);
            }

            services = workload.IsGrpc ? [services[0] with { Instances = [IPEndPoint.Parse(servers[0].Url.Authority)] }] : services;
            await CompareAsync(services, cancellation);
        }
        finally
        {
            await Task.WhenAll(servers.Select(static server => server.DisposeAsync().AsTask()));
        }
    }

    private async Task CompareAsync(ProxiedService[] services, CancellationToken cancellation)
    {
        using var authority = new TestCertificateAuthority();
        var certificate = workload.HasTls ? authority.IssueServer() : null;
        ProxyPort Port() => new(certificate, workload.IsGrpc);
        await using var nginx = options.Wants("nginx") ? Nginx.StartProxy(programs.Nginx, Port(), services) : null;
        await using var haproxy = programs.Haproxy is null ? null : Haproxy.StartProxy(programs.Haproxy, Port(), services);
        await using var traefik = programs.Traefik is null ? null : Traefik.StartProxy(programs.Traefik, Port(), services);
        await using var caddy = programs.Caddy is null ? null : Caddy.StartProxy(programs.Caddy, Port(), services);
        await using var yarp = options.Wants("yarp") ? PlainYarp.StartProxy(Port(), services) : null;
        await using var discovery = await DiscoveryProxy.StartAsync(programs.Proxy, programs.Coordinator, Port(), services, cancellation);
        await using var jit = programs.JitProxy is null ? null : discovery.StartJitBuild(programs.JitProxy, Port());
        Contender[] proxies = [.. new[] { nginx, haproxy, traefik, caddy, yarp, discovery.Contender, jit }.OfType<Contender>()];
        string[] paths = [.. services.Select(service => $"/{service.Name}{workload.Path}")];
        foreach (var proxy in proxies)
        {
            proxy.Tls = authority.ClientOptions();
            await proxy.UntilAnsweredAsync(paths[^1], cancellation);
        }

        List<ProxyFigures> figures = [];
        foreach (var proxy in proxies)
        {
            await Console.Error.WriteLineAsync($"{workload.Name}: {proxy.Name}", CancellationToken.None);
            figures.Add(new ProxyFigures(proxy.Name, await proxy.RestartAsync(paths[^1], cancellation), proxy.ReadUsage().PrivateBytes));
            await WarmUpAsync(proxy, paths, cancellation);
        }

        for (var round = 0; round < options.Rounds; round++)
        {
            foreach (var (proxy, own) in proxies.Zip(figures))
            {
                var (allocated, before) = (await proxy.ReadAsync(Contender.AllocatedMetric, cancellation), proxy.ReadUsage());
                var wakeUps = proxy.CountWakeUps();
                var run = await LoadAsync(proxy, paths, options.Time, cancellation);
                own.AddWakeUps((proxy.CountWakeUps() - wakeUps) / run.Requests);
                own.Add(run, before, proxy.ReadUsage(), await proxy.ReadAsync(Contender.AllocatedMetric, cancellation) - allocated);
            }
        }

        ProxyFigures.Write(workload.Name, figures);
        if (services.Length > 1)
        {
            await MeasureChangesAsync(discovery, services[0].Instances[0], cancellation);
        }
    }

    /// <summary>On busy cores, .NET optimizes for up to a minute. With a fixed time, the larger program would still be compiling.</summary>
    private async Task WarmUpAsync(Contender proxy, string[] paths, CancellationToken cancellation)
    {
        var compiled = await proxy.ReadAsync(Contender.CompiledMetric, cancellation);
        for (var (round, quiet) = (0, 0); round < WarmUpsMax && quiet < (compiled > 0 ? 2 : 1); round++)
        {
            await LoadAsync(proxy, paths, WarmUp, cancellation);
            var before = compiled;
            compiled = await proxy.ReadAsync(Contender.CompiledMetric, cancellation);
            quiet = compiled - before >= CompiledMax ? 0 : quiet + 1;
        }
    }

    private Task<LoadRun> LoadAsync(Contender proxy, string[] paths, TimeSpan duration, CancellationToken cancellation) => workload.IsGrpc
        ? H2load.RunAsync(programs.H2load, new Uri(proxy.Url, paths[0]), workload.Connections, duration, cancellation)
        : Wrk.RunAsync(programs.Wrk, proxy.Url, paths, workload, duration, cancellation);

    /// <summary>
    /// Assigns a unique address and port to every instance, from a part of the loopback network that no other program uses.
    /// </summary>
    private ProxiedService[] PlaceServices() =>
    [
        .. Enumerable.Range(0, workload.Services).Select(service => new ProxiedService(
            string.Create(CultureInfo.InvariantCulture, $"service-{service:0000}"),
            [
                .. Enumerable.Range(1, workload.InstancesOfEach)
                    .Select(number => new IPEndPoint(new IPAddress([127, 1, 1, (byte)number]), 9000 + service)),
            ])),
    ];

    /// <summary>Measures the time from a registration until requests reach the new service.</summary>
    private static async Task MeasureChangesAsync(DiscoveryProxy discovery, IPEndPoint instance, CancellationToken cancellation)
    {
        List<TimeSpan> durations = [];
        for (var change = 0; change < Changes; change++)
        {
            var name = string.Create(CultureInfo.InvariantCulture, $"new-{change}");
            await discovery.RegisterAsync(name, 0, instance, cancellation);
            durations.Add(await discovery.Contender.UntilAnsweredAsync($"/{name}/", cancellation));
        }

        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"\nFrom the answer to a registration to the first answer of the new service: {RecipeFigure.Percentile(durations, 0.5):0} ms, "
            + $"at most {RecipeFigure.Percentile(durations, 1):0} ms of {Changes}."));
    }
}
