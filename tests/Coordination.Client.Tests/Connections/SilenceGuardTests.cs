using Coordination.Client.Tests.Servers;
using Coordination.Fixtures;

namespace Coordination.Client.Tests.Connections;

public sealed class SilenceGuardTests
{
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(2);

    private static CancellationToken Cancelled => TestLimits.Token;

    [Fact]
    public async Task A_silent_connection_is_replaced_when_its_address_responds_on_a_new_one()
    {
        await using var server = await FakeServer.Start();
        await using var relay = BreakableRelay.Start(server.Url);
        await using var client = Connect(relay);
        await client.KeyValues.PutAsync("k", "1", cancellationToken: Cancelled);

        relay.Silence();

        await Assert.ThrowsAsync<OutcomeUnknownException>(() => client.KeyValues.PutAsync("k", "2", cancellationToken: Cancelled));
        await client.KeyValues.PutAsync("k", "3", cancellationToken: Cancelled);
        Assert.Equal(2, server.KeyValues.Puts);
    }

    [Fact]
    public async Task A_write_that_is_only_slow_keeps_its_connection()
    {
        await using var server = await FakeServer.Start();
        await using var relay = BreakableRelay.Start(server.Url);
        await using var client = Connect(relay);
        await client.KeyValues.PutAsync("k", "1", cancellationToken: Cancelled);
        var (prompt, delivered) = (server.KeyValues.OnPut, relay.Delivered);
        server.KeyValues.OnPut = async (request, context) =>
        {
            // The probe gets its response, and the guard has the time for all of its steps.
            await Eventually.Holds(() => relay.Delivered > delivered);
            await Pace.Take(AttemptTimeout, Cancelled);
            return await prompt(request, context);
        };

        await client.KeyValues.PutAsync("k", "2", cancellationToken: Cancelled);

        Assert.Equal(2, server.KeyValues.Puts);
    }

    /// <summary>No ping and no timeout ends a write.</summary>
    private static CoordinationClient Connect(BreakableRelay relay)
    {
        var options = FakeServer.Options(relay.Url);
        (options.AttemptTimeout, options.DiscoverMembers) = (AttemptTimeout, false);
        options.RequestTimeout = options.KeepAlivePingDelay = TimeSpan.FromHours(1);
        return new CoordinationClient(options);
    }
}
