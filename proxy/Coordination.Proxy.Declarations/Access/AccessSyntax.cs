using System.Text.Json;
using System.Text.RegularExpressions;

namespace Coordination.Proxy;

/// <summary>
/// Finds access rules in the JSON of a document, including those that deserialization rejects or silently drops: misspelled, misplaced,
/// repeated and null ones. Stateless.
/// </summary>
internal static partial class AccessSyntax
{
    private const StringSplitOptions WithoutBlanks = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;

    /// <summary>The fields of access rules. The inner ones identify rules that are misplaced, or whose "access" is misspelled.</summary>
    private static readonly string[] AccessFields = ["access", "networks", "deny", "jwt", "forward", "rule", "accessRule"];

    /// <summary>The objects in which the user chooses the names. A service that is called "access" is not a rule.</summary>
    private static readonly string[] Maps = ["services", "headers", "set", "append"];

    /// <summary>Returns whether a part of a document has a field of access rules, at any depth.</summary>
    public static bool HasAccess(JsonElement part, string name = "") => ChildrenOf(part).Any(child =>
        (IsRule(child) && !Is(name, Maps)) || HasAccess(child.Value, Is(name, Maps) ? string.Empty : child.Name));

    /// <summary>Returns whether the settings of a service are meant to remove its default route.</summary>
    public static bool HidesService(JsonElement settings) =>
        ChildrenOf(settings).Any(static field => Is(field.Name, "expose") && Is(field.Value.ToString(), "false"));

    /// <summary>Returns the repeated fields, and the null fields of access rules. Both would remove a rule without an error.</summary>
    public static IEnumerable<string> FindAmbiguities(ParsedDocument document, JsonElement part, string name = "", bool isRule = false)
    {
        HashSet<string> names = new(Is(name, "claims") ? StringComparer.Ordinal : StringComparer.OrdinalIgnoreCase);
        foreach (var (field, value) in ChildrenOf(part))
        {
            var isInRule = isRule || (Is(field, "access", NamedRules.Section) && !Is(name, Maps));
            if (field.Length > 0 && !names.Add(field.Trim()))
            {
                yield return $"line {document.LineOf(value)}: '{field}' appears twice. Remove one of them.";
            }
            else if (field.Length > 0 && isInRule && value.ValueKind == JsonValueKind.Null)
            {
                yield return $"line {document.LineOf(value)}: '{field}' is null. Give it a value, or remove it.";
            }

            foreach (var error in FindAmbiguities(document, value, field, isInRule))
            {
                yield return error;
            }
        }
    }

    /// <summary>Returns what a rejected part of a document was meant to protect.</summary>
    /// <param name="part">The rejected JSON.</param>
    /// <param name="service">The service that the part configures; null to find it in the part.</param>
    public static IEnumerable<ProtectedPath> FindIntended(JsonElement part, string? service)
    {
        var fields = ChildrenOf(part).ToList();
        if (!fields.Any(static field => IsRule(field) ? !IsPublic(field.Value) : HasAccess(field.Value, field.Name)))
        {
            return [];
        }

        var texts = fields.Where(static field => field is { Name.Length: > 0, Value.ValueKind: not JsonValueKind.Object })
            .ToLookup(static field => field.Name, static field => field.Value.ToString().Trim(), StringComparer.OrdinalIgnoreCase);
        if (service is null && !texts.Any(static field => Is(field.Key, "service", "name", "path", "hosts")))
        {
            return fields.SelectMany(static field => FindIntended(field.Value, null));
        }

        // The field "service" itself can be misspelled or missing. Then any other word in the route can be the service.
        var services = service is not null ? [service.Trim()]
            : texts.Contains("service") ? texts["service"].SelectMany(SplitList)
            : fields.Where(static field => field.Value.ValueKind == JsonValueKind.String && !Is(field.Name, "name", "path"))
                .SelectMany(field => texts[field.Name]).DefaultIfEmpty(texts["name"].FirstOrDefault(string.Empty));
        return Combine(services, texts);
    }

    /// <summary>Returns what a text that is not valid JSON was meant to protect: the paths of the routes with rules.</summary>
    public static IEnumerable<ProtectedPath> FindIntended(string text)
    {
        // A script may have encoded the document twice.
        text = EscapedSpace().Replace(text.Replace("\\\"", "\"", StringComparison.Ordinal), "\n");
        text = Comment().Replace(text.Replace('“', '"').Replace('”', '"'), string.Empty);
        var open = OpenRule().Matches(text).Where(static rule => !Is(rule.Groups[1].Value, "access"))
            .ToLookup(static rule => rule.Groups[1].Value, static rule => rule.Groups[2].Value);
        return
            from part in NextPart().Split(NamedRule().Replace(text, use => open[use.Groups[1].Value].FirstOrDefault(use.Value)))
            let route = HeaderMap().Replace(part, string.Empty)
            where RuleField().IsMatch(route)
            let fields = RouteField().Matches(OtherService().Replace(route, string.Empty)).ToLookup(
                static field => field.Groups[1].Value, static field => field.Groups[2].Value.Trim('"', '\''),
                StringComparer.OrdinalIgnoreCase)
            from path in Combine(fields["service"].SelectMany(SplitList), fields)
            select path with { DenyOnly = OnlyDeny().IsMatch(route) && RuleField().Count(route) == 1 };
    }

