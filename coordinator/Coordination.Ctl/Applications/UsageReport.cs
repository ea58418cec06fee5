using Coordination.Applications;
using Coordination.Ctl.Printing;
using Coordination.Protocol.V1;

namespace Coordination.Ctl.Applications;

/// <summary>What applications use of their budgets, for people and scripts.</summary>
/// <param name="response">The members' figures; null if the server has no budgets.</param>
internal sealed class UsageReport(ListUsageResponse? response)
{
    /// <summary>The columns of <see cref="Summarize"/>.</summary>
    public static readonly string[] Titles = ["leases", "bytes", "history", "streams", "watches", "refusals", "state"];

    public bool HasBudgets => response is not null;

    /// <summary>Reads the figures, and warns about members that are missing in them.</summary>
    /// <param name="store">The applications.</param>
    /// <param name="application">The application; empty for all.</param>
    public static async Task<UsageReport> ReadAsync(ApplicationStore store, string application)
    {
        var found = await store.Budgets.FindUsageAsync(application);
        if (found is { OtherMembers: [_, ..] others })
        {
            await Console.Error.WriteLineAsync(
                $"These members do not respond, or run a release that ignores budgets and evictions: {string.Join(", ", others)}.");
        }

        return new UsageReport(found);
    }

    /// <summary>Warns if the applications together can fill a member, because budgets reserve nothing.</summary>
    public static async Task WarnOfOvercommitAsync(ApplicationStore store, long capacityBytes)
    {
        var sum = (await store.ListAsync()).SelectMany(static application => application.Budgets)
            .Where(static budget => Budget.IsSize(budget.Kind)).Sum(static budget => (double)budget.Limit);
        if (sum > capacityBytes)
        {
            await Console.Error.WriteLineAsync(
                $"The budgets bytes and history add up to {sum / (1 << 20):0} MiB, and a member has {capacityBytes >> 20} MiB for keys. "
                + "Several applications together can fill it. Lower their budgets, or raise the members' memory and quota.");
        }
    }

    public Cell[] Summarize(Application application)
    {
        var kinds = BudgetChanges.Defaults.Keys.Where(static kind => kind != BudgetKind.Routes).Order().ToList();
        var refusals = response is null ? (long?)null : kinds.Sum(kind => Find(application, kind)?.Refusals ?? 0);
        return
        [
            .. kinds.Select(kind => CellOf(kind, Find(application, kind)?.Used)), new Cell(refusals),
            application.IsEvicted ? new Cell("evicted", CellColor.Red) : "active",
        ];
    }

    public Listing List(Application application)
    {
        var listing = new Listing("budget", "used", "limit", "refusals");
        foreach (var kind in BudgetChanges.Defaults.Keys.Order())
        {
            var (usage, limit) = (Find(application, kind), application.FindLimit(kind));
            var shown = limit is { } set ? $"{new Budget(kind, set)}".Split('=')[1] : "unlimited";
            listing.Add(Budget.NameOf(kind), CellOf(kind, usage?.Used), new Cell(limit, Shown: shown), new Cell(usage?.Refusals));
        }

        return listing;
    }

    /// <summary>Sizes have the binary units of their limits.</summary>
    private static Cell CellOf(BudgetKind kind, long? used) => new(used, Shown: used switch
    {
        _ when !Budget.IsSize(kind) => null,
        >= 1 << 20 => FormattableString.Invariant($"{used / (double)(1 << 20):0.#}MiB"),
        >= 1 << 10 => FormattableString.Invariant($"{used / (double)(1 << 10):0.#}KiB"),
        _ => null,
    });

    private BudgetUsage? Find(Application application, BudgetKind kind) =>
        response?.Applications.FirstOrDefault(one => one.Name == application.Name)?.Budgets
            .FirstOrDefault(budget => budget.Name == Budget.NameOf(kind));
}
