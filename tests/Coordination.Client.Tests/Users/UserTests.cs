using Coordination.Client.Tests.Servers;

namespace Coordination.Client.Tests.Users;

/// <summary>Tests clients with a user, connected to real servers.</summary>
[Trait("Tier", "System")]
public sealed class UserTests : IAsyncDisposable
{
    private ServerCluster _server = null!;

    private static CancellationToken Cancelled => TestLimits.Token;

    [Theory, EveryServer]
    public async Task A_user_has_only_the_permissions_of_its_role(ServerKind kind)
    {
        await Start(kind);
        await using var client = Connect("alice", "secret");

        await client.KeyValues.PutAsync("a/k", "v", cancellationToken: Cancelled);
        var denied = await Assert.ThrowsAsync<RequestRefusedException>(
            () => client.KeyValues.GetAsync("b/k", cancellationToken: Cancelled));
        var watchDenied = await Assert.ThrowsAsync<RequestRefusedException>(
            () => client.Watches.WatchAsync("b/k", cancellationToken: Cancelled).FirstAsync(Cancelled).AsTask());

        Assert.Equal("v", (await client.KeyValues.GetAsync("a/k", cancellationToken: Cancelled)).KeyValue!.Value);
        Assert.Equal(CoordinationError.PermissionDenied, denied.Error);
        Assert.Equal(CoordinationError.PermissionDenied, watchDenied.Error);
    }

    [Theory, EveryServer]
    public async Task Unknown_users_are_refused(ServerKind kind)
    {
        await Start(kind);
        foreach (var (user, password) in new[] { ("alice", "wrong"), ("nobody", "secret"), (null, null) })
        {
            await using var client = Connect(user, password);

            var refusal = await Assert.ThrowsAsync<RequestRefusedException>(
                () => client.KeyValues.GetAsync("a/k", cancellationToken: Cancelled));

            Assert.Equal(CoordinationError.Unauthenticated, refusal.Error);
        }
    }

    [Theory, EveryServer]
    public async Task A_client_needs_the_new_password_after_a_change(ServerKind kind)
    {
        await Start(kind);
        await using var client = Connect("alice", "secret");
        await client.KeyValues.PutAsync("a/k", "1", cancellationToken: Cancelled);

        await _server.ChangePassword("alice", "secret", "new");

        var refusal = await Assert.ThrowsAsync<RequestRefusedException>(
            () => client.KeyValues.PutAsync("a/k", "2", cancellationToken: Cancelled));
        Assert.Equal(CoordinationError.Unauthenticated, refusal.Error);
        await using var next = Connect("alice", "new");
        Assert.Equal("1", (await next.KeyValues.GetAsync("a/k", cancellationToken: Cancelled)).KeyValue!.Value);
    }

    [Theory, EveryServer]
    public async Task Writes_watches_and_sessions_continue_after_a_restart_of_the_server(ServerKind kind)
    {
        await Start(kind);
        await using var client = Connect("alice", "secret");
        await using var session = await client.Leases.OpenSessionAsync(TimeSpan.FromSeconds(60), Cancelled);
        var first = await client.KeyValues.PutAsync("a/k", "1", new PutOptions { Lease = session.Id }, Cancelled);
        var watching = client.Watches.WatchAsync("a/k", new WatchOptions { StartRevision = first.Revision }, Cancelled)
            .Take(3).Select(batch => batch.Events[0].KeyValue.Value.ToString()).ToListAsync(Cancelled).AsTask();

        foreach (var value in new[] { "2", "3" })
        {
            await _server.Kill(0, TestLimits.Token);
            await _server.Restart(0, TestLimits.Token);
            await client.KeyValues.PutAsync("a/k", value, new PutOptions { Lease = session.Id }, Cancelled);
        }

        Assert.Equal(["1", "2", "3"], await watching);
        Assert.False(session.IsLost);
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private async Task Start(ServerKind kind)
    {
        _server = await ServerCluster.Start(kind, size: 1, TestLimits.Token);
        await _server.EnableUsers("alice", "secret", KeyRange.Prefix("a/"));
    }

    private CoordinationClient Connect(string? user, string? password)
    {
        var options = FakeServer.Options(_server.Url);
        (options.UserName, options.Password) = (user, password);
        return new CoordinationClient(options);
    }
}
