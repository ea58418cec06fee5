namespace Coordination.WebConsole.Api;

internal sealed class UsageList
{
    public ApplicationUsage[] Applications { get; set; } = [];

    /// <summary>Gets or sets the names of the members whose figures are missing.</summary>
    public string[] OtherMembers { get; set; } = [];
}

internal sealed class ApplicationUsage
{
    public string Name { get; set; } = string.Empty;

    public bool Evicted { get; set; }

    public long Requests { get; set; }

    public BudgetUsage[] Budgets { get; set; } = [];
}

internal sealed class BudgetUsage
{
    public string Name { get; set; } = string.Empty;

    public bool Limited { get; set; }

    public long Limit { get; set; }

    public long Used { get; set; }

    public long Refusals { get; set; }
}
