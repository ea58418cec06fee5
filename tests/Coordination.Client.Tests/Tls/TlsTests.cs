using System.Net;
using System.Net.Sockets;
using Coordination.Client.Tests.Servers;

namespace Coordination.Client.Tests.Tls;

/// <summary>TLS with client certificates.</summary>
[Trait("Tier", "System")]
public sealed class TlsTests : IDisposable
{
    private readonly TlsFiles _files = new();

    private static CancellationToken Cancelled => TestLimits.Token;

    [Theory, EveryServer]
    public async Task A_client_with_a_certificate_reads_writes_watches_and_keeps_leases(ServerKind kind)
    {
        await using var server = await _files.StartServer(kind);
        var options = FakeServer.Options(server.Url);
        var clock = new ClientClock();
        (options.Tls, options.TimeProvider) = (_files.ClientOptions(), clock);
        await using var client = new CoordinationClient(options);
        await using var session = await client.Leases.OpenSessionAsync(ClientClock.TimeToLive, Cancelled);
        clock.SkipToRenewal();

        var put = await client.KeyValues.PutAsync("k", "v", new PutOptions { Lease = session.Id }, Cancelled);
        var seen = await client.Watches.WatchAsync("k", new WatchOptions { StartRevision = put.Revision }, Cancelled).FirstAsync(Cancelled);

        Assert.Equal(put.Revision, seen.Revision);
        Assert.Equal("v", (await client.KeyValues.GetAsync("k", cancellationToken: Cancelled)).KeyValue!.Value);
    }

    /// <summary>The certificate belongs to alice, a user without permissions. Name and password take precedence over it.</summary>
    [Theory, EveryServer]
    public async Task A_user_signs_in_and_continues_after_a_restart_of_the_server(ServerKind kind)
    {
        await using var server = await _files.StartServer(kind);
        await server.EnableUsers("bob", "secret", KeyRange.Prefix("a/"));
        var options = FakeServer.Options(server.Url);
        options.Tls = _files.ClientOptions();
        (options.UserName, options.Password) = ("bob", "secret");
        await using var client = new CoordinationClient(options);
        await using var session = await client.Leases.OpenSessionAsync(TimeSpan.FromSeconds(30), Cancelled);
        var put = await client.KeyValues.PutAsync("a/k", "v", new PutOptions { Lease = session.Id }, Cancelled);

        await server.Kill(0, TestLimits.Token);
        await server.Restart(0, TestLimits.Token);

        var past = new WatchOptions { StartRevision = put.Revision };
        var seen = await client.Watches.WatchAsync("a/k", past, Cancelled).FirstAsync(Cancelled);
        Assert.Equal(put.Revision, seen.Revision);
        var denied = await Assert.ThrowsAsync<RequestRefusedException>(
            () => client.KeyValues.PutAsync("b/k", "v", cancellationToken: Cancelled));
        Assert.Equal(CoordinationError.PermissionDenied, denied.Error);
    }

    [Theory, EveryServer]
    public async Task A_client_without_a_certificate_is_not_served(ServerKind kind)
    {
        await using var server = await _files.StartServer(kind);
        await using var client = Connect(server.Url, _files, showsCertificate: false);

        UnavailableException refusal;
        do
        {
            // On a busy machine, the timeout can end an attempt in the middle of its handshake, before the reason is known.
            refusal = await Assert.ThrowsAsync<UnavailableException>(
                () => client.KeyValues.GetAsync("k", cancellationToken: Cancelled));
        }
        while (!refusal.Message.Contains("certificate", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_changed_certificate_applies_to_new_connections()
    {
        await using var server = await _files.StartServer(ServerKind.Coordinator);
        var options = FakeServer.Options(server.Url);
        options.Tls = _files.ClientOptions(showsCertificate: false);
        options.RequestTimeout = TimeSpan.FromSeconds(3);
        await using var client = new CoordinationClient(options);
        await Assert.ThrowsAsync<UnavailableException>(() => client.KeyValues.GetAsync("k", cancellationToken: Cancelled));

        options.Tls.ClientCertificates = _files.ClientOptions().ClientCertificates;

        await client.KeyValues.ReadUntilServed();
    }

    [Fact]
    public async Task A_write_to_an_untrusted_server_fails_with_the_reason_and_is_not_sent()
    {
        using var others = new TlsFiles();
        await using var server = await _files.StartServer(ServerKind.Etcd);
        await using var client = Connect(server.Url, others, showsCertificate: true);

        CoordinationException failure;
        do
        {
            failure = await Assert.ThrowsAnyAsync<CoordinationException>(
                () => client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled));
        }
        while (failure is OutcomeUnknownException || !failure.Message.Contains("certificate", StringComparison.Ordinal));

        // The timeout can also end an attempt in the middle of its handshake. Only the next write then gets the reason.
        Assert.IsType<UnavailableException>(failure);
    }

    [Fact]
    public async Task A_write_uses_the_next_endpoint_when_the_tls_handshake_gets_no_response()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        await using var server = await _files.StartServer(ServerKind.Etcd);
        var options = FakeServer.Options($"https://{silent.LocalEndpoint}", server.Url);
        options.Tls = _files.ClientOptions();
        options.ConnectTimeout = TimeSpan.FromMilliseconds(200);

        // On a busy machine, many handshakes with the real server exceed the connect timeout, too.
        options.RequestTimeout = TimeSpan.FromMinutes(2);
        await using var client = new CoordinationClient(options);

        Assert.True((await client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled)).Revision > 0);
    }

    public void Dispose() => _files.Dispose();

    private static CoordinationClient Connect(string url, TlsFiles files, bool showsCertificate)
    {
        var options = FakeServer.Options(url);
        options.Tls = files.ClientOptions(showsCertificate);
        options.RequestTimeout = TimeSpan.FromSeconds(3);
        return new CoordinationClient(options);
    }
}
