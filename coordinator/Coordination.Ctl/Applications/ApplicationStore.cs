using Coordination.Applications;
using Coordination.Certificates;
using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Proxy;
using Coordination.Recipes;

namespace Coordination.Ctl.Applications;

/// <summary>
/// Reads and changes applications. etcd has no transactions for roles, so the order of the steps keeps two invariants: every permission
/// has its grant, and proxies know the owner of a service for as long as it can have instances. An interrupted command can be repeated.
/// </summary>
internal sealed class ApplicationStore(Invocation invocation)
{
    private const int PassesMax = 5;

    public Accounts Accounts { get; } = new(invocation.Connection);

    public BudgetCalls Budgets => new(Accounts);

    public CredentialStore Credentials => new(Accounts);

    private KeyValueClient Keys => invocation.Client.KeyValues;

    public async Task<Application?> FindAsync(string name) =>
        await Accounts.FindPermissionsAsync(Application.RolePrefix + name) is { } permissions ? new Application(name, permissions) : null;

    /// <exception cref="CommandException">There is no such application.</exception>
    public async Task<Application> GetAsync(string name) => await FindAsync(name)
        ?? throw new CommandException(ExitCode.Error, $"There is no application '{name}'. 'coordctl app list' shows all.");

    public async Task<IReadOnlyList<Application>> ListAsync()
    {
        List<Application> all = [];
        foreach (var role in (await Accounts.ListRolesAsync()).Order(StringComparer.Ordinal))
        {
            if (role.StartsWith(Application.RolePrefix, StringComparison.Ordinal)
                && await FindAsync(role[Application.RolePrefix.Length..]) is { } one)
            {
                all.Add(one);
            }
        }

        return all;
    }

    /// <summary>Returns the names that have a key for the proxies, which can be left from a role that was deleted by hand.</summary>
    public async Task<IEnumerable<string>> ListPublishedAsync() => (await Keys.GetRangeAsync(KeyRange.Prefix(KeyOf("")))).KeyValues
        .Select(static key => key.Key.ToString()[KeyOf("").Length..]).Where(Application.IsName);

    public async Task GrantAsync(Application application, IReadOnlyList<Grant> grants)
    {
        await Credentials.PrepareAsync(application, grants);
        foreach (var grant in grants.Except(application.Grants))
        {
            await Accounts.PermitAsync(application.Role, Application.RecordOf(grant));
        }

        await SyncAsync(application.Name, leaving: []);
    }

    public async Task<Eviction> RevokeAsync(Application application, IReadOnlyList<Grant> grants, bool endsLocks)
    {
        await SyncAsync(application.Name, leaving: grants);
        var own = await Budgets.FindLeasesAsync(application.Name) ?? [];
        var holding = await OwnedLeases.ListHoldingAsync(invocation.Client, grants, own);
        var (leases, kept) = await OwnedLeases.RevokeAsync(invocation.Client, application, holding, endsLocks);
        var eviction = await EndAsync(application, grants) with { Leases = leases, Holding = kept };
        foreach (var grant in grants)
        {
            await Accounts.ForbidAsync(application.Role, Application.RecordOf(grant));
        }

        await SyncAsync(application.Name, leaving: []);
        return eviction;
    }

    /// <summary>Each new budget is written before the old one is removed, so the application is never without one.</summary>
    public async Task SetBudgetsAsync(Application application, IReadOnlyDictionary<BudgetKind, long?> changes)
    {
        foreach (var (kind, limit) in changes)
        {
            if (limit is { } added && !application.Budgets.Contains(new Budget(kind, added)))
            {
                await Accounts.PermitAsync(application.Role, Application.RecordOf(new Budget(kind, added)));
            }

            foreach (var old in application.Budgets.Where(old => old.Kind == kind && old.Limit != limit))
            {
                await Accounts.ForbidAsync(application.Role, Application.RecordOf(old));
            }
        }
    }

    public async Task<Eviction> EvictAsync(Application application, bool endsLocks)
    {
        await Accounts.PermitAsync(application.Role, Application.EvictedRecord);
        return await EndAllAsync(application, endsLocks);
    }

