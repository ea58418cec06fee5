using Coordination.ServiceDiscovery;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.ServiceDiscovery;

namespace Coordination.Integrations.Tests.Discovery;

/// <summary>
/// The services of an application that finds others in the registry, set up as <c>docs/guides/integrations.md</c> recommends.
/// </summary>
internal sealed class Application : IAsyncDisposable
{
    private readonly ServiceProvider _services;

    public Application(CoordinationClient client, Action<IServiceCollection>? configure = null)
    {
        var services = new ServiceCollection().AddSingleton<IConfiguration>(new ConfigurationBuilder().Build())
            .AddSingleton(client).AddLogging().AddCoordinationServiceDiscovery();
        if (configure is null)
        {
            services.ConfigureHttpClientDefaults(static http => http.AddServiceDiscovery());
        }

        configure?.Invoke(services);
        _services = services.BuildServiceProvider();
    }

    public IHttpMessageHandlerFactory Handlers => _services.GetRequiredService<IHttpMessageHandlerFactory>();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public HttpClient CreateHttpClient(string name = "") => _services.GetRequiredService<IHttpClientFactory>().CreateClient(name);

    /// <summary>Returns the addresses that a URL stands for.</summary>
    public async Task<IReadOnlyList<string?>> Resolve(string url)
    {
        var found = await _services.GetRequiredService<ServiceEndpointResolver>().GetEndpointsAsync(url, Token);
        return [.. found.Endpoints.Select(static endpoint => endpoint.EndPoint.ToString())];
    }

    public ValueTask DisposeAsync() => _services.DisposeAsync();
}
