using System.Net.Sockets;
using Coordination.Processes;
using Coordination.ServiceDiscovery;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Coordination.Integrations.Tests.Discovery;

/// <summary>The application is in the zone a. The site west is a namespace of the same store.</summary>
[Trait("Tier", "System")]
public sealed class ZoneAndSiteTests : IAsyncLifetime
{
    private const string Critical = ""","status":"critical" """;

    private Store _store = null!;
    private Application _application = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _store = await Store.Start();
        _application = new Application(_store.Client, services => services
            .ConfigureHttpClientDefaults(static http => http.AddServiceDiscovery())
            .Configure<CoordinationServiceDiscoveryOptions>(options =>
            {
                (options.Zone, options.SiteReturnTime) = ("a", TimeSpan.FromSeconds(2));
                options.Sites.Add(new DiscoverySite { Name = "west", Client = { Endpoints = { _store.Url }, Namespace = "west/" } });
            }));
    }

    [Fact]
    public async Task The_own_zone_comes_first_then_other_zones_then_other_sites()
    {
        await Put("services/orders/near", 1, ""","zone":"a" """);
        await Put("services/orders/far", 2, ""","zone":"b","weight":1000,"ports":{"grpc":22}""");
        await Put("west/services/Orders/remote", 3, ""","zone":"a" """);
        await AwaitPort("orders", 1);
        await AwaitPort("_grpc.orders", 22);

        await Put("services/orders/near", 1, $$""","zone":"a"{{Critical}}""");
        await AwaitPort("orders", 2);
        await Put("services/orders/far", 2, Critical);
        await AwaitPort("orders", 3);

        await _store.Client.KeyValues.DeleteAsync("services/orders/far", cancellationToken: Token);
        await Put("services/orders/near", 1, ""","zone":"a" """);
        await AwaitPort("orders", 1);
        await _store.Client.KeyValues.PutAsync("services/.drained", "", cancellationToken: Token);
        await AwaitPort("orders", 3);
    }

    [Fact]
    public async Task A_request_reaches_the_other_site_if_no_local_instance_accepts_it_but_roles_stay_local()
    {
        await Put("services/orders/a", ReservedPorts.Next(), ""","election":"e" """);
        await Put("west/services/orders/a", _store.Url.Port, ""","election":"e","leaderToken":7""");
        using var http = _application.CreateHttpClient();

        await Eventually.Succeeds(
            () => http.GetStringAsync(new Uri("http://orders/health"), Token), WaitOptions.Despite<HttpRequestException>());

        Assert.Equal([_store.Url.Authority], await _application.Resolve("http://orders"));
        Assert.DoesNotContain(_store.Url.Authority, await _application.Resolve("http://leader.orders"));
        Assert.DoesNotContain(_store.Url.Authority, await _application.Resolve("http://follower.orders"));
    }

    [Fact]
    public async Task The_zone_of_the_client_is_the_default()
    {
        await Put("services/orders/near", 1, ""","zone":"a" """);
        await Put("services/orders/far", 2, ""","zone":"b" """);
        await using var client = new CoordinationClient(new CoordinationClientOptions { Endpoints = { _store.Url }, Zone = " b " });
        await using var application = new Application(client);

        Assert.EndsWith(":2", Assert.Single(await application.Resolve("http://orders")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_connection_that_times_out_is_repeated_with_another_instance()
    {
        await Put("services/orders/silent", 1, ""","zone":"a" """);
        await Put("services/orders/other", _store.Url.Port, "");
        await using var application = new Application(_store.Client, static services => services
            .Configure<CoordinationServiceDiscoveryOptions>(static options => options.Zone = "a")
            .ConfigureHttpClientDefaults(static http => http.AddServiceDiscovery().ConfigurePrimaryHttpMessageHandler(CreateHandler)));
        using var http = application.CreateHttpClient();

        Assert.Contains("true", await http.GetStringAsync(new Uri("http://orders/health"), Token), StringComparison.Ordinal);

        static SocketsHttpHandler CreateHandler() => new()
        {
            ConnectTimeout = TimeSpan.FromSeconds(2),
            ConnectCallback = static async (context, token) =>
            {
                await (context.DnsEndPoint.Port == 1 ? new TaskCompletionSource().Task.WaitAsync(token) : Task.CompletedTask);
                var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(context.DnsEndPoint, token);
                return new NetworkStream(socket, ownsSocket: true);
            },
        };
    }

    [Fact]
    public async Task A_site_without_endpoints_is_reported()
    {
        await using var application = new Application(_store.Client, static services => services
            .Configure<CoordinationServiceDiscoveryOptions>(static options => options.Sites.Add(new DiscoverySite { Name = "north" })));

        var failure = await Assert.ThrowsAsync<OptionsValidationException>(() => application.Resolve("http://orders"));

        Assert.StartsWith("The site 'north': ", failure.Message, StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        await _application.DisposeAsync();
        await _store.DisposeAsync();
    }

    private Task<PutResult> Put(string key, int port, string fields) =>
        _store.Client.KeyValues.PutAsync(key, $$"""{"address":"127.0.0.1","port":{{port}}{{fields}}}""", cancellationToken: Token);

    private Task<IReadOnlyList<string?>> AwaitPort(string host, int port) =>
        Eventually.Returns(() => _application.Resolve($"http://{host}"), found => found.SequenceEqual([$"127.0.0.1:{port}"]));
}
