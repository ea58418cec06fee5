using Coordination.Api.Local;
using Coordination.Client;
using Coordination.EmbeddedNodes;
using Coordination.Partitioning.Memory;
using Coordination.Recipes;
using Coordination.Server.Discovery;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Server.Tests.Discovery;

public sealed class RegistryLimitTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>The memory is enough for three large instances.</summary>
    [Fact]
    public async Task Large_instances_are_omitted_until_there_is_room_and_do_not_displace_small_ones()
    {
        await using var node = await SingleNode.StartAsync();
        var memory = new ClientMemory(static _ => 6_000_000, TimeSpan.Zero, TimeProvider.System, NullLogger.Instance);
        var clients = node.Node.Services.GetRequiredService<LocalClients>();
        var keys = clients.Anonymous.KeyValues;
        var user = ActivatorUtilities.CreateInstance<RegistryUser>(node.Node.Services);
        using var host = ActivatorUtilities.CreateInstance<RegistryHost>(node.Node.Services, user, memory);
        for (var i = 0; i < 6; i++)
        {
            await PutAsync($"large/{i}", 100_000);
        }

        await host.StartAsync(Token);
        await Eventually.Holds(() => host.Copy.Current.IsLive);
        await PutAsync("large/6", 100_000);
        await PutAsync("small/0", 10);

        await Eventually.Holds(() => IdsOf("small") is ["0"]);
        Assert.Equal(["0", "1", "2"], IdsOf("large"));
        Assert.Equal(4, host.Copy.Current.Unreadable.Values.Count(static one => one.Reason.Contains("memory", StringComparison.Ordinal)));

        await keys.DeleteRangeAsync(KeyRange.Between("services/large/0", "services/large/4"), cancellationToken: Token);
        await Eventually.Holds(() => IdsOf("large") is ["4", "5", "6"]);
        await host.StopAsync(Token);
        Assert.Equal(0, memory.UsedBytes);

        string[] IdsOf(string service) => [.. host.Copy.Current.Services.GetValueOrDefault(service, RegistryState.NoInstances).Keys];

        Task PutAsync(string name, int length) => keys.PutAsync(
            $"services/{name}", $$"""{"address":"a","note":"{{new string('x', length)}}"}""", cancellationToken: Token);
    }
}
