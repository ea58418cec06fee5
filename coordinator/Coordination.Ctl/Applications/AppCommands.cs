using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Printing;

namespace Coordination.Ctl.Applications;

/// <summary>The commands <c>app ...</c>. They need the role root, except that an application can look at itself.</summary>
internal static class AppCommands
{
    private const string GrantHelp = """
        A grant has two words. A name includes the names below it, and a final * all that begin with it:

          register SERVICE        register instances, which get the route /SERVICE
          serve HOST[/PATH]       declare routes for this host, or with /PATH, routes without a host
          discover SERVICE|*      find instances
          lock NAME               take a lock; likewise: campaign NAME, queue NAME, job NAME
          config NAME             read a configuration document
          read KEY, write KEY     use keys
          role proxy|backup       run a proxy or a backup worker
          account NAMESPACE/NAME  sign in with the token of this Kubernetes service account
        """;

    private static readonly Flag Force = Flag.Switch("force", "accept grants that overlap those of others, or that end a working route");

    public static readonly Command Command = new("app", "Gives applications their own user, services, routes and locks")
    {
        IsAddition = true,
        Commands =
        [
            new Command("add", "Adds an application with everything under its name, and prints its connection setting", AddAsync)
            {
                Arguments = "<name> [grant...]",
                Description = "The password is shown only once. An application with a role gets no default grants. It gets the default "
                    + $"budgets, unless it has a role or is adopted.\n\n{GrantHelp}",
                Flags =
                [
                    Flag.Switch("adopt", "use the existing user of this name, with its password and roles"),
                    Force,
                    Flag.Switch("no-defaults", "give it only the named grants"),
                    Flag.Switch("no-password", "let it sign in only with a client certificate for its name"),
                    Flag.Switch("update", "if the application exists, add the grants except a role, and keep its password and budgets"),
                ],
            },
            BudgetCommands.Admit,
            BudgetCommands.Budget,
            CredentialCommands.List,
            BudgetCommands.Evict,
            new Command("grant", "Adds grants to an application", GrantAsync)
            {
                Arguments = "<name> <grant>...",
                Description = GrantHelp,
                Flags = [Force],
            },
            new Command("list", "Lists the applications with their grants and usage", ListAsync) { ArgumentsMax = 0 },
            new Command("remove", "Deletes an application and its users, and ends its leases, registrations and streams", RemoveAsync)
            {
                Flags = [BudgetCommands.EndLocks],
                Arguments = "<name>",
                ArgumentsMax = 1,
            },
            CredentialCommands.Retire,
            new Command("revoke", "Removes grants, and ends their registrations", RevokeAsync)
            {
                Flags = [BudgetCommands.EndLocks],
                Arguments = "<name> <grant>...",
            },
            CredentialCommands.Rotate,
            new Command("show", "Shows the grants of an application, the keys that they permit, and its budgets", ShowAsync)
            {
                Arguments = "<name>",
                ArgumentsMax = 1,
            },
            new Command("sync", "Derives the permissions of one or all applications from their grants again", SyncAsync)
            {
                Arguments = "[name]",
                ArgumentsMax = 1,
            },
        ],
    };

    public static string NameOf(Invocation invocation) => invocation.Parsed.Arguments is [var name, ..] && Application.IsName(name)
        ? name
        : throw CommandException.BadArguments("name the application with up to 63 lower-case letters, digits, '-' and '_', and not root");

