using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using Coordination.Discovery;
using Coordination.Formats;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Leaders;
using Coordination.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.ServiceDiscovery;

namespace Coordination.Proxy.Tests.Readers;

/// <summary>All readers of the registry send traffic to the same instances, in the same proportions. READER_SEED repeats a run.</summary>
[Trait("Tier", "System")]
public sealed class AgreementTests : IAsyncLifetime
{
    private const int Rounds = 25;
    private const int Samples = 100;

    /// <summary>The tolerated error of a part: for stated weights, for random samples, and for a list without weights.</summary>
    private const double Stated = 0.02, Sampled = 0.15, Unweighted = 1;

    private readonly DiscoveryPorts _atMember = new();
    private readonly DiscoveryPorts _atProxy = new();
    private readonly List<Backend> _instances = [];
    private CoordinatorNode _node = null!;
    private CoordinationClient _client = null!;
    private Backend _page = null!;
    private TestProxy _proxy = null!;
    private ServiceProvider _application = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _node = await CoordinatorNode.StartEmbeddedAsync(
            options => options with
            {
                Dns = new DnsOptions { Listen = [_atMember.Dns] },
                ListsListen = [_atMember.Lists],
                ConsulListen = [_atMember.Consul],
            },
            null, Token);
        _client = new CoordinationClient(_node.ClientUrl.ToString());
        for (var place = 0; place < TrafficModel.Count; place++)
        {
            _instances.Add(await Backend.StartAsync($"i{place}", static context =>
            {
                var port = $"{context.Connection.LocalPort}";
                context.Response.Headers["X-Port"] = port;
                return context.Response.WriteAsync(port);
            }));
        }

