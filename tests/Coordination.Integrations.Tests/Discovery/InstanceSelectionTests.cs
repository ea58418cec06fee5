using Coordination.Processes;

namespace Coordination.Integrations.Tests.Discovery;

/// <summary>Which instances get the requests, and how they are called. The coordinator itself is an instance that answers.</summary>
[Trait("Tier", "System")]
public sealed class InstanceSelectionTests : IAsyncLifetime
{
    private Store _store = null!;
    private Application _application = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _store = await Store.Start();
        _application = new Application(_store.Client);
    }

    [Fact]
    public async Task Https_is_preferred_and_http_is_used_for_instances_without_it()
    {
        await Register("a", _store.Url.Port);
        using var http = _application.CreateHttpClient();
        Assert.Contains("true", await http.GetStringAsync(new Uri("https+http://orders/health"), Token));
        Assert.Equal([_store.Url.ToString()], await _application.Resolve("https+http://orders"));

        await Register("b", 8443, scheme: "https");
        await AwaitAddresses("https+http://orders", "https://127.0.0.1:8443/");
        Assert.Equal([_store.Url.ToString()], await _application.Resolve("http+https://orders"));
    }

    [Fact]
    public async Task An_instance_with_both_schemes_is_called_at_the_port_for_the_scheme_of_the_url()
    {
        await _store.Client.KeyValues.PutAsync("services/api/a", """{"address":"127.0.0.1","port":1,"ports":{"https":2}}""", null, Token);

        Assert.Equal(["127.0.0.1:1"], await _application.Resolve("http://api"));
        Assert.Equal(["127.0.0.1:2"], await _application.Resolve("https://api"));
    }

    [Fact]
    public async Task A_service_is_found_in_any_case_of_its_letters()
    {
        foreach (var (name, port) in (IEnumerable<(string, int)>)[("Orders", 1), ("Orders.Api", 2), ("Orders-old", 3), ("oRGANS", 4)])
        {
            await _store.Client.KeyValues.PutAsync($"services/{name}/a", $$"""{"address":"127.0.0.1","port":{{port}}}""", null, Token);
        }

        Assert.Equal(["127.0.0.1:1"], await _application.Resolve("http://Orders"));
        await Eventually.Holds(async () => await _application.Resolve("http://Orders.Api") is ["127.0.0.1:2"]);

        Assert.Equal(["Unspecified/late:80"], await _application.Resolve("http://Late"));
        await _store.Client.KeyValues.PutAsync("services/Late/a", """{"address":"127.0.0.1","port":5}""", null, Token);
        await Eventually.Holds(async () => await _application.Resolve("http://Late") is ["127.0.0.1:5"]);
    }

    [Fact]
    public async Task Instances_get_requests_by_their_weight()
    {
        await Register("a", 5001, weight: 0);
        Assert.Equal(["127.0.0.1:5001"], await _application.Resolve("http://orders"));

        await Register("b", 5002, weight: 7);
        await AwaitAddresses("http://orders", "127.0.0.1:5002");

        await Register("c", 5003, weight: 21);
        await AwaitAddresses("http://orders", "127.0.0.1:5002", "127.0.0.1:5003");
        var turns = await _application.Resolve("http://orders");
        Assert.Equal(3, turns.Count(static turn => turn == "127.0.0.1:5003") / turns.Count(static turn => turn == "127.0.0.1:5002"));
        Assert.InRange(turns.Take(turns.Count / 2).Count(static turn => turn == "127.0.0.1:5002"), turns.Count / 9, turns.Count / 7);
    }

    [Fact]
    public async Task Instances_with_an_invalid_address_or_port_are_left_out()
    {
        await Register("a", 5001);
        await Register("b", 70_000);
        await _store.Client.KeyValues.PutAsync("services/orders/c", """{"address":"host/path","port":80}""", cancellationToken: Token);

        Assert.Equal(["127.0.0.1:5001"], await _application.Resolve("http://orders"));
    }

    [Fact]
    public async Task Killed_instance_costs_no_request_although_it_is_still_registered()
    {
        var closed = LoopbackPorts.Find();
        await Register("a", closed.Client);
        await Register("b", _store.Url.Port);
        await Register("c", closed.Peer);
        using var http = _application.CreateHttpClient();

        for (var request = 0; request < 10; request++)
        {
            using var content = new StringContent("""{"key":"YQ=="}""");
            using var response = await http.PostAsync(new Uri("http://orders/v3/kv/range"), content, Token);
            Assert.True(response.IsSuccessStatusCode);
        }

        while (await _application.Resolve("http://orders") is not [var only] || only != _store.Url.Authority)
        {
            using var response = await http.GetAsync(new Uri("http://orders/health"), Token);
        }

        // A new registration gets requests at once.
        await Register("a", closed.Client, weight: 99);
        await AwaitAddresses("http://orders", _store.Url.Authority, $"127.0.0.1:{closed.Client}");
    }

    [Fact]
    public async Task Only_instance_stays_in_use_and_its_failure_reaches_the_caller()
    {
        await Register("a", ReservedPorts.Next());
        using var http = _application.CreateHttpClient();

        for (var request = 0; request < 2; request++)
        {
            var failure = await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync(new Uri("http://orders/"), Token));
            Assert.Equal(HttpRequestError.ConnectionError, failure.HttpRequestError);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _application.DisposeAsync();
        await _store.DisposeAsync();
    }

    private Task<long> Register(string id, int port, int weight = 100, string? scheme = null) =>
        new ServiceRegistry(_store.Client.Root).RegisterForLeaseAsync(
            new ServiceInstance
            {
                Service = "orders",
                Id = id,
                Address = "127.0.0.1",
                Port = port,
                Weight = weight,
                Metadata = scheme is null
                    ? new Dictionary<string, string>()
                    : new Dictionary<string, string> { ["proxy.scheme"] = scheme },
            },
            LeaseId.None,
            Token);

    /// <summary>Waits until a URL stands for these addresses.</summary>
    private async Task AwaitAddresses(string url, params IEnumerable<string> addresses) =>
        await Eventually.Returns(() => _application.Resolve(url), found => addresses.Order().SequenceEqual(found.Distinct().Order()));
}
