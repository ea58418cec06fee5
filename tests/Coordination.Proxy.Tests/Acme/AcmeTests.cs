using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Tls;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.Acme;

/// <summary>Tests automatic certificates with Pebble, which validates the challenges and rejects some nonces.</summary>
[Trait("Tier", "System")]
public sealed class AcmeTests(TestStore store, Pebble pebble) : IClassFixture<TestStore>, IClassFixture<Pebble>, IAsyncDisposable
{
    private const string Host = "shop.test";
    private const string Hosts = $"\"{Host}\"";

    private readonly AcmeSite _site = new(store, pebble.DirectoryUrl, pebble.AuthorityFile);
    private readonly TaskCompletionSource _probed = NewSignal();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        await _site.DisposeAsync();
        pebble.Reset();
    }

    [Fact]
    public async Task One_404_for_each_new_resource_does_not_lose_the_order()
    {
        HashSet<string> seen = [];
        pebble.Intercept = context =>
        {
            var isMissing = context.Request.Path.Value!.Split('/')[1] is ("my-order" or "authZ" or "certZ") and var kind && seen.Add(kind);
            context.Response.StatusCode = isMissing ? 404 : 200;
            return Task.FromResult(isMissing);
        };
        await _site.Publish(Hosts);

        await UntilServed(await _site.Start(pebble.HttpPort));

        Assert.Equal((3, 1), (seen.Count, pebble.PayloadsOf(Pebble.NewOrder).Length));
    }

    [Fact]
    public async Task Three_proxies_share_one_order_and_a_proxy_restarts_with_the_certificate_while_the_store_is_away()
    {
        void KeepState(ProxySettings settings) => settings.Proxy.StateFile = _site.PathOf("state");
        TestProxy[] proxies = [await _site.Start(pebble.HttpPort), await _site.Start(), await _site.Start(configure: KeepState)];

        await _site.Publish(Hosts);

        var serial = Assert.Single((await Task.WhenAll(proxies.Select(proxy => UntilServed(proxy)))).Distinct());
        Assert.Single(pebble.PayloadsOf(Pebble.NewOrder));
        var state = await StateOf(proxies[1]);
        Assert.Equal(30, (state.Until - state.RenewAt)!.Value.TotalDays, tolerance: 0.01);
        Assert.Matches("""acme_lifetime_left_ratio\{host="shop.test"\} 0\.99""", await MetricsOf(proxies[1]));

        await _site.Stop(proxies[2]);
        var stored = await store.Client.KeyValues.GetRangeAsync(KeyRange.Prefix(_site.Prefix), cancellationToken: Token);
        Assert.All(
            stored.KeyValues.Select(key => key.Value.ToString())
                .Append(await File.ReadAllTextAsync(_site.PathOf("state.certificates"), Token)),
            text => Assert.DoesNotContain("PRIVATE KEY", text, StringComparison.Ordinal));
        var alone = await _site.Start(configure: settings =>
        {
            KeepState(settings);
            settings.Proxy.Coordinators[0] = new Uri($"http://127.0.0.1:{ReservedPorts.Next()}");
            settings.Proxy.StartupWait = TimeSpan.FromMilliseconds(100);
        });
        Assert.Equal(serial, await Handshake(alone, Host));
    }

    [Theory]
    [InlineData("http-01", "/my-order/")]
    [InlineData("tls-alpn-01", "/chalZ/")]
    [InlineData("http-01", Pebble.Finalization)]
    public async Task Another_proxy_continues_the_order_of_a_proxy_that_stops(string challenge, string step)
    {
        var reached = HoldFirst(step);
        await _site.Publish(Hosts, $"\"acceptTerms\": true, \"challenges\": [\"{challenge}\"]");
        var opened = NewSignal();
        var asked = NewSignal();
        pebble.Intercept = async _ =>
        {
            asked.TrySetResult();
            await opened.Task;
            return false;
        };

        // The first proxy holds the lock, and only the second one has the ports that the authority uses.
        var first = await _site.Start();
        await asked.Task.WaitAsync(Token);
        var second = await _site.Start(pebble.HttpPort, pebble.TlsPort);
        opened.SetResult();
        await reached.WaitAsync(Token);
        await _site.Stop(first);

        await UntilServed(second);
        Assert.Single(pebble.PayloadsOf(Pebble.NewOrder));
        Assert.Single(pebble.PayloadsOf(Pebble.Finalization));
    }

    [Fact]
    public async Task Only_allowed_hosts_are_ordered_and_other_names_are_refused()
    {
        await store.Put(
            "hosts", "1", """{"address":"127.0.0.1","port":1,"metadata":{"proxy.host":"Bücher.apps.test,a.b.apps.test,other.test"}}""");
        await _site.Publish("\"*.apps.test\"");
        var proxy = await _site.Start(pebble.HttpPort);

        var serial = await UntilServed(proxy, "bücher.apps.test");
        foreach (var name in new[] { "a.b.apps.test", "other.test", "unrouted.apps.test", "127.0.0.1" })
        {
            Assert.True(AcmeSite.IsRefusal(await Assert.ThrowsAnyAsync<Exception>(() => Handshake(proxy, name))));
        }

        Assert.Equal(serial, await Handshake(proxy, "XN--BCHER-KVA.apps.test"));
        Assert.Equal(404, await proxy.GetStatus("/.well-known/acme-challenge/unknown", "unrouted.apps.test"));
        Assert.Contains("xn--bcher-kva.apps.test", Assert.Single(pebble.PayloadsOf(Pebble.NewOrder)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_renewal_follows_the_window_of_the_authority_and_names_the_replaced_certificate()
    {
        var (start, asked) = (DateTimeOffset.UtcNow.AddDays(10), string.Empty);
        pebble.OffersRenewalInfo = true;
        pebble.Intercept = async context =>
        {
            if (context.Request.Path.StartsWithSegments("/ari", StringComparison.Ordinal, out var id))
            {
                asked = id.Value![1..];
                await context.Response.WriteAsJsonAsync(new { suggestedWindow = new { start, end = start.AddDays(1) } });
            }

            return context.Response.HasStarted;
        };
        await _site.Publish(Hosts);
        var proxy = await _site.Start(pebble.HttpPort);
        var first = await UntilServed(proxy);

        var record = await _site.Until(Host, record => record.Certificate!.CheckAt > record.Certificate.Issued);
        Assert.InRange(record.Certificate!.RenewAt, start, start.AddDays(1));
        var replaced = asked;
        Assert.Equal(Convert.FromHexString(first), System.Buffers.Text.Base64Url.DecodeFromChars(replaced.Split('.')[1]));

        await _site.MakeDue(Host);
        await UntilServed(proxy, replaced: first);
        Assert.Contains($"\"replaces\":\"{replaced}\"", pebble.PayloadsOf(Pebble.NewOrder)[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rate_limit_pauses_the_host_also_after_a_restart()
    {
        var refused = 0;
        pebble.Intercept = async context =>
        {
            if (context.Request.Path == Pebble.NewOrder && Interlocked.Increment(ref refused) == 1)
            {
                (context.Response.StatusCode, context.Response.Headers.RetryAfter) = (429, "7200");
                await context.Response.WriteAsJsonAsync(new { type = "urn:ietf:params:acme:error:rateLimited", detail = "too\nmany" });
            }

            return context.Response.HasStarted;
        };
        await _site.Publish(Hosts);
        var first = await _site.Start();
        var failure = (await _site.Until(Host, record => record.Failure is not null)).Failure!;
        Assert.Equal(2, (failure.RetryAt - DateTimeOffset.UtcNow).TotalHours, tolerance: 0.05);
        await _site.Stop(first);

        // The certificate of a second host shows that the new proxy has looked for work.
        await _site.Publish($"{Hosts}, \"blog.test\"");
        var second = await _site.Start(pebble.HttpPort);
        await UntilServed(second, "blog.test");

        Assert.Equal(failure, (await _site.Read(Host)).Failure);
        Assert.Single(pebble.PayloadsOf(Pebble.NewOrder));
        Assert.EndsWith("responded with 429. too many", (await StateOf(second)).Error, StringComparison.Ordinal);
        Assert.Contains("429. too many", second.Services.GetRequiredService<ProblemView>().Report([]).Write(), StringComparison.Ordinal);
        Assert.Contains("""acme_failures{host="shop.test",reason="rateLimited"} 1""", await MetricsOf(second), StringComparison.Ordinal);
        var summary = JsonNode.Parse(second.Services.GetRequiredService<StatusWriter>().Summarize())!["automaticCertificates"]![0]!;
        Assert.Equal((Host, failure.Message), ((string?)summary["host"], (string?)summary["error"]));
    }

    [Fact]
    public async Task Corrected_settings_end_a_pause_and_a_failed_challenge_is_followed_by_the_other_type()
    {
        await _site.Publish(Hosts, "\"email\": \"ops@example.org\"");
        using var clients = new TestAuthority();
        var proxy = await _site.Start(
            tlsPort: pebble.TlsPort, configure: settings => settings.TlsClientAuthorityFile = clients.AuthorityFile);
        var terms = await _site.Until(Host, record => record.Failure is not null);
        Assert.EndsWith("set 'acceptTerms' to true.", terms.Failure!.Message, StringComparison.Ordinal);

        await _site.Publish(Hosts, "\"email\": \"ops@example.org\", \"acceptTerms\": true");
        var closed = await _site.Until(Host, record => record.Failure!.Reason != "terms");
        Assert.StartsWith(
            "The challenge http-01 failed. Check that port 80 of shop.test", closed.Failure!.Message, StringComparison.Ordinal);

        var reached = NewSignal();
        pebble.Accepted = async context =>
        {
            if (context.Request.Path.StartsWithSegments("/chalZ", StringComparison.Ordinal))
            {
                reached.TrySetResult();
                await _probed.Task;
            }
        };
        await _site.MakeDue(Host);
        await reached.Task.WaitAsync(Token);

        // The challenge needs no client certificate, so its connection must not accept requests.
        Assert.Equal(0, await SendRequestAsAuthority());
        _probed.SetResult();
        Assert.Equal("tls-alpn-01", (await _site.Until(Host, record => record.Certificate is not null)).Challenge);
        await Eventually.Returns(() => StateOf(proxy), state => state is { Until: not null, Error: null });
    }

    [Theory]
    [InlineData("timeout")]
    [InlineData("unreachable")]
    [InlineData("invalidResponse")]
    public async Task The_old_certificate_stays_in_use_while_the_authority_fails(string reason)
    {
        await _site.Publish(Hosts);
        ProxySettings? live = null;
        var proxy = await _site.Start(pebble.HttpPort, configure: settings => live = settings);
        var first = await UntilServed(proxy);
        await _site.Until(Host, record => record.Certificate!.CheckAt > record.Certificate.Issued);
        var timeout = live!.AcmeTimeout;
        live.AcmeTimeout = reason == "timeout" ? TimeSpan.FromMilliseconds(100) : timeout;
        pebble.Intercept = async context =>
        {
            if (reason == "unreachable")
            {
                context.Abort();
                return true;
            }

            await (reason == "timeout" ? Backend.NeverRespond(context) : context.Response.WriteAsync("<html>"));
            return true;
        };

        await _site.MakeDue(Host);

        Assert.Equal(reason, (await _site.Until(Host, record => record.Failure is not null)).Failure!.Reason);
        Assert.Equal(first, await Handshake(proxy, Host));
        (pebble.Intercept, live.AcmeTimeout) = (null, timeout);
        await _site.MakeDue(Host);
        await UntilServed(proxy, replaced: first);
    }

    [Fact]
    public async Task The_secret_key_can_be_changed_and_a_proxy_with_another_key_orders_nothing()
    {
        await _site.Publish(Hosts);
        var proxy = await _site.Start(pebble.HttpPort);
        var serial = await UntilServed(proxy);
        var (next, nextFile) = (AcmeSite.NewKey(), _site.PathOf("next"));
        await File.WriteAllTextAsync(nextFile, next, Token);
        var other = await _site.Start(configure: settings => settings.SecretKeyFile = nextFile);
        Assert.Contains($"which is not in {nextFile}", (await StateOf(other)).Error, StringComparison.Ordinal);

        await File.WriteAllTextAsync(_site.KeyFile, next + await File.ReadAllTextAsync(_site.KeyFile, Token), Token);

        Assert.Equal(serial, await UntilServed(other));
        await Eventually.Returns(() => StateOf(other), state => state.Error is null && state.KeyId == SecretKeys.Read(nextFile).CurrentId);
        Assert.Single(pebble.PayloadsOf(Pebble.NewOrder));
    }

    [Fact]
    public async Task A_certificate_that_the_store_has_lost_is_served_until_its_replacement_arrives()
    {
        await _site.Publish(Hosts);
        var proxy = await _site.Start(pebble.HttpPort);
        var first = await UntilServed(proxy);
        await _site.Until(Host, record => record.Certificate!.CheckAt > record.Certificate.Issued);
        var reached = NewSignal();
        pebble.Accepted = context => context.Request.Path.StartsWithSegments("/certZ", StringComparison.Ordinal) && reached.TrySetResult()
            ? _probed.Task
            : Task.CompletedTask;

        await store.Client.KeyValues.DeleteRangeAsync(KeyRange.Prefix(_site.Prefix), cancellationToken: Token);

        await reached.Task.WaitAsync(Token);
        Assert.Equal(first, await Handshake(proxy, Host));
        _probed.SetResult();
        await UntilServed(proxy, replaced: first);
    }

    [Fact]
    public async Task An_authority_that_requires_an_external_account_accepts_its_encrypted_key()
    {
        await using var strict = new Pebble { RequiresExternalAccount = true };
        await strict.InitializeAsync();
        await using var site = new AcmeSite(store, strict.DirectoryUrl, strict.AuthorityFile);
        var key = SecretKeys.Read(site.KeyFile).Encrypt(Pebble.ExternalKey, SecretKeys.Configuration);

        await site.Publish(Hosts, $$""" "acceptTerms": true, "externalAccount": { "id": "team", "key": "{{key}}" } """);

        await AcmeSite.UntilServed(await site.Start(strict.HttpPort), Host, strict.Root);
        Assert.Contains("externalAccountBinding", strict.PayloadsOf("/sign-me-up")[0], StringComparison.Ordinal);
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static async Task<AutomaticCertificate> StateOf(TestProxy proxy) =>
        (await proxy.Report()).Connections.AutomaticCertificates!.Single(state => state.Host == Host);

    private static Task<string> MetricsOf(TestProxy proxy) => proxy.Client.GetStringAsync(new Uri(proxy.Admin, "/metrics"), Token);

    private Task<string> UntilServed(TestProxy proxy, string host = Host, string? replaced = null) =>
        AcmeSite.UntilServed(proxy, host, pebble.Root, replaced);

    private Task<string> Handshake(TestProxy proxy, string host) => AcmeSite.Handshake(new Uri(proxy.SecureUrl).Port, host, pebble.Root);

    /// <summary>Withholds the response to the first request of a step. The result completes when the authority has accepted it.</summary>
    private Task HoldFirst(string step)
    {
        var reached = NewSignal();
        pebble.Accepted = context => context.Request.Path.Value!.StartsWith(step, StringComparison.Ordinal) && reached.TrySetResult()
            ? Backend.NeverRespond(context)
            : Task.CompletedTask;
        return reached.Task;
    }

    /// <summary>Sends a request after a handshake for TLS-ALPN-01, and returns the number of bytes in the response.</summary>
    private async Task<int> SendRequestAsAuthority()
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, pebble.TlsPort, Token);
        await using var stream = new SslStream(new NetworkStream(socket));
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = Host,
            ApplicationProtocols = [new SslApplicationProtocol("acme-tls/1")],
            RemoteCertificateValidationCallback = (_, shown, _, _) => ((X509Certificate2)shown!).Extensions["1.3.6.1.5.5.7.1.31"]!.Critical,
        };
        await stream.AuthenticateAsClientAsync(options, Token);
        try
        {
            await stream.WriteAsync("GET / HTTP/1.1\r\nHost: shop.test\r\n\r\n"u8.ToArray(), Token);
            return await stream.ReadAsync(new byte[100], Token);
        }
        catch (IOException)
        {
            return 0;
        }
    }
}
