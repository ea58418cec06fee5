using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Hosting;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests;

/// <summary>The store loses what a running silo knows, as in a restore.</summary>
[Trait("Tier", "System")]
public sealed class LostMembershipTests(Stores stores)
{
    [Theory]
    [InlineData("older")]
    [InlineData("deleted")]
    public async Task A_silo_ends_when_its_membership_is(string change)
    {
        ConcurrentQueue<string?> errors = [];
        using var host = stores.BuildSilo(ServerKind.Coordinator, change, configure: silo => silo
            .ConfigureEndpoints(IPAddress.Loopback, ReservedPorts.Next(), gatewayPort: 0)
            .Services.AddSingleton<IFatalErrorHandler>(new FatalErrorLog(errors)));
        await host.StartAsync(Stores.Token);
        var (keys, prefix) = (host.Services.GetRequiredService<CoordinationClient>().KeyValues, $"orleans/{change}/clusters/blue/");
        var membership = host.Services.GetRequiredService<IClusterMembershipService>();
        await keys.PutAsync($"{prefix}membership/version", "100", cancellationToken: Stores.Token);
        await Eventually.Holds(() => membership.CurrentSnapshot.Version.Value == 100);
        Assert.Empty(errors);

        await keys.When().Then(
            change == "older" ? Operation.Put($"{prefix}membership/version", "99") : Operation.DeleteRange(KeyRange.Prefix(prefix)))
            .CommitAsync(Stores.Token);

        await Eventually.Holds(() => errors.Any(static error => error!.Contains("restored or deleted", StringComparison.Ordinal)));
    }
}
