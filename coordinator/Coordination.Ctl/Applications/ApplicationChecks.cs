using System.Text.RegularExpressions;
using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Doctor;
using Coordination.Proxy;
using Grpc.Core;

namespace Coordination.Ctl.Applications;

/// <summary>Finds applications with full budgets or outdated permissions, and proposes grants for routes without an owner.</summary>
internal static partial class ApplicationChecks
{
    private const string Page = "operations/applications.md";
    private const int CommandsMax = 20;
    private const double UsedPartMax = 0.9;

    public static async Task<Diagnosis> AddAsync(Diagnosis diagnosis, Invocation invocation)
    {
        try
        {
            return diagnosis with { Findings = [.. diagnosis.Findings, .. await RunAsync(invocation)] };
        }
        catch (Exception failure) when (failure is RpcException or CoordinationException or CommandException or OperationCanceledException)
        {
            var reason = failure switch
            {
                RpcException { StatusCode: StatusCode.PermissionDenied } => "the user lacks the role root",
                OperationCanceledException => NotCheckedException.NoResponse,
                _ => $"they cannot be read ({ErrorText.Of(failure)})",
            };
            return diagnosis with { NotChecked = [.. diagnosis.NotChecked, $"Not checked, because {reason}: applications."] };
        }
    }

    private static async Task<List<Finding>> RunAsync(Invocation invocation)
    {
        var store = new ApplicationStore(invocation);
        var all = await store.ListAsync();
        var applications = all.Select(static application => application.Name).ToList();
        using var limit = new CancellationTokenSource(invocation.Connection.Timeout);
        var preview = new RoutePreview(await RoutingSources.ReadAsync(invocation.Client.Root, ProxyDocument.NameDefault, limit.Token));
        List<Finding> findings = [.. CheckBudgets(await store.Budgets.FindUsageAsync(string.Empty)), .. FindEvictedProxies(all)];
        findings.AddRange((await store.ListPublishedAsync()).Except(applications).Select(DescribeLost));
        foreach (var name in applications)
        {
            if (await store.IsOutdatedAsync(name))
            {
                findings.Add(Finding.Warning(
                    Problem.ApplicationIsOutdated, name, $"The permissions or routes of the application {name} do not match its grants.",
                    "An upgrade, an interrupted command or a manual change can cause this. Derive them again:") with
                {
                    Commands = [$"coordctl app sync {name}"],
                    Page = Page,
                });
            }
        }

        var owned = preview.Sources.Owners.All.SelectMany(static owner => owner.Owned.Services).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var unowned = preview.Routes.Select(static used => used.Route).Where(static route => !route.IsRemoved)
            .Where(route => !route.IsFromDocument && !owned.Contains(route.Service))
            .Where(static route => route is not { HasOwnPath: true, Hosts: [], Order: >= 0 })
            .GroupBy(static route => route.Service).OrderBy(static routes => routes.Key, StringComparer.Ordinal).ToList();
        if (unowned.Count > 0)
        {
            var users = await store.Accounts.ListUsersAsync();
            var names = RouteConflict.Join([.. unowned.Select(static routes => routes.Key)]);
            findings.Add(Finding.Warning(
                Problem.RouteHasNoOwner, "",
                $"These services declare routes but belong to no application, so they can take the requests of others: {names}.",
                "Move routes with an order below 0 to the proxy's document. If the other routes are right, grant them:") with
            {
                Commands = [.. unowned.Select(routes => Propose(routes, applications, users)).OfType<string>().Take(CommandsMax)],
                Page = Page,
            });
        }

        return findings;
    }

    /// <summary>A restore has the keys of the last saved changes, but only the users and roles of the last full backup.</summary>
    private static Finding DescribeLost(string name) => Finding.Warning(
        Problem.ApplicationIsOutdated, name,
        $"The application {name} does not exist, but still owns routes. A restore loses applications that are newer than the last backup.",
        $"If it was removed on purpose, run 'coordctl app sync {name}'. Otherwise add it with its grants, and deploy the new setting:") with
    {
        Commands = [$"coordctl app add {name}"],
        Page = Page,
    };

    /// <summary>Evicted proxies keep serving their last routes, and cannot report that.</summary>
    private static IEnumerable<Finding> FindEvictedProxies(IEnumerable<Application> all) =>
        from application in all
        where application.IsEvicted && application.Grants.Any(static grant => $"{grant}" == ProxyRole.Grant)
        select Finding.Warning(
            Problem.ProxiesAreEvicted, application.Name,
            $"The application {application.Name} is evicted, so its proxies serve outdated routes.", "Remove it, or admit it again:") with
        {
            Commands = [$"coordctl app admit {application.Name}"],
            Page = Page,
        };

    private static IEnumerable<Finding> CheckBudgets(Protocol.V1.ListUsageResponse? usage) =>
        from application in usage?.Applications ?? []
        from budget in application.Budgets
        where !application.Evicted && budget is { Limited: true, Limit: > 0 } && budget.Used >= budget.Limit * UsedPartMax
        select Finding.Warning(
            Problem.BudgetIsNearlyUsed, application.Name,
            $"The application {application.Name} uses {100 * budget.Used / budget.Limit}% of its budget '{budget.Name}'.",
            $"At 100%, its requests are refused. Look for a leak, or raise the budget with 'coordctl app budget {application.Name}'.") with
        {
            Page = Page,
        };

    /// <summary>Returns the command that gives a service an owner; null if no grant can have its name.</summary>
    private static string? Propose(IGrouping<string, RouteDeclaration> routes, List<string> applications, IReadOnlyList<string> users)
    {
        var register = new Grant("register", routes.Key);
        var name = string.Concat(routes.Key.Select(static letter => letter == '.' ? '-' : char.ToLowerInvariant(letter)));
        name = Application.IsReserved(name) || name == "root" ? $"app-{name}" : name;
        if (register.Error is not null || !Application.IsName(name))
        {
            return null;
        }

        var exists = applications.Contains(name);
        var grants = routes.SelectMany(RouteClaim.Of).Select(static claim => new Grant("serve", $"{claim}")).Prepend(register)
            .DistinctBy(static grant => grant.Route).Except(exists ? [] : Grant.DefaultsOf(name));
        return $"coordctl app {(exists ? "grant" : "add")} {name}"
            + string.Concat(grants.Select(static one => $" {one.Verb} {Quote(one.Target)}"))
            + (!exists && users.Contains(name) ? " --adopt" : "");
    }

    /// <summary>The registering process chooses the path, and an administrator pastes it into a shell.</summary>
    private static string Quote(string word) =>
        PlainWord().IsMatch(word) ? word : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    [GeneratedRegex(@"^[A-Za-z0-9._/-]+\z")]
    private static partial Regex PlainWord();
}
