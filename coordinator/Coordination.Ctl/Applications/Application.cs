using System.Text.RegularExpressions;
using Coordination.Applications;
using Coordination.Protocol.Etcd;
using Coordination.Proxy;
using Google.Protobuf;

namespace Coordination.Ctl.Applications;

/// <summary>
/// An application as its role describes it. Each grant is stored as a permission to read one key, which never exists. So only
/// administrators can change grants, and everything that copies roles also copies them.
/// </summary>
/// <param name="Name">The name, which is also that of its first credential.</param>
/// <param name="Permissions">The permissions of the role.</param>
internal sealed partial record Application(string Name, IReadOnlyList<KeyAccess> Permissions)
{
    public const string RolePrefix = ApplicationRole.NamePrefix;

    private const string GrantPrefix = ApplicationRole.RecordPrefix;

    /// <summary>The permission that marks an evicted application.</summary>
    public static readonly KeyAccess EvictedRecord = KeyAccess.Read(ApplicationRole.EvictedKey);

    /// <summary>The first parts of the keys that the product and its integrations use.</summary>
    private static readonly string[] UsedPrefixes =
    [
        "cache", "config", "config-readers", "consul", "coordination", "data-protection", "elections", "jobs", "locks", "orleans",
        "output-cache", "proxy", "queues", "rate-limits", "services", "signalr",
    ];

    public string Role => RolePrefix + Name;

    public IReadOnlyList<Grant> Grants =>
        [.. Permissions.Where(static access => access != EvictedRecord && FindBudget(access) is null).Select(FindGrant).OfType<Grant>()];

    /// <summary>Gets its budgets. An interrupted command can leave two of a kind, and then the lower one applies.</summary>
    public IReadOnlyList<Budget> Budgets => [.. Permissions.Select(FindBudget).OfType<Budget>()];

    public bool IsEvicted => Permissions.Contains(EvictedRecord);

    /// <summary>Gets what proxies must know; null if it has neither services nor routes.</summary>
    public RouteOwner? Owned => Grants.Select(static grant => grant.Route).OfType<string>().Distinct().ToList() is [_, ..] routes
        ? new RouteOwner([.. Grants.Where(static grant => grant.Verb == "register").Select(static grant => grant.Target)], routes)
        {
            MaxRoutes = FindLimit(BudgetKind.Routes),
        }
        : null;

    /// <summary>Names have no dots, because <c>a.holders</c> would get the internal keys of the application <c>a</c>.</summary>
    public static bool IsName(string name) => name != "root" && ValidName().IsMatch(name);

    /// <summary>Returns whether the default grants of a name would include keys that are not the application's.</summary>
    public static bool IsReserved(string name) => UsedPrefixes.Contains(name) || name.StartsWith("services-", StringComparison.Ordinal);

    /// <summary>Returns the permission that stores a grant. A final asterisk is part of its key.</summary>
    public static KeyAccess RecordOf(Grant grant) =>
        new(ByteString.CopyFromUtf8(GrantPrefix + grant), ByteString.Empty, Permission.Types.Type.Read);

    /// <summary>Returns the permission that stores a budget. An earlier coordctl takes it for an unknown grant, and keeps it.</summary>
    public static KeyAccess RecordOf(Budget budget) => KeyAccess.Read(ApplicationRole.BudgetPrefix + budget.Record);

    public long? FindLimit(BudgetKind kind) => Budgets.Where(budget => budget.Kind == kind).Min(static budget => (long?)budget.Limit);

    public Application With(IEnumerable<Grant> grants) => this with { Permissions = [.. Permissions.Union(grants.Select(RecordOf))] };

    /// <summary>Returns the permissions that follow from the grants, except from some that are being revoked.</summary>
    public IReadOnlyList<KeyAccess> Derive(IEnumerable<Grant> leaving) =>
    [
        .. Grants.Except(leaving).SelectMany(GrantKeys.Of).OrderByDescending(static access => access.CanWrite)
            .DistinctBy(static access => (access.Key, access.End)),
    ];

    /// <summary>Returns the permissions that the role lacks, and those that no grant justifies.</summary>
    public (List<KeyAccess> Missing, List<KeyAccess> Excess) Compare(IEnumerable<Grant> leaving)
    {
        var derived = Derive(leaving);
        return (
            [.. derived.Except(Permissions)],
            [.. Permissions.Where(has => FindGrant(has) is null && !derived.Any(one => (one.Key, one.End) == (has.Key, has.End)))]);
    }

    private static Budget? FindBudget(KeyAccess access) =>
        FindGrant(access) is { } record && Budget.Find(record.Target) is { } budget && RecordOf(budget) == access ? budget : null;

    private static Grant? FindGrant(KeyAccess access) =>
        access.End.IsEmpty && access.Key.ToStringUtf8() is var key && key.StartsWith(GrantPrefix, StringComparison.Ordinal)
        && key[GrantPrefix.Length..].Split(' ', 2) is [var verb, var target]
            ? new Grant(verb, target)
            : null;

    [GeneratedRegex(@"^[a-z0-9][a-z0-9_-]{0,62}\z")]
    private static partial Regex ValidName();
}