    private static async Task<int> AddAsync(Invocation invocation)
    {
        var (parsed, name) = (invocation.Parsed, NameOf(invocation));
        var grants = Grant.Parse(parsed.Arguments.Skip(1));
        var store = new ApplicationStore(invocation);
        var application = await store.FindAsync(name) ?? new Application(name, []);
        var roles = await store.Credentials.ListAsync(application) is [var oldest, ..]
            ? oldest.Roles
            : await store.Accounts.FindRolesAsync(name);
        var updates = parsed.Is("update") && roles?.Contains(application.Role) == true;
        if (!updates && !parsed.Is("no-defaults") && !grants.Any(static grant => grant.Verb == "role"))
        {
            grants = Application.IsReserved(name)
                ? throw CommandException.BadArguments($"the keys below {name}/ have another use; choose another name, or add --no-defaults")
                : [.. Grant.DefaultsOf(name).Union(grants)];
        }

        if (!updates)
        {
            CheckUser(application, roles, parsed.Is("adopt"));
        }
        else if (grants.Except(application.Grants).FirstOrDefault(static grant => grant.Verb == "role") is { } role)
        {
            // The name can be that of a team, whose password would get the role.
            throw new CommandException(
                ExitCode.Error, $"The application '{name}' exists without '{role}'. Choose another name, or use 'coordctl app grant'.");
        }

        await using var turn = parsed.Is("force") ? null : await GrantConflicts.CheckAsync(invocation, store, application, grants);
        var (cluster, hasUsers) = (await ConnectionSetting.ReadAsync(invocation.Connection), await store.Accounts.AreEnabledAsync());
        await store.Accounts.AddRoleAsync(application.Role);
        await store.GrantAsync(application, grants);

        // A running user keeps its capacity, and all applications depend on proxies and backups.
        var usage = updates || parsed.Is("adopt") || grants.Any(static grant => grant.Verb == "role")
            ? null
            : await store.Budgets.FindUsageAsync(name);
        if (usage is not null)
        {
            var missing = BudgetChanges.DefaultsFor(usage.CapacityBytes).Where(budget => application.FindLimit(budget.Key) is null);
            await store.SetBudgetsAsync(application, missing.ToDictionary());
            await UsageReport.WarnOfOvercommitAsync(store, usage.CapacityBytes);
        }

        // The user comes last, so that a command that fails earlier can be repeated.
        var hasAccount = grants.Any(static grant => grant.Verb == "account");
        var password = roles is null && !parsed.Is("no-password") && !hasAccount ? ConnectionSetting.CreatePassword() : null;
        await (roles is null ? store.Accounts.AddUserAsync(name, password) : Task.CompletedTask);
        await (updates ? Task.CompletedTask : store.Accounts.GrantRoleAsync(name, application.Role));
        await store.SyncAsync(name, leaving: []);

        var setting = cluster.Write(password is null && !hasAccount ? null : name, password);
        var all = application.With(grants).Grants.Select(static grant => $"{grant}").ToList();
        await Console.Error.WriteLineAsync(
            $"Application {name} {(updates ? "updated" : "added")}: {string.Join(", ", all.DefaultIfEmpty("no grants"))}."
            + $"\nIt has {(usage is not null ? "the default" : "no new")} budgets; see 'coordctl app budget {name}'."
            + (roles is [_, ..] && !updates
                ? $"\nIts user keeps these roles until 'coordctl user revoke-role': {string.Join(", ", roles)}."
                : "")
            + (hasUsers ? "" : "\nUsers are disabled, so permissions have no effect until 'coordctl auth enable'.")
            + (hasAccount ? $"\nMount the token of its service account at {TokenFile.PathDefault}." : "")
            + (password is null ? "" : "\nUse this as the endpoints of its client. The password is not shown again:"));
        var json = GoJson.Object(("application", name), ("endpoints", setting), ("grants", all));
        invocation.Output.Write(new Reply([setting]) { Json = json });
        return ExitCode.Success;
    }

    private static void CheckUser(Application application, IReadOnlyList<string>? roles, bool adopts)
    {
        var name = application.Name;
        var error = roles switch
        {
            null => adopts ? $"There is no user '{name}' to adopt." : null,
            _ when roles.Contains(application.Role) =>
                $"The application '{name}' exists. 'coordctl app rotate {name}' adds a new password.",
            _ when roles.Contains("root") => $"The user '{name}' is an administrator. Choose another name.",
            _ => adopts ? null : $"The user '{name}' exists. Add --adopt to make it the application's user.",
        };
        if (error is not null)
        {
            throw new CommandException(ExitCode.Error, error);
        }
    }

    private static async Task<int> GrantAsync(Invocation invocation)
    {
        var (name, grants) = (NameOf(invocation), GrantsOf(invocation));
        var store = new ApplicationStore(invocation);
        var application = await store.GetAsync(name);
        await using var turn = invocation.Parsed.Is("force")
            ? null
            : await GrantConflicts.CheckAsync(invocation, store, application, grants);
        await store.GrantAsync(application, grants);
        invocation.Output.Line($"Granted to {name}: {string.Join(", ", grants)}.");
        return ExitCode.Success;
    }

