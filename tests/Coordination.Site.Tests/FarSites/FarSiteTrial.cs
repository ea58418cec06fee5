using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Coordination.ServiceDiscovery;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Site.Tests.FarSites;

/// <summary>
/// Prints the figures of docs/operations/far-sites.md. It needs root. With CONSUL_EXECUTABLE, it also uses Consul's own command.
/// </summary>
public sealed class FarSiteTrial(ITestOutputHelper output)
{
    private readonly List<(Caller Caller, FarSite Home)> _callers = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task Services_fail_over_between_two_clusters()
    {
        await using var network = await SiteNetwork.Create(2, TimeSpan.FromMilliseconds(50));
        await using var east = new FarSite("east", network.Sites[0]);
        await using var west = new FarSite("west", network.Sites[1]);
        await Task.WhenAll(east.StartAsync(west), west.StartAsync(east));
        using var link = new TcpListener(IPAddress.Loopback, 0);
        link.Start();
        _ = east.RelayAsync(link, west, Token);
        await using var application = CreateApplication(east, new Uri($"http://{link.LocalEndpoint}"));
        await using var eastProxy = CallProxy(east);
        await using var westProxy = CallProxy(west);
        await using var direct = new Caller(
            "HttpClient in east", application.GetRequiredService<IHttpClientFactory>().CreateClient(), "http://orders/");
        _callers.AddRange([(eastProxy, east), (direct, east), (westProxy, west)]);
        await Task.WhenAll(_callers.Select(static one => one.Caller.UntilServedBy(one.Home, 0)));

        await MeasureLagAsync(east, west);
        await StepAsync("east's instances are killed and stay registered", east.KillInstancesAsync, west);
        await StepAsync("they run again", east.StartInstancesAsync);
        await StepAsync("east's instances become critical", () => east.RegisterAsync("critical"), west);
        await AskToolsAsync(east, west);
        await StepAsync("they pass again", () => east.RegisterAsync("passing"));
        await StepAsync("the link is cut and restored", () => CutLinkAsync(east, west));
        foreach (var (site, other) in new[] { (east, west), (west, east) })
        {
            await StepAsync($"{site.Name} is drained", () => ExpectAsync(site, "site", "--drain"), other);
            Assert.Equal(1, (await other.CtlAsync("site", "--drain")).ExitCode);
            await StepAsync($"{other.Name} is cut off while it serves both", () => Task.FromResult(other.Network.IsCutOff = true));
            await StepAsync($"{other.Name} is connected again", () => Task.FromResult(other.Network.IsCutOff = false), other);
            await StepAsync($"{site.Name} is undrained", () => ExpectAsync(site, "site", "--undrain"));
        }
    }

    private static Caller CallProxy(FarSite site) =>
        new($"proxy in {site.Name}", new HttpClient(site.CreateHandler()), $"http://127.0.0.1:{FarSite.ProxyPort}/orders/");

    private static ServiceProvider CreateApplication(FarSite east, Uri west) => new ServiceCollection()
        .AddSingleton<IConfiguration>(new ConfigurationBuilder().Build()).AddSingleton(east.Client).AddLogging()
        .AddCoordinationServiceDiscovery()
        .ConfigureHttpClientDefaults(http => http.AddServiceDiscovery().ConfigurePrimaryHttpMessageHandler(east.CreateHandler))
        .Configure<CoordinationServiceDiscoveryOptions>(options =>
        {
            options.SiteReturnTime = FarSite.ReturnTime;
            options.Sites.Add(new DiscoverySite { Name = "west", Client = { Endpoints = { west } } });
        })
        .BuildServiceProvider();

    private static async Task ExpectAsync(FarSite site, params string[] arguments)
    {
        var run = await site.CtlAsync(arguments);
        Assert.True(run.ExitCode == 0, run.Errors);
    }

    private static Uri ConsulUrl(string path) => new($"http://127.0.0.1:{FarSite.ConsulPort}/v1/{path}");

    /// <summary>Makes a change, and waits until one site serves all callers, or each site its own.</summary>
    private async Task StepAsync(string title, Func<Task> change, FarSite? serving = null)
    {
        var began = Stopwatch.GetTimestamp();
        await change();
        var changed = Stopwatch.GetTimestamp();
        await Task.WhenAll(_callers.Select(one => one.Caller.UntilServedBy(serving ?? one.Home, changed)));
        output.WriteLine(title);
        foreach (var (caller, home) in _callers)
        {
            var (took, failed, sent, slowest) = await caller.MeasureAsync(serving ?? home, began);
            output.WriteLine(
                $"  {caller.Name,-18} all at {(serving ?? home).Name} after {took.TotalSeconds,5:F2} s; {failed} of {sent} failed; "
                + $"slowest {slowest.TotalMilliseconds:F0} ms");
        }
    }

