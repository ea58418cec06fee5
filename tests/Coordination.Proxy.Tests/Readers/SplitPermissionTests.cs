using System.Net;
using Coordination.Formats;
using Coordination.Proxy.Tests.Leaders;
using Coordination.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.ServiceDiscovery;

namespace Coordination.Proxy.Tests.Readers;

public sealed class SplitPermissionTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_reader_follows_what_it_may_read_and_works_without_the_rest()
    {
        (string User, string[] Prefixes, int[] Ports)[] readers =
        [
            ("registry", ["services/"], [1, 2, 3]),
            ("rollouts", ["services/orders/", "services-rollouts/"], [1]),
            ("document", ["services/orders/", "config/proxy/", "proxy/"], [3]),
        ];
        await using var node = await CoordinatorNode.StartEmbeddedAsync(
            static options => options with { PasswordHashCost = 4 }, null, Token);
        await using var root = new CoordinationClient(node.ClientUrl.ToString());
        var rollout = new TestRollout(root, "orders");
        await Task.WhenAll(Enumerable.Range(1, 3).Select(port => rollout.RegisterAsync($"{port}", port)));
        var aborted = Rollout.Start("1", "2", RolloutSettings.Default, DateTimeOffset.UtcNow).Abort(DateTimeOffset.UtcNow);
        await root.KeyValues.PutAsync("services-rollouts/orders", aborted.Write(), cancellationToken: Token);
        await new ConfigurationDocument(root.Root, "config/proxy").PublishAsync(
            """{ "services": { "Orders": { "split": [ { "version": 3, "weight": "1" }, ] }, "broken": 7 } } // By hand.""", Token);
        await TestUsers.EnableAsync(node.ClientUrl, readers.Select(static reader => (reader.User, reader.Prefixes)));

        foreach (var (user, _, expected) in readers)
        {
            await using var client = new CoordinationClient($"http://{user}:{TestUsers.Password}@{node.ClientUrl.Authority}");
            await using var application = LeaderClientTests.Build(client);
            var source = await application.GetRequiredService<ServiceEndpointResolver>().GetEndpointsAsync("http://orders", Token);
            Assert.Equal(expected, source.Endpoints.Select(static one => ((IPEndPoint)one.EndPoint).Port).Distinct().Order());
        }
    }
}
