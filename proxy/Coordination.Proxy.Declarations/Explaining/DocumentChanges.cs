using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Coordination.Proxy;

/// <summary>Describes the effect of a new version of the document. It omits the values of fields, which can be secret.</summary>
internal static class DocumentChanges
{
    /// <summary>Returns the lines about changes, beginning with the requests that become public.</summary>
    public static IEnumerable<string> Describe(RoutePreview before, RoutePreview after)
    {
        var (old, next) = (GetParts(before.Sources.Document), GetParts(after.Sources.Document));
        return
        [
            .. PublicChanges.Find(before, after).Select(static line => $"becomes public: {line}"),
            .. next.Keys.Except(old.Keys).Select(static part => $"added: {part}"),
            .. old.Keys.Except(next.Keys).Select(static part => $"removed: {part}"),
            .. from part in next.Keys.Intersect(old.Keys)
               let fields = FindChangedFields(old[part], next[part])
               where fields.Length > 0
               select $"changed: {part} ({string.Join(", ", fields)})",
            .. GetOwnRoutes(after).Except(GetOwnRoutes(before)).Select(static route => $"added: {route}"),
            .. GetOwnRoutes(before).Except(GetOwnRoutes(after)).Select(static route => $"removed: {route}"),
        ];
    }

    /// <summary>Returns the conflicts that are new or concern the document's services, and the services that have no instance.</summary>
    public static IEnumerable<string> FindWarnings(RoutePreview before, RoutePreview after)
    {
        var known = before.Refusals.Select(static refusal => (refusal.Subject, refusal.Reason)).ToHashSet();
        var routed = after.Document.Routes.Where(static route => route.Rules.Redirect is null).ToList();
        var conflicts = after.Refusals.Where(refusal => !known.Contains((refusal.Subject, refusal.Reason))
            || routed.Exists(route => route.Service.Equals(refusal.Service, StringComparison.OrdinalIgnoreCase)));
        var settings = ProxyDocument.ReadInForce(after.Sources.Document).Services;
        var named = routed
            .SelectMany(static route => new[] { route.Service, route.Rules.Access?.Forward?.Service, route.Rules.Mirror?.Service })
            .Concat(settings.Keys.Order(StringComparer.Ordinal)).Concat(settings.Values.Select(static policy => policy.Mirror?.Service));
        var registered = after.Instances.Select(static service => service.Key).ToList();
        var rejection = after.Sources.Publication.Document.Rejection;
        return
        [
            .. rejection is null ? [] : new[] { $"the proxies reject this version: {rejection}" },
            .. conflicts.Select(static refusal => $"{refusal.Subject}: {refusal.Reason}"),
            .. FindInheritedRules(after).Except(FindInheritedRules(before)),
            .. routed.Where(static route => route.IsRestricted && LooksLikePattern(route.Path)).Select(static route =>
                $"route {route.Name}: paths have no parameters or lists, so it protects only the text {RequestTarget.Escape(route.Path)}."),
            .. before.Sources.Rollouts.Except(after.Sources.Rollouts)
                .Select(static rollout => $"service {rollout.Service}: its split changes, which ends its rollout or rollback."),
            .. from name in named.OfType<string>().Select(static name => name.Trim()).Distinct(StringComparer.OrdinalIgnoreCase)
               where !after.Instances.Contains(name) && !name.Contains(RegistryState.Separator, StringComparison.Ordinal)
               let meant = Spelling.FindClosest(name, registered)
               select $"the service '{name}' has no registered instance.{(meant is null ? "" : $" Did you mean '{meant}'?")}",
        ];
    }

    private static IEnumerable<string> FindInheritedRules(RoutePreview preview) =>
        from path in preview.Sources.Protection.Get(string.Empty, preview.Sources.Name).Derived
        where path is { Omitted: true, Refused: false }
        select $"service {path.Service}: {ProtectedPath.Describe(path)} no longer has its own rule. A route for a shorter path may admit "
            + "more clients to it.";

    private static IEnumerable<string> GetOwnRoutes(RoutePreview preview) =>
        preview.Routes.Where(static used => used.Route is { IsFromDocument: false, IsRemoved: false })
            .Select(static used => $"the route {used.Route.Path} that the service {used.Route.Service} has without the document");

    /// <summary>Returns the routes, services, rules and other sections, by the names that messages use.</summary>
    private static Dictionary<string, JsonElement> GetParts(StoredDocument? stored)
    {
        Dictionary<string, JsonElement> parts = [];
        using var document = DocumentReader.Parse(Encoding.UTF8.GetBytes(stored?.Text ?? "{}"));
        foreach (var (section, value) in FieldsOf(document.Root.Clone()).Where(static field => field.Name != DocumentSchema.Field))
        {
            var entries = (section, value.ValueKind) switch
            {
                ("routes", JsonValueKind.Array) => value.EnumerateArray().Select(static route => ($"route {Find(route, "name")}", route)),
                ("services", _) => FieldsOf(value).Select(static service => ($"service {service.Name}", service.Value)),
                (NamedRules.Section, _) => FieldsOf(value).Select(static rule => ($"access rule {rule.Name}", rule.Value)),
                _ => [(section, value)],
            };
            foreach (var (name, entry) in entries)
            {
                parts.TryAdd(name, entry);
            }
        }

        return parts;
    }

    private static string[] FindChangedFields(JsonElement before, JsonElement after) =>
    [
        .. FieldsOf(before).Concat(FieldsOf(after)).Select(static field => field.Name).Distinct(StringComparer.OrdinalIgnoreCase)
            .Where(name => (Find(before, name), Find(after, name)) is not ({ } old, { } next) || !JsonElement.DeepEquals(old, next)),
    ];

    private static JsonElement? Find(JsonElement entry, string name) => FieldsOf(entry)
        .Where(field => field.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Select(static field => (JsonElement?)field.Value)
        .LastOrDefault();

    private static IEnumerable<(string Name, JsonElement Value)> FieldsOf(JsonElement entry) =>
        entry.ValueKind == JsonValueKind.Object ? entry.EnumerateObject().Select(static field => (field.Name, field.Value)) : [];

    /// <summary>Also finds invisible characters, which come with pasted text.</summary>
    private static bool LooksLikePattern(string path) => path.Contains("/:", StringComparison.Ordinal)
        || path.Any(static letter => letter is ',' or ';' or '|' || char.GetUnicodeCategory(letter) == UnicodeCategory.Format);
}
