namespace Coordination.Proxy;

/// <summary>Describes access rules for operators.</summary>
internal static class AccessText
{
    public static string Of(AccessEntry? access)
    {
        if (!AccessCheck.IsRestricted(access))
        {
            return access is null ? "public: the route has no rule" : "public";
        }

        string?[] parts =
        [
            access!.Networks is { } networks ? $"an address in {string.Join(", ", networks)}" : null,
            access.Deny is { } denied ? $"no address in {string.Join(", ", denied)}" : null,
            access.Jwt is { } jwt
                ? $"a token from {string.Join(" or ", jwt.GetIssuers())} for {string.Join(" or ", jwt.Audience!)}" + string.Concat(
                    jwt.Claims?.Select(static claim => $", with {claim.Key} {string.Join(" or ", claim.Value)}") ?? [])
                : null,
            access.Forward is { } forward
                ? $"the approval of {forward.Url ?? $"the service {forward.Service} at {forward.Path ?? "/"}"}"
                : null,
        ];
        return $"needs {string.Join("; and ", parts.OfType<string>())}";
    }
}
