using Coordination.Formats;
using static System.FormattableString;

namespace Coordination.Proxy;

/// <summary>What the proxy does with a request, and why. <c>coordctl</c> and the console both show it. Immutable.</summary>
internal sealed class RouteExplanation
{
    public RouteExplanation(RoutePreview preview, SampleRequest request)
    {
        var choice = new RouteChoice(preview, request);
        (Route, InstanceTarget) = (choice.Route, choice.InstanceTarget);
        Losers = [.. choice.GetLosers()];
        Instances = InstanceTarget is null ? [] : EligibleInstances.Find(preview, Route!, request.Method);
        Response = FindResponse(preview, request, choice);
        Problems = [.. FindProblems(preview)];
    }

    /// <inheritdoc cref="RouteChoice.Route"/>
    public RouteDeclaration? Route { get; }

    /// <summary>Gets the service of the route; null for a fixed redirect, or without a route.</summary>
    public string? Service => Route is { Rules.Redirect: null } ? Route.Service : null;

    /// <summary>Gets the access rule in words; null if there is no service.</summary>
    public string? Access => Service is null ? null : AccessText.Of(Route!.Rules.Access);

    /// <summary>Gets the response that the proxy sends itself; null if an instance responds.</summary>
    public string? Response { get; }

    /// <inheritdoc cref="RouteChoice.InstanceTarget"/>
    public string? InstanceTarget { get; }

    public IReadOnlyList<InstancePart> Instances { get; }

    public IReadOnlyList<(RouteDeclaration Route, string Reason)> Losers { get; }

    /// <summary>Gets the rejected declarations of the services whose routes are shown.</summary>
    public IReadOnlyList<string> Problems { get; }

    private string? FindResponse(RoutePreview preview, SampleRequest request, RouteChoice choice) => Route switch
    {
        null => "404, or 405 if the routes for the path have other methods",
        _ when !request.IsHttps && preview.Document.Https is { Port: not null } https && https.Covers(request.Host) =>
            "308, a redirect to HTTPS. The rest applies after it",
        { Rules.Redirect: { } redirect } => Invariant($"{redirect.Status}, a redirect to {redirect.To}"),
        _ when choice.IsPreflight => "204, the response to a CORS preflight request",
        _ when choice.Refusal is { } refusal => Invariant($"{refusal.Status}. {refusal.Text}"),
        { Rules.Access.Forward.Service: { } service } when !EligibleInstances.CanCheck(preview, service) =>
            $"503, because no instance of the authentication service {service} can check the request",
        { Rules.SlashPath: { Length: > 1 } path } when request.Path == path && request.Method is "GET" or "HEAD" =>
            "308, a redirect to the same path with a final slash",
        _ when Instances.All(static one => one.Part == 0) => "503, because no instance can take the request",
        _ => null,
    };

    private IEnumerable<string> FindProblems(RoutePreview preview)
    {
        if (preview.Sources.Publication.Document.Rejection is { } rejection)
        {
            yield return $"the newest version of the document is rejected: {rejection}";
        }

        if (preview.Sources.LacksRollouts)
        {
            yield return $"you may not read {RolloutKeys.Default.Prefix}, so the instances are shown without rollouts";
        }

        var services = Losers.Select(static one => one.Route.Service).Append(Route?.Service).ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (var refusal in preview.Refusals.Where(refusal => Route is null || services.Contains(refusal.Service)))
        {
            yield return refusal.ToString();
        }
    }
}
