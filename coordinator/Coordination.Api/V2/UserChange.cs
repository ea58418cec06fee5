namespace Coordination.Api.V2;

/// <summary>Creates or changes a user as a request of v2 asks for.</summary>
internal static class UserChange
{
    /// <summary>Applies the request. Returns whether the user is new.</summary>
    /// <param name="access">The users.</param>
    /// <param name="request">The request.</param>
    /// <param name="roles">The roles that the user has; null for a new user.</param>
    /// <exception cref="V2AccessException">The request does not fit the user.</exception>
    public static async Task<bool> ApplyAsync(V2Access access, V2User request, IReadOnlyList<string>? roles)
    {
        var isChange = request.Grant is not null || request.Revoke is not null;
        if (roles is null)
        {
            await AddAsync(access, request, isChange).ConfigureAwait(false);
            return true;
        }

        if (request.Roles is not null)
        {
            throw V2AccessException.Conflict($"auth: User {request.Name} already exists.");
        }

        Check(request, roles);
        if (request.Password is { Length: > 0 } password)
        {
            await access.ChangePasswordAsync(request.Name, password).ConfigureAwait(false);
        }

        foreach (var role in request.Grant ?? [])
        {
            await access.GrantRoleAsync(request.Name, role).ConfigureAwait(false);
        }

        foreach (var role in request.Revoke ?? [])
        {
            await access.RevokeRoleAsync(request.Name, role).ConfigureAwait(false);
        }

        return false;
    }

    private static async Task AddAsync(V2Access access, V2User request, bool isChange)
    {
        if (isChange)
        {
            throw V2AccessException.NotFound($"auth: User {request.Name} does not exist.");
        }

        if (request.Password is not { Length: > 0 } password)
        {
            throw new V2AccessException(
                StatusCodes.Status400BadRequest, $"auth: Cannot create user {request.Name} with an empty password");
        }

        await access.AddUserAsync(request.Name, password).ConfigureAwait(false);
        foreach (var role in request.Roles ?? [])
        {
            await access.GrantRoleAsync(request.Name, role).ConfigureAwait(false);
        }
    }

    private static void Check(V2User request, IReadOnlyList<string> roles)
    {
        if (request.Grant?.FirstOrDefault(roles.Contains) is { } duplicate)
        {
            throw V2AccessException.Conflict($"auth: Granting duplicate role {duplicate} for user {request.Name}");
        }

        if (request.Revoke?.FirstOrDefault(role => !roles.Contains(role)) is { } missing)
        {
            throw V2AccessException.Conflict($"auth: Revoking ungranted role {missing} for user {request.Name}");
        }
    }
}
