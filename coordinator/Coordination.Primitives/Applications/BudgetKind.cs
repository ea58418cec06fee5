namespace Coordination.Applications;

/// <summary>What a budget limits. The names are stored in roles, in lower case.</summary>
public enum BudgetKind
{
    /// <summary>The leases in the cluster. Each session is one.</summary>
    Leases,

    /// <summary>The size of the existing keys in each partition.</summary>
    Bytes,

    /// <summary>The size of the writes to each partition that the members cannot compact yet.</summary>
    History,

    /// <summary>The open streams and waiting calls on each member.</summary>
    Streams,

    /// <summary>The open watches on each member.</summary>
    Watches,

    /// <summary>The routes of the application's services in each proxy.</summary>
    Routes,
}