    private static IEnumerable<ProtectedPath> Combine(IEnumerable<string> services, ILookup<string, string> fields) =>
        from service in services.Distinct()
        let paths = fields["strip"].Any(static strip => Is(strip, "false")) ? fields["path"] : []
        from path in paths.Concat(fields["grpc"].SelectMany(SplitList)).DefaultIfEmpty(string.Empty).Distinct()
        let ports = fields["grpc"].SelectMany(SplitList).Contains(path) ? fields["grpcPort"].Concat(fields["port"]) : fields["port"]
        select new ProtectedPath(service, ports.FirstOrDefault(static port => port != "null", string.Empty), ToPrefix(path))
        {
            Removed = path.Length == 0 && ToPrefix(fields["path"].FirstOrDefault(string.Empty)) is [_, ..] removed ? removed : null,
            Route = fields["name"].FirstOrDefault(),
        };

    private static string[] SplitList(string text) => text.Split(['[', ']', '"', '\'', ','], WithoutBlanks);

    /// <summary>A "forward" with a path is a misnamed redirect, and a "rule" with parentheses is one of Traefik's for matching.</summary>
    private static bool IsRule((string Name, JsonElement Value) field) =>
        (Is(field.Name, AccessFields) && !(Is(field.Name, "forward") && field.Value.GetRawText() is ['"', '/', ..])
            && !(Is(field.Name, "rule") && field.Value.GetRawText().Contains('(', StringComparison.Ordinal)))
        || (Is(field.Name, NamedRules.Section) && field.Value.ValueKind is JsonValueKind.Array or JsonValueKind.String);

    /// <summary>Returns the prefix that an invalid path such as <c>admin</c> or <c>/admin/*</c> stands for.</summary>
    private static string ToPrefix(string path) => $"/{path.Trim('/', '*')}".TrimEnd('/');

    private static bool IsPublic(JsonElement access) =>
        ChildrenOf(access).ToList() is [var (name, value)] && Is(name, "public") && value.ValueKind == JsonValueKind.True;

    private static bool Is(string name, params string[] known) => known.Contains(name, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the fields of an object, or the items of a list with empty names.</summary>
    private static IEnumerable<(string Name, JsonElement Value)> ChildrenOf(JsonElement part) => part.ValueKind switch
    {
        JsonValueKind.Object => part.EnumerateObject().Select(static field => (NameOf(field), field.Value)),
        JsonValueKind.Array => part.EnumerateArray().Select(static item => (string.Empty, item)),
        _ => [],
    };

    private static string NameOf(JsonProperty field)
    {
        try
        {
            return field.Name;
        }
        catch (InvalidOperationException)
        {
            // The name is not valid Unicode. Deserialization reports it.
            return string.Empty;
        }
    }

    [GeneratedRegex(@"\\[nrt]")]
    private static partial Regex EscapedSpace();

    [GeneratedRegex(@"(?<=^|[\s,{}\[\]])(?://[^\n]*|/\*[^*]*\*/)")]
    private static partial Regex Comment();

    [GeneratedRegex("""\}[\s,]*\{|,\s*\{(?=\s*"\w+"\s*:)|"(?:routes|services|https|certificates|accessRules)"\s*:""")]
    private static partial Regex NextPart();

    [GeneratedRegex("""\b(forward|mirror)["']?\s*:\s*\{[^{}]*""", RegexOptions.IgnoreCase)]
    private static partial Regex OtherService();

    [GeneratedRegex("""\b(set|append|headers|claims)"\s*:\s*\{[^{}]*\}""")]
    private static partial Regex HeaderMap();

    [GeneratedRegex("""["]access"\s*:\s*\{\s*"deny"\s*:\s*("[^"]*"|\[[^\]]*\])\s*\}""")]
    private static partial Regex OnlyDeny();

    [GeneratedRegex("""["]([^"]+)"\s*:\s*(\{\s*("public"\s*:\s*true|"deny"\s*:\s*("[^"]*"|\[[^\]]*\]))\s*\})""")]
    private static partial Regex OpenRule();

    [GeneratedRegex("""\{\s*"rule"\s*:\s*"([^"]+)"\s*\}""")]
    private static partial Regex NamedRule();

    [GeneratedRegex(
        """\b(service|name|path|strip|port|grpcPort|grpc)(?:["']?\s*[:=]|["'](?=\s))\s*("[^",\n]*"|\[[^\]:]*\]|["']?[^"',\s}]+)""",
        RegexOptions.IgnoreCase)]
    private static partial Regex RouteField();

    [GeneratedRegex(
        """\baccess["']?\s*:[\s{"']*(networks|deny|jwt|forward|rule)\b|"""
            + """(?<![\w-])((networks|deny)["']?\s*:(?!\s*\{)|(jwt|forward)["']?\s*:)""",
        RegexOptions.IgnoreCase)]
    private static partial Regex RuleField();
}
