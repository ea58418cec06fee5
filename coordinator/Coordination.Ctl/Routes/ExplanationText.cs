using Coordination.Ctl.Printing;
using Coordination.Proxy;
using static System.FormattableString;

namespace Coordination.Ctl.Routes;

/// <summary>Writes the result of <c>route explain</c>.</summary>
internal sealed class ExplanationText(RouteExplanation result)
{
    /// <summary>The number of lines in a list. JSON has all entries.</summary>
    private const int LinesMax = 20;

    /// <summary>Replaces control characters, because any user of the registry chooses names.</summary>
    public static string Clean(string line) => string.Concat(line.Select(static character => char.IsControl(character) ? ' ' : character));

    public Reply ToReply() => new(GetLines().Select(Clean))
    {
        Json = GoJson.Object(
            ("route", result.Route?.Id), ("source", result.Route?.Source), ("service", result.Service),
            ("access", result.Access), ("response", result.Response), ("instancePath", result.InstanceTarget),
            ("instances", result.Instances.Select(static one => GoJson.Object(
                ("id", one.Instance.Id), ("address", one.Address), ("percent", one.Percent), ("reason", one.Reason))).ToList()),
            ("otherRoutes", result.Losers.Select(static one => GoJson.Object(("route", one.Route.Id), ("reason", one.Reason))).ToList()),
            ("problems", result.Problems.ToList())),
    };

    private static IEnumerable<string> Section(string title, params List<string?> lines)
    {
        var shown = lines.OfType<string>().ToList();
        return (shown.Count > LinesMax ? shown[..LinesMax].Append(Invariant($"and {shown.Count - LinesMax} more")) : shown)
            .Select((line, place) => $"{(place == 0 ? $"{title}:" : ""),-15}{line}");
    }

    private IEnumerable<string> GetLines() =>
    [
        .. Section("Route", result.Route is { } route ? $"{route.Id}, from {route.Source}" : "none"),
        .. Section("Response", result.Response),
        .. Section("Access", result.Access),
        .. Section("Forwarded", result.InstanceTarget is { } target ? $"to the service {result.Service} as {target}" : null),
        .. Section("Instances", [.. result.Instances.OrderByDescending(static one => one.Part).Select(static one =>
            Invariant($"{one.Percent,3} %  {one.Instance.Id}  {one.Address}{(one.Reason is null ? "" : $"  ({one.Reason})")}"))]),
        .. Section("Other routes", [.. result.Losers.Select(static one => $"{one.Route.Id}: {one.Reason}")]),
        .. Section("Problems", [.. result.Problems]),
    ];
}
