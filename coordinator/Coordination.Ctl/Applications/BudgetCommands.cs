using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Applications;

/// <summary>The commands <c>app budget</c>, <c>app evict</c> and <c>app admit</c>.</summary>
internal static class BudgetCommands
{
    private const string BudgetHelp = """
        A limit is a number, a size such as 64MiB, or unlimited. The words defaults and unlimited alone set all budgets:

          leases=10000     leases and sessions in the cluster
          bytes=64MiB      existing keys on each member
          history=128MiB   writes on each member that cannot be compacted yet; by default, those of 5 minutes
          streams=1000     streams and waiting calls on each member
          watches=10000    watches on each member
          routes=100       routes of its services
        """;

    public static readonly Flag EndLocks = Flag.Switch("force", "end its locks now, although their holders may still work");

    public static readonly Command Budget = new("budget", "Shows or changes the budgets of an application", BudgetAsync)
    {
        Arguments = "<name> [budget=limit...]",
        Description = BudgetHelp,
    };

    public static readonly Command Evict = new("evict", "Refuses an application's requests, and ends its leases", EvictAsync)
    {
        Arguments = "<name>",
        ArgumentsMax = 1,
        Description = "Its streams and registrations end, and its locks expire. Its user, grants and data stay. 'coordctl app admit' ends "
            + "the eviction.",
        Flags = [EndLocks],
    };

    public static readonly Command Admit = new("admit", "Accepts the requests of an evicted application again", AdmitAsync)
    {
        Arguments = "<name>",
        ArgumentsMax = 1,
    };

    private static async Task<int> BudgetAsync(Invocation invocation)
    {
        var (name, changes) = (AppCommands.NameOf(invocation), BudgetChanges.Parse(invocation.Parsed.Arguments.Skip(1)));
        var store = new ApplicationStore(invocation);
        var application = await store.GetAsync(name);
        var report = await UsageReport.ReadAsync(store, name);
        if (changes.Count > 0)
        {
            Require(report);
            var capacity = (await store.Budgets.FindUsageAsync(name))?.CapacityBytes ?? long.MaxValue;
            await store.SetBudgetsAsync(application, BudgetChanges.Parse(invocation.Parsed.Arguments.Skip(1), capacity));
            await store.SyncAsync(name, leaving: []);
            application = await store.GetAsync(name);
            if (!await store.Accounts.AreEnabledAsync())
            {
                await Console.Error.WriteLineAsync("Users are disabled, so members ignore budgets until 'coordctl auth enable'.");
            }
        }

        invocation.Output.Write(report.List(application).ToReply(string.Empty));
        return ExitCode.Success;
    }

    private static async Task<int> EvictAsync(Invocation invocation)
    {
        var name = AppCommands.NameOf(invocation);
        var store = new ApplicationStore(invocation);
        var application = await store.GetAsync(name);
        Require(await UsageReport.ReadAsync(store, name));
        if (!await store.Accounts.AreEnabledAsync())
        {
            throw new CommandException(
                ExitCode.Error, "Users are disabled, so members cannot tell the application's requests. Run 'coordctl auth enable' first.");
        }

        await ClientWarnings.ForApplicationAsync(store, name, "These clients lose their access and locks.");
        var eviction = await store.EvictAsync(application, invocation.Parsed.Is("force"));
        invocation.Output.Line($"Application {name} evicted.{eviction} To end this, run: coordctl app admit {name}");
        return ExitCode.Success;
    }

    private static async Task<int> AdmitAsync(Invocation invocation)
    {
        var name = AppCommands.NameOf(invocation);
        var store = new ApplicationStore(invocation);
        var application = await store.GetAsync(name);
        await store.Accounts.ForbidAsync(application.Role, Application.EvictedRecord);
        invocation.Output.Line($"Application {name} {(application.IsEvicted ? "admitted" : "is not evicted")}.");
        return ExitCode.Success;
    }

    private static void Require(UsageReport report)
    {
        if (!report.HasBudgets)
        {
            throw new CommandException(ExitCode.Error, "Nothing was changed: this server has no budgets or evictions. Upgrade it first.");
        }
    }
}
