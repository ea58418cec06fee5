using System.Collections.Concurrent;

namespace Coordination.Consul;

/// <summary>
/// Chooses the site whose instances <c>health/service/NAME?passing</c> returns. Clients keep a list until it changes, so an agent cannot
/// choose for each request. It draws one number for each service instead, and the agents of a site switch at different times.
/// Thread-safe.
/// </summary>
internal sealed class HealthFailover(CatalogCopy catalog, ConsulOptions options)
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);

    /// <summary>The choices for services that other sites have or had. They stay, so that the index of a query never falls.</summary>
    private readonly ConcurrentDictionary<string, Choice> _choices = new(StringComparer.OrdinalIgnoreCase);
    private readonly Lock _lock = new();

    /// <summary>Wakes the blocking queries whose site or remote instances have changed, until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var sites = options.GetSites();
            foreach (var service in sites.Services.Union(_choices.Keys, StringComparer.OrdinalIgnoreCase))
            {
                Update(service, sites);
            }

            await Task.Delay(Step, options.Time, cancellationToken);
        }
    }

    /// <summary>Runs the blocking query. If the other site has no passing instance that is selected, it returns the local ones.</summary>
    public Task<Reply> QueryAsync(
        ConsulRequest request, string service, Func<Registration, bool> selects, Func<IEnumerable<Registration>, string, Reply> create) =>
        catalog.QueryWeightedAsync(request, service, (local, index) =>
        {
            var sites = options.GetSites();
            var choice = Update(service, sites);
            return (index + (choice?.Changes ?? 0), Create);

            Reply Create()
            {
                if (choice?.Chosen is not { } chosen || Read(chosen, sites).Where(selects).ToList() is not { } remote
                    || !remote.Exists(static one => one.Status == InstanceHealth.Passing))
                {
                    return create(local.Where(selects), options.Datacenter);
                }

                var staleSince = sites.Remote.First(site => site.Name == chosen.Site).StaleSince;
                return create(remote, chosen.Site) with { StaleFor = options.Time.GetUtcNow() - staleSince };
            }
        });

    private static bool IsPassing(ServiceInstance instance) => instance.Health == InstanceHealth.Passing;

    private IEnumerable<Registration> Read(RemoteService service, SiteSet sites)
    {
        var state = sites.Remote.First(site => site.Name == service.Site);
        var prefix = options.Sites.First(copy => copy.Current.Name == service.Site).Prefix;
        var keys = service.Instances.Values.Select(one => prefix.Append($"{one.Service[..^(service.Site.Length + 1)]}/{one.Id}")).ToList();
        return state.Keys is null ? [] : new CatalogContent(prefix, before: null, state, keys).Get(keys);
    }

    private Choice? Update(string service, SiteSet sites)
    {
        Choice? before, choice;
        lock (_lock)
        {
            (before, var remote) = (_choices.GetValueOrDefault(service), sites.Find(service));
            if (before is null && (remote.Length == 0 || !options.Registry.Current.IsSettled))
            {
                return null;
            }

            var spelling = catalog.Copy.Current?.GetSpelling(service) ?? service;
            var local = options.Registry.Current.Services.GetValueOrDefault(spelling, RegistryState.NoInstances);
            var isSame = before is not null && before.Local == local && before.Status == sites.LocalStatus
                && before.Remote.SequenceEqual(remote);
            var shares = isSame ? before!.Shares : new SiteShares(
                [
                    Level.Of(local.Values, sites.LocalStatus, IsPassing),
                    .. remote.Select(static site => Level.Of(site.Instances.Values, site.Status, IsPassing)),
                ],
                before?.Shares, sites.ReturnTime, options.Time);
            var draw = before?.Draw ?? Random.Shared.NextDouble();
            var chosen = shares.Choose(draw) is > 0 and var site ? remote[site - 1] : null;
            var changes = (before?.Changes ?? 0) + (chosen == before?.Chosen ? 0 : 1);
            _choices[service] = choice = new Choice(local, sites.LocalStatus, remote, shares, draw, chosen, changes);
        }

        if (choice.Chosen != before?.Chosen)
        {
            catalog.Copy.Changes.Wake(options.Registry.Prefix.Append($"{service}/"));
        }

        return choice;
    }

    /// <summary>The choice for a service, with its input. <c>Chosen</c> is null for the local site.</summary>
    private sealed record Choice(
        object Local, SiteStatus Status, RemoteService[] Remote, SiteShares Shares, double Draw, RemoteService? Chosen, long Changes);
}
