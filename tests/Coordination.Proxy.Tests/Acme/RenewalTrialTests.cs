using System.Collections.Concurrent;
using System.Net.Sockets;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.AspNetCore.Http;

namespace Coordination.Proxy.Tests.Acme;

/// <summary>Three proxy processes renew a certificate for several minutes, while they and the members of the store are killed.</summary>
[Trait("Tier", "System")]
public sealed class RenewalTrialTests : IAsyncDisposable
{
    private const string Host = "shop.test";
    private const int Renewals = 10;

    /// <summary>The ordering proxy is killed after the authority has accepted one of these requests, before the response.</summary>
    private static readonly string[] Steps = ["/my-order/", "/authZ/", "/chalZ/", Pebble.Finalization, "/certZ/"];

    private readonly string _keyFile = Path.GetTempFileName();
    private readonly int[] _tlsPorts = [ReservedPorts.Next(), ReservedPorts.Next(), ReservedPorts.Next()];
    private readonly List<ProxyProgram> _proxies = [];
    private readonly HttpClient _http = new();
    private readonly ConcurrentDictionary<string, DateTime> _serials = new();
    private readonly ConcurrentDictionary<int, string> _held = new();
    private readonly ConcurrentQueue<string> _failures = new();

    /// <summary>For each proxy, a counter of three phases: it runs, it is being killed, it starts.</summary>
    private readonly int[] _phases = new int[3];
    private int _requests;
    private int _challenges;
    private int _kills;
    private volatile bool _isOver;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        _isOver = true;
        foreach (var proxy in _proxies)
        {
            await proxy.DisposeAsync();
        }

