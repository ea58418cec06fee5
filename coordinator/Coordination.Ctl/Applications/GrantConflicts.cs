using Coordination.Ctl.CommandLine;
using Coordination.Proxy;
using Coordination.Recipes;

namespace Coordination.Ctl.Applications;

/// <summary>Finds what new grants would take from others.</summary>
internal static class GrantConflicts
{
    /// <summary>The keys that decide where requests go.</summary>
    private static readonly KeyAccess[] Routing =
        [KeyAccess.Write("services*"), KeyAccess.Write("config/proxy/*"), KeyAccess.Write("proxy/*")];

    /// <summary>Returns a lock that keeps other commands from checking until the caller has stored the grants.</summary>
    /// <exception cref="CommandException">There is a conflict.</exception>
    public static async Task<IAsyncDisposable> CheckAsync(
        Invocation invocation, ApplicationStore store, Application application, IReadOnlyList<Grant> grants)
    {
        var turn = await new DistributedMutex(invocation.Client.Root, "coordination/granting").AcquireAsync();
        try
        {
            await FindAsync(invocation, store, application, grants);
            return turn;
        }
        catch
        {
            await turn.DisposeAsync();
            throw;
        }
    }

    private static async Task FindAsync(Invocation invocation, ApplicationStore store, Application application, IReadOnlyList<Grant> grants)
    {
        var added = grants.Except(application.Grants).ToList();
        List<string> conflicts =
        [
            .. from other in await store.ListAsync()
               where other.Name != application.Name
               from held in other.Grants
               from grant in added
               where Collide(grant, held)
               select $"'{grant}' overlaps '{held}' of the application '{other.Name}'.",
            .. from grant in added
               where grant.Verb == "write" && Routing.Any(KeyAccess.Write(grant.Target).Overlaps)
               select $"'{grant}' would let it change the services and routes of others.",
            .. from grant in added
               where grant.Verb == "write" && KeyAccess.Write(grant.Target).Overlaps(KeyAccess.Write("coordination/*"))
               select $"'{grant}' would let it change the cluster's own keys.",
        ];
        if (added.Exists(static grant => grant.Route is not null))
        {
            var sources = await RoutingSources.ReadAsync(invocation.Client.Root, ProxyDocument.NameDefault, CancellationToken.None);
            var after = new RoutePreview(sources with { Owners = sources.Owners.With(application.Name, application.With(added).Owned!) });
            var lost = new RoutePreview(sources).Routes.Select(static used => used.Route).Where(static route => !route.IsRemoved)
                .ExceptBy(after.Routes.Select(static used => used.Route.Id), static route => route.Id);
            conflicts.AddRange(lost.Select(route => $"Proxies would reject the route {route.Name}, which works now: "
                + after.Refusals.FirstOrDefault(refusal => refusal.Subject == $"route {route.Name}")?.Reason));
        }

        if (conflicts.Count > 0)
        {
            var lines = string.Concat(conflicts.Select(static conflict => $"\n  {Printing.Terminal.Printable(conflict)}"));
            throw new CommandException(ExitCode.Error, $"Nothing was changed. Change the grants, or add --force:{lines}");
        }
    }

    /// <summary>Applications share locks, elections and queues on purpose, but hardly a route, the runs of a job, or their keys.</summary>
    private static bool Collide(Grant grant, Grant held) => (grant.Verb, held.Verb)
        is ("job", "job") or ("write", "write" or "job" or "lock" or "campaign" or "queue")
        or ("job" or "lock" or "campaign" or "queue", "write")
        ? GrantKeys.Of(held).Any(access => GrantKeys.Of(grant).Any(access.Overlaps))
        : RouteClaim.Find(grant.Route) is { } wanted && RouteClaim.Find(held.Route) is { } owned
            && (owned is { Host: null, Path: "/" } ? owned == wanted : owned.Includes(wanted));
}