    /// <summary>Measures from the start of a registration in west to the response of a blocking query in east.</summary>
    private async Task MeasureLagAsync(FarSite east, FarSite west)
    {
        using var agent = new HttpClient(east.CreateHandler());
        List<double> lags = [];
        for (var port = 1; port <= 41; port++)
        {
            using var before = await agent.GetAsync(ConsulUrl("catalog/service/old?dc=west"), Token);
            var index = before.Headers.GetValues("X-Consul-Index").Single();
            var changed = agent.GetStringAsync(ConsulUrl($"catalog/service/old?dc=west&index={index}"), Token);
            var began = Stopwatch.GetTimestamp();
            await west.Client.KeyValues.PutAsync("services/old/1", $$"""{"address":"10.78.0.2","port":{{port}}}""", null, Token);
            Assert.Contains($"\"ServicePort\":{port},", await changed, StringComparison.Ordinal);
            lags.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        }

        lags.Sort();
        output.WriteLine($"lag of the copy: median {lags[lags.Count / 2]:F0} ms, maximum {lags[^1]:F0} ms");
    }

    private async Task CutLinkAsync(FarSite east, FarSite west)
    {
        using var agent = new HttpClient(east.CreateHandler());
        var clock = Stopwatch.StartNew();
        west.Network.IsCutOff = true;
        await Eventually.Equal("false", async () =>
        {
            using var response = await agent.GetAsync(ConsulUrl("catalog/services?dc=west"), Token);
            return response.Headers.GetValues("X-Consul-KnownLeader").Single();
        });
        output.WriteLine($"west is stale in east after {clock.Elapsed.TotalSeconds:F1} s");
        await west.Client.KeyValues.DeleteAsync("services/old/1", cancellationToken: Token);
        var put = await west.Client.KeyValues.PutAsync("services/new/1", """{"address":"10.78.0.2"}""", null, Token);
        await west.Client.KeyValues.CompactAsync(put.Revision, Token);
        var shown = await Eventually.Returns(
            () => east.CtlAsync("site"), static run => run.Output.Contains("stale", StringComparison.Ordinal));
        output.WriteLine(shown.Output.TrimEnd());

        // The link stays down until the connections have timed out.
        await Eventually.Holds(() => clock.Elapsed > TimeSpan.FromSeconds(25));
        Assert.Contains("\"old\"", await ListAsync(), StringComparison.Ordinal);
        west.Network.IsCutOff = false;
        clock.Restart();
        Assert.DoesNotContain(
            "\"old\"", await Eventually.Returns(ListAsync, static list => list.Contains("\"new\"", StringComparison.Ordinal)),
            StringComparison.Ordinal);
        output.WriteLine($"the copy is equal again {clock.Elapsed.TotalSeconds:F1} s after the link has returned");
        await west.Client.KeyValues.DeleteAsync("services/new/1", cancellationToken: Token);

        Task<string> ListAsync() => agent.GetStringAsync(ConsulUrl("catalog/services?dc=west"), Token);
    }

    private async Task AskToolsAsync(FarSite east, FarSite west)
    {
        var dig = await DebianPackage.Require("bind9-dnsutils", command: "dig", Token);
        await ShowAsync($"{west.Network.Address}", dig, "@127.0.0.1", "-p", "8600", "+short", "orders.service.coordination");
        await ShowAsync("9001", dig, "@127.0.0.1", "-p", "8600", "+short", "orders.service.west.coordination", "SRV");
        await ShowAsync("NXDOMAIN", dig, "@127.0.0.1", "-p", "8600", "+noall", "+comments", "orders.service.east.coordination");
        if (Environment.GetEnvironmentVariable("CONSUL_EXECUTABLE") is { Length: > 0 } consul)
        {
            var agent = $"-http-addr=127.0.0.1:{FarSite.ConsulPort}";
            await ShowAsync("east\nwest", consul, "catalog", "datacenters", agent);
            await ShowAsync("orders", consul, "catalog", "services", agent, "-datacenter=west");
            await ShowAsync("west", consul, "catalog", "nodes", agent, "-datacenter=west");
            await ShowAsync($"{west.Network.Address}", consul, "watch", agent, "-type=service", "-service=orders", "-passingonly=true");
            await ShowAsync("response code: 500", consul, "kv", "get", agent, "-datacenter=west", "key");
        }

        async Task ShowAsync(string expected, string program, params string[] arguments)
        {
            var run = await east.RunAsync(program, arguments);
            Assert.Contains(expected, run.Output + run.Errors, StringComparison.Ordinal);
            output.WriteLine($"  {Path.GetFileName(program)} {string.Join(' ', arguments)}: has '{expected.Replace('\n', ' ')}'");
        }
    }
}