        _page = await Backend.StartAsync("page", static context => context.Response.WriteAsync($"{context.Request.Headers["X-Port"]}"));
        await new ServiceRegistry(_client.Root).RegisterForLeaseAsync(_page.Of("page"), LeaseId.None, Token);
        _proxy = await TestProxy.StartAsync(_node.ClientUrl, settings =>
        {
            settings.Proxy.Dns = new DnsOptions { Listen = [_atProxy.Dns] };
            (settings.Proxy.ListsListen, settings.Proxy.ConsulListen) = ([_atProxy.Lists], [_atProxy.Consul]);
        });
        _application = LeaderClientTests.Build(_client);
    }

    [Fact]
    public async Task All_readers_agree_while_weights_health_leader_split_and_rollout_change()
    {
        var seed = int.Parse(Environment.GetEnvironmentVariable("READER_SEED") ?? "1", CultureInfo.InvariantCulture);
        var random = new Random(seed);
        var model = new TrafficModel(random);
        List<string> changes = [];
        Dictionary<string, string?> stored = [];
        for (var round = 0; round < Rounds; round++)
        {
            changes.Add(model.Change(random.Next(6)));
            await StoreAsync(model, stored);
            await Eventually.FindsNoProblem(
                () => FindDisagreementAsync(model), () => $"READER_SEED={seed}, after: {string.Join(", ", changes)}",
                WaitOptions.Despite<HttpRequestException>());
        }
    }

    [Fact]
    public async Task A_rollback_ends_blocking_queries_and_is_known_to_an_application_from_its_first_request()
    {
        await StoreAsync(new TrafficModel(new Random(1)), []);
        var rollout = Rollout.Start("1", "2", RolloutSettings.Default, DateTimeOffset.UtcNow).Abort(DateTimeOffset.UtcNow);
        List<Task<(IEnumerable<(int Port, int Weight)> Instances, string Index)>> waiting = [];
        foreach (var ports in new[] { _atMember, _atProxy })
        {
            var before = await Eventually.Returns(
                () => ports.AskConsulAsync("orders?passing"), static reply => reply.Instances.Count() == TrafficModel.Count,
                options: WaitOptions.Despite<HttpRequestException>());
            waiting.Add(ports.AskConsulAsync($"orders?passing&index={before.Index}&wait=10m"));
        }

        await _client.KeyValues.PutAsync("services-rollouts/orders", rollout.Write(), cancellationToken: Token);

        int[] old = [_instances[0].Port, _instances[1].Port];
        Assert.All(await Task.WhenAll(waiting), reply => Assert.Equal(old, reply.Instances.Select(static one => one.Port)));
        Assert.Equal(old, (await ResolveAsync("http://orders")).Select(static one => one.Port).Distinct());

        // A query for only this version still finds it.
        var (chosen, _) = await _atMember.AskConsulAsync("orders?passing&filter=Service.Meta.version==2");
        Assert.Equal(_instances[2].Port, Assert.Single(chosen).Port);
    }

    [Theory]
    [InlineData(InstanceHealth.Passing, false, 1)]
    [InlineData(InstanceHealth.Warning, false, 0)]
    [InlineData(InstanceHealth.Passing, true, 0)]
    public async Task A_Consul_query_by_health_never_selects_the_aborted_version(InstanceHealth health, bool isDraining, int count)
    {
        var registry = new ServiceRegistry(_client.Root);
        var old = _instances[0].Of("orders") with { Version = "1", Health = health, IsDraining = isDraining };
        await registry.RegisterForLeaseAsync(old, LeaseId.None, Token);
        await registry.RegisterForLeaseAsync(_instances[1].Of("orders") with { Version = "2" }, LeaseId.None, Token);
        await UntilListedAsync("passing", count + 1);

        var rollout = Rollout.Start("1", "2", RolloutSettings.Default, DateTimeOffset.UtcNow).Abort(DateTimeOffset.UtcNow);
        await _client.KeyValues.PutAsync("services-rollouts/orders", rollout.Write(), cancellationToken: Token);

        Assert.DoesNotContain(_instances[1].Port, await UntilListedAsync("passing", count));
        Assert.DoesNotContain(_instances[1].Port, await UntilListedAsync("filter=Checks.Status==passing", isDraining ? 1 : count));

        async Task<int[]> UntilListedAsync(string query, int wanted)
        {
            using var http = new HttpClient();
            var url = new Uri($"http://{_atMember.Consul}/v1/health/service/orders?{query}");
            var entries = await Eventually.Returns(
                async () => JsonNode.Parse(await http.GetStringAsync(url, Token))!.AsArray(), found => found.Count == wanted,
                options: WaitOptions.Despite<HttpRequestException>());
            return [.. entries.Select(static entry => (int)entry!["Service"]!["Port"]!)];
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _application.DisposeAsync();
        await _proxy.DisposeAsync();
        foreach (var backend in _instances.Append(_page))
        {
            await backend.DisposeAsync();
        }

        await _client.DisposeAsync();
        await _node.DisposeAsync();
    }

    /// <summary>Writes only what has changed, so that no other change can wake a reader.</summary>
    private async Task StoreAsync(TrafficModel model, Dictionary<string, string?> stored)
    {
        for (var place = 0; place < TrafficModel.Count; place++)
        {
            var instance = model.Describe(place, _instances[place].Of("orders"));
            if (HasChanged(instance.Id, $"{instance.Weight} {instance.Health} {instance.LeaderToken}"))
            {
                await new ServiceRegistry(_client.Root).RegisterForLeaseAsync(instance, LeaseId.None, Token);
            }
        }

        var settings = new JsonObject
        {
            ["role"] = model.PrefersLeader ? "leader" : "any",
            ["balancing"] = "round-robin",
            ["leaderWait"] = "10ms",
            ["split"] = model.Split,
        };
        var document = $$"""
            { "services": { "orders": {{settings.ToJsonString()}} },
              "routes": [
                { "name": "any", "service": "orders", "path": "/any", "role": "any" },
                { "name": "leader", "service": "orders", "path": "/leader", "role": "leader" },
                { "name": "page", "service": "page", "path": "/page",
                  "access": { "forward": { "service": "orders", "headers": ["X-Port"] } } } ] }
            """;
        if (HasChanged("document", document))
        {
            // A proxy would end the rollout when the split changes. Here the model decides about its state.
            await _client.KeyValues.DeleteAsync("services-rollouts/orders", cancellationToken: Token);
            await new ConfigurationDocument(_client.Root, "config/proxy").PublishAsync(document, Token);
            stored.Remove("rollout");
        }

        if (HasChanged("rollout", model.Rollout?.Id))
        {
            await (model.Rollout is { } rollout
                ? (Task)_client.KeyValues.PutAsync("services-rollouts/orders", rollout.Write(), cancellationToken: Token)
                : _client.KeyValues.DeleteAsync("services-rollouts/orders", cancellationToken: Token));
        }

        bool HasChanged(string name, string? value)
        {
            var before = stored.GetValueOrDefault(name);
            stored[name] = value;
            return before != value;
        }
    }

    private async Task<string?> FindDisagreementAsync(TrafficModel model)
    {
        var (parts, leader) = (model.GetParts(), model.GetLeaderParts());
        foreach (var (host, ports) in new[] { ("member", _atMember), ("proxy", _atProxy) })
        {
            var problem = Compare($"DNS of the {host}", parts, await ports.AskDnsAsync("orders"), Stated)
                ?? Compare($"the leader in DNS of the {host}", leader, await ports.AskDnsAsync("leader.orders"), Stated)
                ?? Compare($"the list of the {host}", parts, await ports.AskListAsync("service=orders"), Unweighted)
                ?? Compare($"the leader in the list of the {host}", leader, await ports.AskListAsync("role=leader"), Unweighted)
                ?? Compare($"Consul's API of the {host}", parts, (await ports.AskConsulAsync("orders?passing")).Instances, Stated)
                ?? Compare($"Consul's checks of the {host}", parts, (await ports.AskConsulAsync("orders")).Instances, Stated);
            if (problem is not null)
            {
                return problem;
            }
        }

        return Compare("HttpClient", parts, await ResolveAsync("http://orders"), Stated)
            ?? Compare("the leader of HttpClient", leader, await ResolveAsync("http://leader.orders"), Stated)
            ?? Compare("the leader of the proxy", leader, await SampleAsync("/leader", 2), Stated)
            ?? Compare("the proxy", parts, await SampleAsync("/any", Samples), Sampled)
            ?? Compare(
                "forward authentication", model.GetCheckParts(),
                await SampleAsync("/page", model.PrefersLeader ? 5 : Samples), Sampled);
    }

    private string? Compare(string reader, double[] expected, IEnumerable<(int Port, int Weight)> found, double tolerance)
    {
        var all = found.ToList();
        var weights = all.ToLookup(static one => one.Port, one => all.Exists(static other => other.Weight > 0) ? one.Weight : 1.0);
        var total = Math.Max(weights.Sum(static port => port.Sum()), 1);
        double[] actual = [.. _instances.Select(instance => weights[instance.Port].Sum() / total)];
        return expected.Zip(actual).All(pair => (pair.First > 0) == (pair.Second > 0) && Math.Abs(pair.First - pair.Second) <= tolerance)
            ? null
            : $"{reader} has the parts {string.Join(' ', actual)} instead of {string.Join(' ', expected)}";
    }

    private async Task<IEnumerable<(int Port, int Weight)>> ResolveAsync(string url)
    {
        var source = await _application.GetRequiredService<ServiceEndpointResolver>().GetEndpointsAsync(url, Token);
        return source.Endpoints.Select(static one => one.EndPoint).OfType<IPEndPoint>().Select(static one => (one.Port, 1));
    }

    private async Task<IEnumerable<(int Port, int Weight)>> SampleAsync(string path, int count)
    {
        List<(int Port, int Weight)> ports = [];
        for (var request = 0; request < count; request++)
        {
            using var response = await _proxy.Client.GetAsync(new Uri(path, UriKind.Relative), Token);
            if (response.IsSuccessStatusCode)
            {
                ports.Add((int.Parse(await response.Content.ReadAsStringAsync(Token), CultureInfo.InvariantCulture), 1));
            }
        }

        return ports;
    }
}
