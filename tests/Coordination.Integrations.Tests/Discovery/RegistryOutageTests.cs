using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Integrations.Tests.Discovery;

/// <summary>Sends requests and resolves names while the registry is away, or refuses to answer.</summary>
[Trait("Tier", "System")]
public sealed class RegistryOutageTests
{
    private const string Payments = "Unspecified/payments.example.org:443";

    /// <summary>The requests of this test have no generated converters, which the packages must have.</summary>
    private static readonly JsonSerializerOptions Json =
        new(JsonSerializerDefaults.Web) { TypeInfoResolver = new DefaultJsonTypeInfoResolver() };

    /// <summary>Far below the timeouts of HTTP clients, and enough for a busy machine.</summary>
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(20);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Hosts_that_are_no_services_pass_and_unknown_services_fail_with_the_address_of_the_registry()
    {
        await using var store = await Store.Start();
        await using var other = await Store.Start();
        await store.Stop();
        await using var application = new Application(store.Client);
        using var http = application.CreateHttpClient();

        Assert.Contains("true", await http.GetStringAsync(new Uri(other.Url, "/health"), Token).WaitAsync(Soon, Token));
        var local = new UriBuilder(other.Url) { Host = "localhost", Path = "/health" }.Uri;
        Assert.Contains("true", await http.GetStringAsync(local, Token).WaitAsync(Soon, Token));
        Assert.Equal([Payments], await application.Resolve("https://payments.example.org").WaitAsync(Soon, Token));

        var unknown = await Assert.ThrowsAsync<HttpRequestException>(
            () => http.GetAsync(new Uri("http://orders/"), Token).WaitAsync(Soon, Token));
        Assert.Equal(HttpRequestError.NameResolutionError, unknown.HttpRequestError);
        Assert.Contains("'services/'", unknown.Message, StringComparison.Ordinal);
        Assert.Contains(store.Url.ToString(), unknown.Message, StringComparison.Ordinal);
        Assert.Contains("'orders'", unknown.Message, StringComparison.Ordinal);

        // After a long outage, the application's client fails calls immediately until one of them gets a response.
        await store.Restart();
        await using var service = new CoordinationClient(store.Endpoint);
        await Register(service, "orders", 5001);
        await Eventually.Holds(
            async () => await application.Resolve("http://orders") is ["127.0.0.1:5001"],
            options: WaitOptions.Despite<HttpRequestException>());
    }

    [Fact]
    public async Task Known_instances_and_hosts_stay_in_use_for_new_clients_too()
    {
        await using var store = await Store.Start();
        await Register(store.Client, "orders", 5001);
        await using var application = new Application(store.Client);
        Assert.Equal(["127.0.0.1:5001"], await application.Resolve("http://orders"));
        Assert.Equal(["Unspecified/database:80"], await application.Resolve("http://database"));

        await store.Stop();

        // Another scheme or port has a provider of its own, like each new HTTP client.
        Assert.Equal(["127.0.0.1:5001"], await application.Resolve("https://orders").WaitAsync(Soon, Token));
        Assert.Equal(["Unspecified/database:5432"], await application.Resolve("http://database:5432").WaitAsync(Soon, Token));
    }

    [Fact]
    public async Task A_request_to_a_service_without_instances_names_the_service_and_the_registry()
    {
        await using var store = await Store.Start();
        await using var application = new Application(store.Client, static services => services.ConfigureHttpClientDefaults(
            static http => http.ConfigurePrimaryHttpMessageHandler(static () => new EmptyDns()).AddServiceDiscovery()));
        using var http = application.CreateHttpClient();

        var failure = await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync(new Uri("http://orders/"), Token));

        Assert.Equal(HttpRequestError.NameResolutionError, failure.HttpRequestError);
        Assert.Equal(
            $"The registry 'services/' at {store.Url} has no usable instance of 'orders', and DNS does not know the name. "
                + "Name or service not known (orders:80)",
            failure.Message);
    }

    [Fact]
    public async Task Missing_permission_is_reported_until_it_is_granted()
    {
        await using var store = await Store.Start();
        await Register(store.Client, "orders", 5001);
        using var root = new HttpClient { BaseAddress = store.Url };
        foreach (var user in new[] { "root", "shop" })
        {
            await Post(root, "user/add", new { name = user, password = "secret" });
            await Post(root, "role/add", new { name = user });
            await Post(root, "user/grant", new { user, role = user });
        }

        await Post(root, "enable", new { });
        var token = await Post(root, "authenticate", new { name = "root", password = "secret" });
        root.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", token!["token"]!.ToString());
        await using var client = new CoordinationClient(new CoordinationClientOptions
        {
            Endpoints = { store.Url },
            UserName = "shop",
            Password = "secret",
        });
        await using var application = new Application(client);

        var refused = await Assert.ThrowsAsync<HttpRequestException>(() => application.Resolve("http://orders").WaitAsync(Soon, Token));
        Assert.EndsWith(
            "permission denied: the user 'shop' may not read the keys that begin with 'services/orders/'"
            + "; an application needs the grant 'discover orders'",
            refused.Message, StringComparison.Ordinal);
        Assert.Equal([Payments], await application.Resolve("https://payments.example.org").WaitAsync(Soon, Token));

        // The keys of the registry, services/ up to services0, in base64.
        var read = new { permType = "READ", key = "c2VydmljZXMv", range_end = "c2VydmljZXMw" };
        await Post(root, "role/grant", new { name = "shop", perm = read });
        await Eventually.Holds(
            async () => await application.Resolve("http://orders") is ["127.0.0.1:5001"],
            options: WaitOptions.Despite<HttpRequestException>());
    }

    private static async Task<Dictionary<string, object>?> Post(HttpClient root, string call, object request)
    {
        using var response = await root.PostAsJsonAsync(new Uri($"/v3/auth/{call}", UriKind.Relative), request, Json, Token);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync(Token));
        return await response.Content.ReadFromJsonAsync<Dictionary<string, object>>(Json, Token);
    }

    private static Task<long> Register(CoordinationClient client, string service, int port) =>
        new ServiceRegistry(client.Root).RegisterForLeaseAsync(
            new ServiceInstance { Service = service, Id = "1", Address = "127.0.0.1", Port = port }, LeaseId.None, Token);

    /// <summary>Sends no request, and fails like a name that DNS does not know.</summary>
    private sealed class EmptyDns : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            throw new HttpRequestException(
                HttpRequestError.NameResolutionError, $"Name or service not known ({request.RequestUri!.Host}:{request.RequestUri.Port})");
    }
}