    public async Task<Eviction> RemoveAsync(Application application, bool endsLocks)
    {
        var proxies = application.Name == ProxyRole.JoinedApplication ? await Accounts.ListUsersAsync() : [];
        var credentials = (await Credentials.ListAsync(application)).Select(static credential => credential.User);
        foreach (var user in proxies.Where(ProxyCertificate.IsUser).Concat(credentials))
        {
            if ((await Accounts.FindRolesAsync(user))?.Contains(application.Role) == true)
            {
                await Accounts.DeleteUserAsync(user);
            }
        }

        // Other users can have the role, too.
        foreach (var access in application.Permissions.Where(static access => access.CanWrite))
        {
            await Accounts.ForbidAsync(application.Role, access);
        }

        var eviction = await EndAllAsync(application, endsLocks);
        await Keys.DeleteAsync(KeyOf(application.Name));
        await Accounts.DeleteRoleAsync(application.Role);
        return eviction;
    }

    /// <summary>Derives everything from the grants, until it finds no difference. Returns whether it has changed something.</summary>
    /// <param name="name">The application. If it does not exist, only its key is deleted.</param>
    /// <param name="leaving">Grants that lose their permissions, but not yet their services.</param>
    public async Task<bool> SyncAsync(string name, IReadOnlyList<Grant> leaving)
    {
        for (var pass = 0; pass < PassesMax; pass++)
        {
            if (await FindStepsAsync(name, leaving) is not [_, ..] steps)
            {
                return pass > 0;
            }

            foreach (var step in steps)
            {
                await step();
            }
        }

        throw new CommandException(ExitCode.Error, $"Another command keeps changing the application '{name}'. Try again.");
    }

    public async Task<bool> IsOutdatedAsync(string name) => (await FindStepsAsync(name, leaving: [])).Count > 0;

    private static string KeyOf(string name) => RouteOwner.KeyOf(ServiceRegistry.PrefixDefault, name);

    private async Task<Eviction> EndAllAsync(Application application, bool endsLocks)
    {
        var (leases, holding) = await OwnedLeases.RevokeAsync(
            invocation.Client, application, await Budgets.FindLeasesAsync(application.Name) ?? [], endsLocks);
        var known = application.Grants.Where(static one => one.Error is null).ToList();
        return await EndAsync(application, known) with { Leases = leases, Holding = holding };
    }

    /// <summary>Two applications have a service while it is handed over. Only the lease then shows the owner of an instance.</summary>
    private async Task<Eviction> EndAsync(Application application, IReadOnlyList<Grant> lost)
    {
        var shared = (await ListAsync()).Where(other => other.Name != application.Name && !other.IsEvicted)
            .SelectMany(static other => other.Grants).ToHashSet();
        var own = (await Budgets.FindLeasesAsync(application.Name) ?? []).Select(static id => new LeaseId(id)).ToHashSet();
        return await Eviction.RunAsync(invocation.Client, lost, (grant, key) => shared.Contains(grant) && !own.Contains(key.Lease));
    }

    private async Task<List<Func<Task>>> FindStepsAsync(string name, IReadOnlyList<Grant> leaving)
    {
        var application = await FindAsync(name) ?? new Application(name, []);
        if (application.Grants.FirstOrDefault(static grant => grant.Error is not null) is { } unknown)
        {
            throw new CommandException(
                ExitCode.Error,
                $"The application '{name}' has the unknown grant '{unknown}'. Use a newer coordctl.");
        }

        List<Func<Task>> steps = [];
        var owned = application.Owned?.Write();
        if ((await Keys.GetAsync(KeyOf(name))).KeyValue?.Value.ToString() != owned)
        {
            steps.Add(() => owned is null ? Keys.DeleteAsync(KeyOf(name)) : Keys.PutAsync(KeyOf(name), owned));
        }

        var (missing, excess) = application.Compare(leaving);
        steps.AddRange(missing.Select(access => (Func<Task>)(() => Accounts.PermitAsync(application.Role, access))));
        steps.AddRange(excess.Select(access => (Func<Task>)(() => Accounts.ForbidAsync(application.Role, access))));
        var makesBackups = application.Grants.Except(leaving).Contains(Grant.Backup);
        var credentials = await Credentials.ListAsync(application);
        foreach (var (user, _) in credentials.Where(credential => credential.Roles.Contains(BackupRole.Name) != makesBackups))
        {
            steps.Add(() => Accounts.AddRoleAsync(BackupRole.Name));
            steps.Add(() =>
                makesBackups ? Accounts.GrantRoleAsync(user, BackupRole.Name) : Accounts.RevokeRoleAsync(user, BackupRole.Name));
        }

        return steps;
    }
}
