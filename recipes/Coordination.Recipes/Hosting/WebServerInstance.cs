using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Coordination.Recipes;

/// <summary>Fills in the address and port of an instance from the web server of its host.</summary>
internal sealed class WebServerInstance(IServiceProvider services, string registration)
{
    /// <summary>The metadata by which the proxy knows that an instance needs TLS; see docs/proxy.md.</summary>
    private const string SchemeKey = "proxy.scheme";

    /// <summary>
    /// Returns the instance with the values that the settings left out. Call it when the web server has started. Returns null if the server
    /// does not listen, such as that of ASP.NET Core's <c>WebApplicationFactory</c> in tests: nothing can call the instance.
    /// </summary>
    /// <exception cref="OptionsValidationException">The server listens on no address of the network.</exception>
    /// <exception cref="UnavailableException">The server listens on all addresses, and no coordinator shows which one to use.</exception>
    public async Task<ServiceInstance?> CompleteAsync(ServiceInstance instance, CancellationToken cancellationToken)
    {
        if (!string.IsNullOrWhiteSpace(instance.Address))
        {
            // The address can be that of a load balancer, which has other ports.
            return instance;
        }

        var urls = WebServer.GetUrls(services);
        if (urls.Count == 0)
        {
            return null;
        }

        var chosen = Choose(urls, instance)
            ?? throw new OptionsValidationException(registration, typeof(ServiceRegistrationSettings), [NoAddress(urls)]);

        var metadata = new Dictionary<string, string>(instance.Metadata);
        if (chosen.Scheme != Uri.UriSchemeHttp)
        {
            metadata.TryAdd(SchemeKey, chosen.Scheme);
        }

        return instance with
        {
            Address = await GetHostAsync(chosen, cancellationToken).ConfigureAwait(false),
            Port = instance.Port > 0 ? instance.Port : chosen.Port,
            Metadata = metadata,
        };
    }

    /// <summary>
    /// Returns the address for callers: the one with the port of the settings, if any, then one that other machines can reach, then
    /// one that is no named port, then <c>http</c>, unless the metadata say otherwise.
    /// </summary>
    private static ListenAddress? Choose(IEnumerable<string> urls, ServiceInstance instance)
    {
        var scheme = instance.Metadata.GetValueOrDefault(SchemeKey, Uri.UriSchemeHttp);
        return urls.Select(ListenAddress.Find).OfType<ListenAddress>()
            .OrderBy(address => address.Port != instance.Port)
            .ThenBy(address => address.IsLoopback)
            .ThenBy(address => instance.Ports.Any(port => port.Value == address.Port))
            .ThenBy(address => address.Scheme != scheme)
            .FirstOrDefault();
    }

    private async Task<string> GetHostAsync(ListenAddress address, CancellationToken cancellationToken) =>
        address.IsWildcard
            ? (await services.GetRequiredService<CoordinationClient>().GetLocalAddressAsync(address.Family, cancellationToken)
                .ConfigureAwait(false)).ToString()
            : address.Host;

    private string NoAddress(IReadOnlyCollection<string> urls) =>
        $"Service registration '{registration}': Address is missing, and the web server has no address in the network "
        + $"(it listens on {string.Join(", ", urls)}). Set the Address and the Port by which callers reach this instance.";
}
