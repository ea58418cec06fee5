using System.Net;
using System.Net.Sockets;
using Coordination.ServiceDiscovery;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Integrations.Tests.Discovery;

public sealed class ColdStartTests
{
    [Fact]
    public async Task Time_in_which_the_process_compiles_does_not_count_against_the_registry()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        await using var client = new CoordinationClient($"http://{silent.LocalEndpoint}");
        var (time, compiled) = (new FakeTimeProvider(), TimeSpan.Zero);
        using var registry = new FollowedRegistry(client, "services/", NullLogger.Instance, time) { GetCompilationTime = () => compiled };
        var service = registry.Open("orders");

        compiled = 2 * FollowedRegistry.AnswerMax;
        time.Advance(compiled);
        var state = registry.GetStateAsync(service, TestContext.Current.CancellationToken);
        Assert.False(state.IsCompleted);

        time.Advance(2 * FollowedRegistry.AnswerMax);
        await Assert.ThrowsAsync<HttpRequestException>(() => state);
    }
}
