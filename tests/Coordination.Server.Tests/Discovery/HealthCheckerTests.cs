using System.Collections.Concurrent;
using Coordination.Client;
using Coordination.Discovery;
using Coordination.EmbeddedNodes;
using Coordination.Recipes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Server.Tests.Discovery;

/// <summary>Members that share health checks, each with its own view of the network.</summary>
[Trait("Tier", "System")]
public sealed class HealthCheckerTests : IAsyncLifetime
{
    private static readonly string[] Members = ["a", "b", "c"];

    private readonly ConcurrentDictionary<(string Member, string Host), InstanceHealth> _views = [];
    private readonly ConcurrentDictionary<(string Member, string Host), int> _checks = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _running = [];
    private CoordinatorNode _node = null!;
    private CoordinationClient _client = null!;
    private ServiceRegistry _registry = null!;
    private bool _failuresAreSilent;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);
        _client = new CoordinationClient(_node.ClientUrl.ToString());
        _registry = new ServiceRegistry(_client.Root);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
        await _client.DisposeAsync();
        await _node.DisposeAsync();
    }

    [Fact]
    public async Task An_instance_becomes_critical_when_two_members_find_it_failing()
    {
        // The responsible member joins first. Any other one would check the instance until it knows the responsible one.
        var (responsible, confirming) = CheckRoles.Find("db", "10.0.0.1", Members);
        Start(responsible!);
        await ExpectMembersAsync(1);
        Start([.. Members.Where(member => member != responsible)]);
        await ExpectMembersAsync(Members.Length);
        await RegisterAsync("10.0.0.1");
        await ExpectAsync("10.0.0.1", InstanceHealth.Passing, "fake Passing");
        Assert.Equal([responsible], _checks.Keys.Select(check => check.Member).Distinct());

        // Only the responsible member cannot reach the instance. The other one checks it, and disagrees.
        var before = await _registry.FindInstanceAsync("db", "10.0.0.1", Cancelled);
        _views[(responsible!, "10.0.0.1")] = InstanceHealth.Critical;
        await Eventually.Holds(() => _checks.GetValueOrDefault((confirming!, "10.0.0.1")) >= 2);
        Assert.Equal(before!.Revision, (await _registry.FindInstanceAsync("db", "10.0.0.1", Cancelled))!.Revision);

        _views[(confirming!, "10.0.0.1")] = InstanceHealth.Critical;
        await ExpectAsync("10.0.0.1", InstanceHealth.Critical, "fake Critical");

        // Another client of the registry still sees an ordinary instance, with its other data.
        Assert.Empty(await _registry.GetInstancesAsync("db", cancellationToken: Cancelled));
        _views.Clear();
        await ExpectAsync("10.0.0.1", InstanceHealth.Passing, "fake Passing");
        Assert.Equal("2", (await _registry.FindInstanceAsync("db", "10.0.0.1", Cancelled))!.Metadata["check.failures"]);
    }

    [Fact]
    public async Task Instances_that_refuse_their_checks_become_critical_also_if_they_are_the_majority()
    {
        string[] stopped = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];
        Array.ForEach(stopped, host => _views[("a", host)] = InstanceHealth.Critical);
        await Task.WhenAll(stopped.Append("10.0.0.4").Select(RegisterAsync));

        Start("a");

        await Task.WhenAll(stopped.Select(host => ExpectAsync(host, InstanceHealth.Critical, "fake Critical")));
        Assert.Equal("10.0.0.4", Assert.Single(await _registry.GetInstancesAsync("db", cancellationToken: Cancelled)).Id);
    }

    [Fact]
    public async Task A_member_to_which_most_instances_do_not_reply_takes_none_out()
    {
        _failuresAreSilent = true;
        string[] hosts = [.. Enumerable.Range(1, 5).Select(number => $"10.0.0.{number}")];
        foreach (var host in hosts)
        {
            await RegisterAsync(host);
            _views[("a", host)] = InstanceHealth.Critical;
        }

        Start("a");
        await Eventually.Holds(() => hosts.All(host => _checks.GetValueOrDefault(("a", host)) >= 4));
        Assert.Equal(5, (await _registry.GetInstancesAsync("db", cancellationToken: Cancelled)).Count);
        await ExpectAsync(hosts[1], InstanceHealth.Passing, "not checked: most instances do not reply to the member; check its network");
        await Eventually.Holds(
            async () => (await _client.KeyValues.GetAsync("services-checks/a", cancellationToken: Cancelled)).KeyValue?.Value == "doubt");

        // Now one instance is the problem.
        foreach (var host in hosts.Skip(1))
        {
            _views[("a", host)] = InstanceHealth.Passing;
        }

        await ExpectAsync(hosts[0], InstanceHealth.Critical, "fake Critical");
        await ExpectAsync(hosts[1], InstanceHealth.Passing, "fake Passing");
        Assert.Equal(4, (await _registry.GetInstancesAsync("db", cancellationToken: Cancelled)).Count);
    }

    private void Start(params string[] members)
    {
        var copy = new RegistryCopy("", ServiceRegistry.PrefixDefault, TimeSpan.Zero, TimeProvider.System, NullLogger.Instance);
        _running.Add(new RegistryFollower(copy, _client.Root, TimeProvider.System, NullLogger.Instance).RunAsync(_stop.Token));
        RegistrySource source = () => new RegistryContent(copy.Current.Services, copy.Current.IsLive);
        foreach (var member in members)
        {
            var checker = new HealthChecker(
                _client, member, source, new FakeProbe(this, member), TimeProvider.System, NullLogger.Instance);
            _running.Add(checker.RunAsync(_stop.Token));
        }
    }

    private Task<long> RegisterAsync(string host) => _registry.RegisterForLeaseAsync(
        new ServiceInstance
        {
            Service = "db",
            Id = host,
            Address = host,
            Port = 5432,
            Metadata = new Dictionary<string, string> { ["check"] = "tcp", ["check.interval"] = "1s", ["check.failures"] = "2" },
        },
        LeaseId.None, Cancelled);

    private Task ExpectMembersAsync(int count) => Eventually.Holds(
        async () => (await new MemberGroup(_client.Root, "services-checks").GetMembersAsync(Cancelled)).Count == count);

    private Task ExpectAsync(string id, InstanceHealth health, string note) => Eventually.Holds(
        async () =>
        {
            var instance = await _registry.FindInstanceAsync("db", id, Cancelled);
            return (instance?.Health, instance?.Note) == (health, note);
        });

    private sealed class FakeProbe(HealthCheckerTests test, string member) : ICheckProbe
    {
        public Task<ProbeResult> RunAsync(CheckTarget target, CancellationToken timeout)
        {
            test._checks.AddOrUpdate((member, target.Host), 1, static (_, count) => count + 1);
            var health = test._views.GetValueOrDefault((member, target.Host));
            var isSilent = health == InstanceHealth.Critical && test._failuresAreSilent;
            return Task.FromResult(new ProbeResult(health, $"fake {health}", isSilent));
        }
    }
}