        _http.Dispose();
        File.Delete(_keyFile);
    }

    [Fact(Explicit = true)]
    public async Task Ten_renewals_under_load_need_ten_orders_and_no_handshake_fails_while_proxies_and_members_are_killed()
    {
        await using var balancer = await Backend.StartAsync("balancer", ForwardChallenge);
        await using var pebble = new Pebble { HttpPort = balancer.Port, Lifetime = TimeSpan.FromMinutes(2), ReusesAuthorizations = false };
        await pebble.InitializeAsync();
        pebble.OffersRenewalInfo = true;
        pebble.Intercept = context => SuggestRenewal(context, pebble);
        pebble.Accepted = context => HoldUntilKilled(context, pebble);
        await using var cluster = new ServerCluster(ServerCommand.Coordinator, 3);
        await cluster.StartAll(Token);
        await using var backend = await Backend.StartAsync("shop");
        await StartProxies(cluster, pebble, backend);
        Task[] load = [.. Enumerable.Range(0, 6).Select(client => SendRequests(client % 3, pebble))];

        for (var renewal = 1; renewal <= Renewals; renewal++)
        {
            var member = renewal % 3;
            await Eventually.Holds(() => _held.ContainsKey(renewal), Describe);
            var ordering = await Eventually.Returns(() => Task.FromResult(_proxies.FindIndex(IsOrdering)), index => index >= 0);
            Interlocked.Increment(ref _phases[ordering]);
            await Task.WhenAll(_proxies[ordering].Kill(), cluster.Kill(member, Token));
            var killedAt = DateTime.UtcNow;
            Volatile.Write(ref _kills, renewal);
            Interlocked.Increment(ref _phases[ordering]);
            await _proxies[ordering].Start();
            Interlocked.Increment(ref _phases[ordering]);
            await Eventually.Holds(() => _serials.Count > renewal, Describe);
            await cluster.Restart(member, Token);
            Write($"renewal {renewal}: killed proxy {ordering} at {_held[renewal]} and member {member}; "
                + $"the new certificate was served {(_serials.Values.Order().ElementAt(renewal) - killedAt).TotalSeconds:f1} s later");
        }

        _isOver = true;
        await Task.WhenAll(load);
        var (orders, issued) = (pebble.PayloadsOf(Pebble.NewOrder).Length, pebble.PayloadsOf(Pebble.Finalization).Length);
        Write($"{_requests} handshakes with a request, {_failures.Count} failed; {orders} orders, {_serials.Count} certificates");
        Assert.True(_failures.IsEmpty, $"{string.Join('\n', _failures.Take(20))}\n{Describe()}");
        Assert.Equal((Renewals + 1, Renewals + 1, Renewals + 1), (orders, issued, _serials.Count));
    }

    private static void Write(string line) => TestContext.Current.TestOutputHelper!.WriteLine(line);

    private static bool IsOrdering(ProxyProgram proxy) =>
        proxy.Output.Split('\n').LastOrDefault(line => line.Contains($"a certificate for {Host}", StringComparison.Ordinal))
            ?.Contains($"{Host} at https:", StringComparison.Ordinal) ?? false;

    /// <summary>Asks for each renewal after 15 seconds, so that the trial does not wait for two thirds of every lifetime.</summary>
    private static async Task<bool> SuggestRenewal(HttpContext context, Pebble pebble)
    {
        if (!context.Request.Path.StartsWithSegments("/ari", StringComparison.Ordinal))
        {
            return false;
        }

        var start = DateTimeOffset.UtcNow.AddSeconds(pebble.PayloadsOf(Pebble.NewOrder).Length <= Renewals ? 15 : 3600);
        await context.Response.WriteAsJsonAsync(new { suggestedWindow = new { start, end = start.AddSeconds(1) } });
        return true;
    }

    /// <summary>Withholds the response at a renewal's step. An order can lack a challenge, so the download is a step of all.</summary>
    private Task HoldUntilKilled(HttpContext context, Pebble pebble)
    {
        var renewal = pebble.PayloadsOf(Pebble.NewOrder).Length - 1;
        var step = new[] { Steps[Math.Max(renewal, 0) % Steps.Length], Steps[^1] }
            .FirstOrDefault(prefix => context.Request.Path.Value!.StartsWith(prefix, StringComparison.Ordinal));
        if (step is null || renewal <= Volatile.Read(ref _kills))
        {
            return Task.CompletedTask;
        }

        _held[renewal] = step;
        return Backend.NeverRespond(context);
    }

    private string Describe() => string.Join("\n\n", _proxies.Select(proxy => proxy.Output));

    private async Task StartProxies(ServerCluster cluster, Pebble pebble, Backend backend)
    {
        await File.WriteAllTextAsync(_keyFile, AcmeSite.NewKey(), Token);
        _proxies.AddRange(_tlsPorts.Select(port => new ProxyProgram(
            cluster.Urls, $"--listen=https://127.0.0.1:{port}", $"--secret-key-file={_keyFile}", $"--acme-ca={pebble.AuthorityFile}")));
        await using var client = new CoordinationClient(cluster.Urls);
        await client.KeyValues.PutAsync(
            "services/shop/1", $$$"""{"address":"127.0.0.1","port":{{{backend.Port}}},"metadata":{"proxy.host":"{{{Host}}}"}}""",
            cancellationToken: Token);
        await Task.WhenAll(_proxies.Select(proxy => proxy.Start()));
        await new ConfigurationDocument(client.Root, "config/proxy").PublishAsync(
            $$"""{ "certificates": { "authority": "{{pebble.DirectoryUrl}}", "hosts": ["{{Host}}"], "acceptTerms": true } }""", Token);
        foreach (var port in _tlsPorts)
        {
            await Eventually.Succeeds(
                async () => _serials.TryAdd(await AcmeSite.Handshake(port, Host, pebble.Root), DateTime.UtcNow),
                new WaitOptions { IsTransient = AcmeSite.IsRefusal }, Describe);
        }
    }

    /// <summary>Sends the authority's requests to the proxies in rotation, and skips one that is down, as a load balancer does.</summary>
    private async Task ForwardChallenge(HttpContext context)
    {
        var first = Interlocked.Increment(ref _challenges);
        foreach (var proxy in Enumerable.Range(first, 3).Select(number => _proxies[number % 3]))
        {
            try
            {
                using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(proxy.Url, context.Request.Path.Value));
                request.Headers.Host = context.Request.Host.Value;
                using var response = await _http.SendAsync(request);
                context.Response.StatusCode = (int)response.StatusCode;
                await response.Content.CopyToAsync(context.Response.Body);
                return;
            }
            catch (HttpRequestException)
            {
                // The next proxy gets the request.
            }
        }
    }

    /// <summary>Sends requests, each with a full handshake. A restarted proxy must succeed from its first connection.</summary>
    private Task SendRequests(int proxy, Pebble pebble) => Eventually.Holds(
        async () =>
        {
            var phase = Volatile.Read(ref _phases[proxy]);
            try
            {
                _serials.TryAdd(await AcmeSite.Handshake(_tlsPorts[proxy], Host, pebble.Root, sendsRequest: true), DateTime.UtcNow);
                Interlocked.Increment(ref _requests);
            }
            catch (Exception failure)
            {
                var wasKilled = phase % 3 == 1 || (phase % 3 == 0 && Volatile.Read(ref _phases[proxy]) != phase);
                var wasDown = phase % 3 == 2 && failure is SocketException;
                if (!wasKilled && !wasDown && !_isOver)
                {
                    _failures.Enqueue($"{DateTime.UtcNow:T} proxy {proxy}: {failure.Message}");
                }
            }

            return _isOver;
        },
        options: new WaitOptions { Limit = TimeSpan.FromMinutes(20), Pause = TimeSpan.FromMilliseconds(100) });
}
