using System.Net;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Consul.Tests;

/// <summary>An agent in the process of the test, which reaches the members over the network as the proxy does.</summary>
internal sealed class RemoteAgent : IAsyncDisposable
{
    private readonly CoordinationClient _client;
    private readonly RemoteUsers _users;
    private readonly ConsulServer _server;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _following;

    private RemoteAgent(IReadOnlyList<string> urls, TimeProvider time, string? user, string machine)
    {
        _client = new CoordinationClient(CreateOptions());
        _users = new RemoteUsers(CreateOptions);
        var registry = new RegistryCopy("", ServiceRegistry.PrefixDefault, RegistryCopy.KeepDefault, time, NullLogger.Instance);
        _following = new RegistryFollower(registry, _client.Root, TimeProvider.System, NullLogger.Instance).RunAsync(_stop.Token);
        _server = new ConsulServer(
            new ConsulOptions
            {
                Listen = [new IPEndPoint(IPAddress.Loopback, 0)],
                Client = _client,
                Registry = registry,
                SignIn = (_, credentials) => _users.GetAsync(credentials),
                GetAddress = static _ => Task.FromResult("127.0.0.1"),
                Time = time,
                Machine = machine,
                NodeName = machine,
                NodeMeta = new Dictionary<string, string> { ["rack"] = machine },
            },
            NullLoggerFactory.Instance);

        CoordinationClientOptions CreateOptions()
        {
            var options = new CoordinationClientOptions();
            var credentials = user is null ? "://" : $"://{user}:{Uri.EscapeDataString(AccessTests.Password)}@";
            (options.RequestTimeout, options.AttemptTimeout, options.KeepAlivePingTimeout) = (Patience, Patience / 3, Patience);
            urls.Select(url => new Uri(url.Replace("://", credentials, StringComparison.Ordinal))).ToList().ForEach(options.Endpoints.Add);
            return options;
        }
    }

    public Agent Agent => new(_server.EndPoints[0].Port);

    /// <summary>Starts an agent. It follows the store when this returns.</summary>
    public static async Task<RemoteAgent> StartAsync(
        ConsulCluster cluster, TimeProvider? time = null, string? user = null, string? machine = null)
    {
        var agent = new RemoteAgent(cluster.Servers.Urls, time ?? TimeProvider.System, user, machine ?? Dns.GetHostName());
        await agent._server.StartAsync(Cancelled);
        await (user is null ? agent.Agent : agent.Agent.WithToken($"{user}:{AccessTests.Password}")).FollowsAsync();
        return agent;
    }

    public async ValueTask DisposeAsync()
    {
        await _server.StopAsync(CancellationToken.None);
        _server.Dispose();
        await _stop.CancelAsync();
        await _following;
        _stop.Dispose();
        await _users.DisposeAsync();
        await _client.DisposeAsync();
    }
}
