namespace Coordination.Applications;

/// <summary>How an application's role is named, and how it stores records: as permissions to read keys that never exist.</summary>
public static class ApplicationRole
{
    /// <summary>The beginning of the names of all applications' roles.</summary>
    public const string NamePrefix = "coordination:app:";

    /// <summary>The beginning of the keys that store grants, budgets and the state.</summary>
    public const string RecordPrefix = "coordination/grants/";

    /// <summary>The beginning of a budget's key. <see cref="Budget.Record"/> follows.</summary>
    public const string BudgetPrefix = RecordPrefix + "budget ";

    /// <summary>The beginning of the key that lets a Kubernetes service account sign in. <c>NAMESPACE/NAME</c> follows.</summary>
    public const string AccountPrefix = RecordPrefix + "account ";

    /// <summary>The key that marks an evicted application.</summary>
    public const string EvictedKey = RecordPrefix + "state evicted";
}
