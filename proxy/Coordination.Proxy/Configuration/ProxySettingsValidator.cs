using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>Validates settings that depend on each other. The single values were checked before.</summary>
internal sealed class ProxySettingsValidator : IValidateOptions<ProxySettings>
{
    /// <inheritdoc/>
    public ValidateOptionsResult Validate(string? name, ProxySettings options)
    {
        // Missing coordinators were reported already. With --join, the settings are validated again when the members are known.
        List<string> errors = options.Proxy.Coordinators.Count > 0 ? [.. options.Proxy.FindErrors().Select(FlagNames.Translate)] : [];
        var others = options.Proxy.TcpRoutes.Count + options.Proxy.StoreListen.Count + options.Proxy.Dns.Listen.Count
            + options.Proxy.ListsListen.Count + options.Proxy.ConsulListen.Count;
        if (options.Listen.Count + options.ListenHttp2.Count + others == 0)
        {
            errors.Add(
                "--listen, --listen-http2, --tcp, --store-listen, --dns-listen, --lists-listen and --consul-listen are all empty: the "
                    + "proxy needs at least one port.");
        }

        if (options.TakeoverSocket is not null && !OperatingSystem.IsLinux())
        {
            errors.Add("--takeover-socket works only on Linux: remove it.");
        }

        if (options is { ProxyProtocolPorts.Count: > 0, ProxyProtocolFrom.Count: 0 })
        {
            errors.Add("--proxy-protocol-ports needs --proxy-protocol-from: name the networks of the load balancers.");
        }

        var ports = options.Listen.Concat(options.ListenHttp2).Select(url => url.Port)
            .Concat(options.Proxy.TcpRoutes.Select(route => route.Listen.Port));
        errors.AddRange(options.ProxyProtocolPorts.Except(ports)
            .Select(port => $"--proxy-protocol-ports has {port}, which is not a port of --listen, --listen-http2 or --tcp."));
        errors.AddRange(JoinRules.FindErrors(options));
        errors.AddRange(ServerTlsRules.FindErrors(options));
        return errors.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(errors);
    }
}