    private static async Task<int> RevokeAsync(Invocation invocation)
    {
        var (name, grants) = (NameOf(invocation), GrantsOf(invocation));
        var store = new ApplicationStore(invocation);
        var application = await store.GetAsync(name);
        if (grants.Except(application.Grants).FirstOrDefault() is { } absent)
        {
            // An interrupted revocation can have removed the grant, but not its route.
            var synced = await store.SyncAsync(name, leaving: []) ? " Its routes and permissions now match its grants." : "";
            throw new CommandException(ExitCode.Error, $"'{name}' has no grant '{absent}'.{synced} See 'coordctl app show {name}'.");
        }

        await ClientWarnings.ForApplicationAsync(store, name, $"These clients lose: {string.Join(", ", grants)}.");
        var eviction = await store.RevokeAsync(application, grants, invocation.Parsed.Is("force"));
        invocation.Output.Line($"Revoked from {name}: {string.Join(", ", grants)}.{eviction}");
        return ExitCode.Success;
    }

    private static async Task<int> RemoveAsync(Invocation invocation)
    {
        var name = NameOf(invocation);
        var store = new ApplicationStore(invocation);
        var application = await store.GetAsync(name);
        await ClientWarnings.ForApplicationAsync(store, name, "These clients lose their access and locks.");
        var eviction = await store.RemoveAsync(application, invocation.Parsed.Is("force"));
        invocation.Output.Line($"Application {name} removed.{eviction}");
        return ExitCode.Success;
    }

    private static async Task<int> ListAsync(Invocation invocation)
    {
        var store = new ApplicationStore(invocation);
        var (applications, report) = (await store.ListAsync(), await UsageReport.ReadAsync(store, string.Empty));
        var listing = new Listing(["application", "grants", .. UsageReport.Titles]);
        foreach (var application in applications)
        {
            var grants = application.Grants.Select(static grant => $"{grant}").ToList();
            var shown = new Cell(grants, Shown: string.Join(", ", grants.DefaultIfEmpty("-")));
            listing.Add([application.Name, shown, .. report.Summarize(application)]);
        }

        invocation.Output.Write(listing.ToReply("There is no application. Add one with: coordctl app add NAME"));
        return ExitCode.Success;
    }

    private static async Task<int> ShowAsync(Invocation invocation)
    {
        var name = NameOf(invocation);
        var listing = new Listing("grant", "writes", "reads", "route");
        var store = new ApplicationStore(invocation);
        var application = await store.GetAsync(name);
        foreach (var grant in application.Grants)
        {
            var keys = GrantKeys.Of(grant).ToLookup(static access => access.CanWrite, static access => access.Pattern);
            listing.Add($"{grant}", string.Join(' ', keys[true]), string.Join(' ', keys[false]), grant.Route);
        }

        // The other formats have one kind of row. Scripts get the budgets from 'app budget'.
        var grants = listing.ToReply($"The application {name} has no grants.");
        var budgets = (await UsageReport.ReadAsync(store, name)).List(application).ToReply(string.Empty);
        invocation.Output.Write(grants with
        {
            Simple = output =>
            {
                grants.Simple(output);
                output.Line(application.IsEvicted ? $"\nIt is evicted until 'coordctl app admit {name}'.\n" : string.Empty);
                budgets.Simple(output);
            },
        });
        return ExitCode.Success;
    }

    private static async Task<int> SyncAsync(Invocation invocation)
    {
        var store = new ApplicationStore(invocation);
        var all = (await store.ListAsync()).Select(static application => application.Name).Union(await store.ListPublishedAsync()).ToList();
        var only = invocation.Parsed.Count > 0 ? NameOf(invocation) : null;
        foreach (var name in only is null ? all : [all.Contains(only) ? only : (await store.GetAsync(only)).Name])
        {
            invocation.Output.Line($"Application {name} {(await store.SyncAsync(name, leaving: []) ? "updated" : "is up to date")}.");
        }

        return ExitCode.Success;
    }

    private static IReadOnlyList<Grant> GrantsOf(Invocation invocation) =>
        Grant.Parse(invocation.Parsed.Arguments.Skip(1)) is [_, ..] grants
            ? grants
            : throw CommandException.BadArguments("name a grant, such as 'lock invoices/*'");
}
