namespace Coordination.Proxy;

/// <summary>Validates <see cref="CoordinationProxyOptions"/>.</summary>
internal static class ProxyOptionsRules
{
    private static readonly TimeSpan TimeMax = TimeSpan.FromDays(1);
    private static readonly TimeSpan PingIntervalMin = TimeSpan.FromSeconds(1);

    public static IReadOnlyList<string> FindErrors(CoordinationProxyOptions options)
    {
        List<string> errors = [];
        if (options.Coordinators.Count == 0)
        {
            errors.Add($"{nameof(options.Coordinators)} is empty: name at least one server.");
        }
        else
        {
            // The client calls them Endpoints, and these options Coordinators.
            errors.AddRange(StoreClient.OptionsOf(options, CreateEmptyTls(options.CoordinatorTls), loggers: null, meters: null).FindErrors()
                .Select(error => error.Replace(
                    nameof(CoordinationClientOptions.Endpoints), nameof(options.Coordinators), StringComparison.Ordinal)));
        }

        if (options.RegistryPrefix.Length == 0)
        {
            errors.Add($"{nameof(options.RegistryPrefix)} is empty: every key of the store would be an instance.");
        }

        Check(nameof(options.StaleKeep), options.StaleKeep, "be from zero to a day", max: SiteSet.StaleKeepMax);
        Check(nameof(options.SiteReturnTime), options.SiteReturnTime);
        errors.AddRange(FindRegistryErrors(options));
        Check(nameof(options.ForgottenKeep), options.ForgottenKeep);
        Check(nameof(options.RouteKeep), options.RouteKeep, min: Timeout.InfiniteTimeSpan);
        if (options.StateFile is { Length: > 0 } file && Path.GetDirectoryName(Path.GetFullPath(file)) is { } folder
            && !Directory.Exists(folder))
        {
            errors.Add($"{nameof(options.StateFile)} is '{file}', whose folder does not exist.");
        }

        Check(nameof(options.StartupWait), options.StartupWait);
        Check(nameof(options.ConnectTimeout), options.ConnectTimeout, "be above zero and at most a day", TimeSpan.FromTicks(1), TimeMax);
        Check(nameof(options.UpstreamSilenceTimeout), options.UpstreamSilenceTimeout, "be from zero to a day", max: TimeMax);
        if (options.UpstreamPingInterval is { Ticks: not 0 } ping)
        {
            Check(nameof(options.UpstreamPingInterval), ping, "be zero, or from a second to a day", PingIntervalMin, TimeMax);
        }

        errors.AddRange(options.CoordinatorTls?.FindErrors(nameof(options.CoordinatorTls)) ?? []);
        errors.AddRange(options.UpstreamTls?.FindErrors(nameof(options.UpstreamTls)) ?? []);
        Check(nameof(options.TcpIdleTimeout), options.TcpIdleTimeout);
        errors.AddRange(options.Dns.FindProblems().Select(error => $"{nameof(options.Dns)}.{error.Option} {error.Problem}."));
        errors.AddRange(options.TcpRoutes.Where(route => route.Service.Length == 0)
            .Select(route => $"{nameof(options.TcpRoutes)} has {route.Listen} without a service."));
        errors.AddRange(options.TcpRoutes.Where(route => route.Service.Length > 0 && TcpSelection.Find(route.Service) is null)
            .Select(route => $"{nameof(options.TcpRoutes)} has '{route.Service}'. {TcpSelection.Rule}"));
        errors.AddRange(options.TcpRoutes.Select(route => route.Listen).Concat(options.StoreListen)
            .Where(endPoint => endPoint.Port != 0)
            .CountBy(endPoint => endPoint)
            .Where(pair => pair.Value > 1)
            .Select(pair => $"{nameof(options.TcpRoutes)} and {nameof(options.StoreListen)} have {pair.Key} more than once."));
        return errors;

        void Check(string name, TimeSpan value, string rule = "not be negative", TimeSpan min = default, TimeSpan? max = null)
        {
            if (value < min || value > max)
            {
                errors.Add($"{name} is {value}: it must {rule}.");
            }
        }
    }

    private static IEnumerable<string> FindRegistryErrors(CoordinationProxyOptions options)
    {
        HashSet<string> names = new(StringComparer.Ordinal);
        var hasDatacenter = options.ConsulListen.Count > 0 || options.Dns.Listen.Count > 0;
        foreach (var registry in options.Registries)
        {
            if (!RegistryNames.IsName(registry.Name))
            {
                yield return $"'{registry.Name}' is not a valid registry name: use letters, digits, '-' and '_'.";
            }
            else if (!names.Add(registry.Name))
            {
                yield return $"Two registries have the name '{registry.Name}'.";
            }

            if (registry.IsSite && hasDatacenter && registry.Name.Equals(options.ConsulDatacenter, StringComparison.OrdinalIgnoreCase))
            {
                yield return $"The site '{registry.Name}' has the name of this datacenter: set --consul-datacenter to this site's name.";
            }

            foreach (var error in registry.Tls?.FindErrors($"The registry '{registry.Name}'") ?? [])
            {
                yield return error;
            }

            if (registry.RegistryPrefix is { Length: 0 })
            {
                yield return $"The prefix of the registry '{registry.Name}' is empty: every key of the store would be an instance.";
            }

            if (registry.Coordinators.Count > 0 || options.Coordinators.Count > 0)
            {
                var tls = CreateEmptyTls(registry.Tls ?? options.CoordinatorTls);
                foreach (var error in RegistrySet.OptionsOf(options, registry, tls, loggers: null, meters: null).FindErrors())
                {
                    yield return $"The registry '{registry.Name}': {error}";
                }
            }
        }
    }

    /// <summary>Returns placeholder options that show whether a CA is set. The files are validated separately.</summary>
    private static System.Net.Security.SslClientAuthenticationOptions? CreateEmptyTls(TlsFiles? files) =>
        files is null ? null : ClientHandshake.CreateOptions(files.AuthorityFile is null ? null : [], own: null);
}
