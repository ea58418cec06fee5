using Coordination.Ctl.Printing;
using Coordination.Proxy;
using static System.FormattableString;

namespace Coordination.Ctl.Routes;

/// <summary>Writes the result of <c>route explain</c>.</summary>
internal sealed class ExplanationText(RoutePreview preview, SampleRequest request, RouteChoice choice)
{
    /// <summary>The number of lines in a list. JSON has all entries.</summary>
    private const int LinesMax = 20;

    private readonly RouteDeclaration? _route = choice.Route;
    private readonly List<(RouteDeclaration Route, string Reason)> _losers = [.. choice.GetLosers()];
    private readonly IReadOnlyList<InstancePart> _instances =
        choice.InstanceTarget is null ? [] : EligibleInstances.Find(preview, choice.Route!, request.Method);

    /// <summary>Replaces control characters, because any user of the registry chooses names.</summary>
    public static string Clean(string line) => string.Concat(line.Select(static character => char.IsControl(character) ? ' ' : character));

    public Reply ToReply() => new(GetLines().Select(Clean))
    {
        Json = GoJson.Object(
            ("route", _route?.Id), ("source", _route?.Source), ("service", _route is { Rules.Redirect: null } ? _route.Service : null),
            ("access", FindAccess()), ("response", FindResponse()), ("instancePath", choice.InstanceTarget),
            ("instances", _instances.Select(static one => GoJson.Object(
                ("id", one.Instance.Id), ("address", one.Address), ("percent", PercentOf(one)), ("reason", one.Reason))).ToList()),
            ("otherRoutes", _losers.ConvertAll(static one => GoJson.Object(("route", one.Route.Id), ("reason", one.Reason)))),
            ("problems", GetProblems().ToList())),
    };

    private static long PercentOf(InstancePart instance) => instance.Part > 0 ? Math.Max(1, (long)Math.Round(100 * instance.Part)) : 0;

    private static IEnumerable<string> Section(string title, params List<string?> lines)
    {
        var shown = lines.OfType<string>().ToList();
        return (shown.Count > LinesMax ? shown[..LinesMax].Append(Invariant($"and {shown.Count - LinesMax} more")) : shown)
            .Select((line, place) => $"{(place == 0 ? $"{title}:" : ""),-15}{line}");
    }

    private IEnumerable<string> GetLines() =>
    [
        .. Section("Route", _route is null ? "none" : $"{_route.Id}, from {_route.Source}"),
        .. Section("Response", FindResponse()),
        .. Section("Access", FindAccess()),
        .. Section("Forwarded", choice.InstanceTarget is { } target ? $"to the service {_route!.Service} as {target}" : null),
        .. Section("Instances", [.. _instances.OrderByDescending(static one => one.Part).Select(static one =>
            Invariant($"{PercentOf(one),3} %  {one.Instance.Id}  {one.Address}{(one.Reason is null ? "" : $"  ({one.Reason})")}"))]),
        .. Section("Other routes", [.. _losers.Select(static one => $"{one.Route.Id}: {one.Reason}")]),
        .. Section("Problems", [.. GetProblems()]),
    ];

    private string? FindAccess() => _route is { Rules.Redirect: null } ? AccessText.Of(_route.Rules.Access) : null;

    /// <summary>Returns the response that the proxy sends itself; null if an instance responds.</summary>
    private string? FindResponse() => _route switch
    {
        null => "404, or 405 if the routes for the path have other methods",
        _ when !request.IsHttps && preview.Document.Https is { Port: not null } https && https.Covers(request.Host) =>
            "308, a redirect to HTTPS. The rest applies after it",
        { Rules.Redirect: { } redirect } => Invariant($"{redirect.Status}, a redirect to {redirect.To}"),
        _ when choice.Refusal is { } refusal => Invariant($"{refusal.Status}. {refusal.Text}"),
        { Rules.SlashPath: { Length: > 1 } path } when request.Path == path && request.Method is "GET" or "HEAD" =>
            "308, a redirect to the same path with a final slash",
        _ when _instances.All(static one => one.Part == 0) => "503, because no instance can take the request",
        _ => null,
    };

    private IEnumerable<string> GetProblems()
    {
        if (preview.Sources.Publication.Document.Rejection is { } rejection)
        {
            yield return $"the newest version of the document is rejected: {rejection}";
        }

        if (preview.Sources.LacksRollouts)
        {
            yield return $"you may not read {RolloutKeys.Default.Prefix}, so the instances are shown without rollouts";
        }

        var services = _losers.Select(static one => one.Route.Service).Append(_route?.Service).ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (var refusal in preview.Refusals.Where(refusal => _route is null || services.Contains(refusal.Service)))
        {
            yield return refusal.ToString();
        }
    }
}
