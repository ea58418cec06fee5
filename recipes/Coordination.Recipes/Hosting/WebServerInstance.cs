using System.Net;
using System.Net.NetworkInformation;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Coordination.Recipes;

/// <summary>Fills in the address and port of an instance from the web server of its host.</summary>
internal sealed partial class WebServerInstance(IServiceProvider services, string registration)
{
    /// <summary>The metadata by which the proxy knows that an instance needs TLS; see docs/reference/proxy.md.</summary>
    private const string SchemeKey = "proxy.scheme";

    private readonly ILogger _logger = services.GetRequiredService<ILogger<RegistrationService>>();
    private bool _hasWarned;

    /// <summary>
    /// Returns the instance with the values that the settings left out. Call it when the web server has started. Returns null if the server
    /// does not listen, such as that of ASP.NET Core's <c>WebApplicationFactory</c> in tests: nothing can call the instance.
    /// </summary>
    /// <exception cref="OptionsValidationException">The server listens on no address of the network.</exception>
    /// <exception cref="UnavailableException">The server listens on all addresses, and no coordinator shows which one to use.</exception>
    public async Task<ServiceInstance?> CompleteAsync(ServiceInstance instance, CancellationToken cancellationToken)
    {
        var urls = WebServer.GetUrls(services);
        ListenAddress[] addresses = [.. urls.Select(ListenAddress.Find).OfType<ListenAddress>()];
        if (!string.IsNullOrWhiteSpace(instance.Address))
        {
            if (HostAddress.Find(instance.Address) is null or "0.0.0.0" or "::")
            {
                LogUnusable(_logger, registration, instance.Address);
            }

            // Another port than the web server's belongs to something else, such as a load balancer.
            var isOwnPort = addresses.Any(address => address.Port == instance.Port && address.Serves(instance.Address));
            return instance.Port > 0 && !(isOwnPort && IsThisMachine(instance.Address)) ? instance : CompletePort(instance, addresses);
        }

        if (urls.Count == 0)
        {
            return null;
        }

        var chosen = Choose(addresses, instance)
            ?? throw new OptionsValidationException(registration, typeof(ServiceRegistrationSettings), [NoAddress(urls)]);
        var host = await GetHostAsync(chosen, cancellationToken).ConfigureAwait(false);
        return WithPorts(instance with { Address = host }, chosen, addresses);
    }

    /// <summary>Adds the port and scheme of the chosen address. A port with the other scheme gets that scheme as its name.</summary>
    private static ServiceInstance WithPorts(ServiceInstance instance, ListenAddress chosen, ListenAddress[] addresses)
    {
        var metadata = new Dictionary<string, string>(instance.Metadata);
        if (chosen.Scheme != Uri.UriSchemeHttp)
        {
            metadata.TryAdd(SchemeKey, chosen.Scheme);
        }

        // If the settings have another port, the ports are mapped, as in a container, and callers cannot use those of the web server.
        var port = instance.Port > 0 ? instance.Port : chosen.Port;
        var ports = new Dictionary<string, int>(instance.Ports, StringComparer.OrdinalIgnoreCase);
        if (port == chosen.Port
            && Array.Find(addresses, other => other.Scheme != chosen.Scheme && other.Serves(instance.Address)) is { } second)
        {
            ports.TryAdd(second.Scheme, second.Port);
        }

        return instance with { Port = port, Ports = ports, Metadata = metadata };
    }

    /// <summary>
    /// Returns the address for callers: the one with the port of the settings, if any, then one that other machines can reach, then
    /// one that is no named port, then <c>http</c>, unless the metadata say otherwise.
    /// </summary>
    private static ListenAddress? Choose(IEnumerable<ListenAddress> addresses, ServiceInstance instance)
    {
        var scheme = instance.Metadata.GetValueOrDefault(SchemeKey, Uri.UriSchemeHttp);
        return addresses
            .OrderBy(address => address.Port != instance.Port)
            .ThenBy(address => address.IsLoopback)
            .ThenBy(address => instance.Ports.Any(port => port.Value == address.Port))
            .ThenBy(address => address.Scheme != scheme)
            .FirstOrDefault();
    }

    private static bool IsThisMachine(string host) => ListenAddress.IsLoopbackHost(host) || (IPAddress.TryParse(host, out var ip)
        ? NetworkInterface.GetAllNetworkInterfaces().SelectMany(static card => card.GetIPProperties().UnicastAddresses)
            .Any(own => own.Address.Equals(ip))
        : host.Equals(Dns.GetHostName(), StringComparison.OrdinalIgnoreCase));

    /// <summary>Adds the web server's port if it serves the address. Another address can be a load balancer with default ports.</summary>
    private ServiceInstance CompletePort(ServiceInstance instance, ListenAddress[] addresses)
    {
        if (Choose(addresses.Where(address => address.Serves(instance.Address)), instance) is { } chosen && IsThisMachine(instance.Address))
        {
            return WithPorts(instance, chosen, addresses);
        }

        if (instance.Ports.Count == 0 && !_hasWarned)
        {
            _hasWarned = true;
            LogNoPort(_logger, registration, instance.Address);
        }

        return instance;
    }

    private async Task<string> GetHostAsync(ListenAddress address, CancellationToken cancellationToken)
    {
        if (!address.IsWildcard)
        {
            if (address.IsLoopback
                && services.GetService<CoordinationClient>()?.Endpoints.Any(static url => url is { IsLoopback: false, Port: > 0 }) == true)
            {
                LogLoopback(_logger, registration, address.Host);
            }

            return address.Host;
        }

        var client = services.GetRequiredService<CoordinationClient>();
        var own = await client.GetLocalAddressAsync(address.Family, cancellationToken).ConfigureAwait(false);
        if (IPAddress.IsLoopback(own))
        {
            own = await client.FindNetworkAddressAsync(address.Family, cancellationToken).ConfigureAwait(false) ?? own;
        }

        var host = own.ToString();
        if (IPAddress.IsLoopback(own))
        {
            LogLoopback(_logger, registration, host);
        }

        return host;
    }

    private string NoAddress(IReadOnlyCollection<string> urls) =>
        $"Service registration '{registration}': Address is missing, and the web server has no address in the network "
        + $"(it listens on {string.Join(", ", urls)}). Set the Address and the Port by which callers reach this instance.";

    [LoggerMessage(
        8600, LogLevel.Warning,
        "Service registration '{Registration}' has the address {Address}, which other machines and containers cannot reach. If they "
        + "call this instance, listen on a network address and set it as the Address.")]
    private static partial void LogLoopback(ILogger logger, string registration, string address);

    [LoggerMessage(
        8601, LogLevel.Warning,
        "Service registration '{Registration}' has the Address {Address} but no Port, so HTTP callers use port 80 or 443. Set the Port.")]
    private static partial void LogNoPort(ILogger logger, string registration, string address);

    [LoggerMessage(
        8602, LogLevel.Warning,
        "Service registration '{Registration}' has the Address {Address}, which callers cannot use. Set one host name or IP address, "
        + "without a scheme or port.")]
    private static partial void LogUnusable(ILogger logger, string registration, string address);
}
