namespace Coordination.Proxy;

/// <summary>
/// The section <c>accessRules</c>. A route that names a rule gets a copy of it, so it has the same hash as a rule in the route.
/// Earlier releases know neither the section nor the field, so they reject the document and close the route's service.
/// </summary>
internal sealed class NamedRules
{
    public const string Section = "accessRules";

    private readonly Dictionary<string, AccessEntry> _rules = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Adds a valid rule. Returns the errors of an invalid one.</summary>
    public string[] Add(string name, AccessEntry rule)
    {
        string[] errors = rule.Rule is null ? [.. AccessCheck.FindErrors(rule)] : ["a named rule cannot refer to another one."];
        return errors.Length > 0 || _rules.TryAdd(name.Trim(), rule) ? errors : ["an earlier rule has the same name."];
    }

    /// <summary>Returns the route with its named rule. Any reference that remains is an error for <see cref="AccessCheck"/>.</summary>
    public RouteEntry Resolve(RouteEntry route) =>
        route.Access?.Rule is { } name && route.Access == new AccessEntry { Rule = name } && _rules.TryGetValue(name.Trim(), out var rule)
            ? route with { Access = rule }
            : route;
}
