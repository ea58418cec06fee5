namespace Coordination.Api.V2;

/// <summary>Creates or changes a role as a request of v2 asks for.</summary>
internal static class RoleChange
{
    private static readonly V2Patterns None = new([], []);

    /// <summary>Applies the request.</summary>
    /// <param name="access">The roles.</param>
    /// <param name="request">The request.</param>
    /// <param name="role">The role as it is; null for a new one.</param>
    /// <exception cref="V2AccessException">The request does not fit the role.</exception>
    public static async Task ApplyAsync(V2Access access, V2Role request, V2Role? role)
    {
        CheckNotRoot(request.Name);
        if (role is null)
        {
            await access.AddRoleAsync(request.Name).ConfigureAwait(false);
            await access.SetPatternsAsync(request.Name, None, request.Permissions?.Keys ?? None).ConfigureAwait(false);
            return;
        }

        if (request.Grant is null && request.Revoke is null)
        {
            throw V2AccessException.Conflict($"auth: Role {request.Name} already exists.");
        }

        var before = role.Permissions!.Keys;
        var granted = request.Grant?.Keys ?? None;
        var revoked = request.Revoke?.Keys ?? None;
        CheckDuplicate("read", before.Read, granted.Read);
        CheckDuplicate("write", before.Write, granted.Write);
        var after = new V2Patterns(
            [.. (before.Read ?? []).Concat(granted.Read ?? []).Except(revoked.Read ?? [])],
            [.. (before.Write ?? []).Concat(granted.Write ?? []).Except(revoked.Write ?? [])]);
        if (after.Read!.SequenceEqual(before.Read ?? []) && after.Write!.SequenceEqual(before.Write ?? []))
        {
            throw new V2AccessException(
                StatusCodes.Status400BadRequest, "auth: Role not updated. Use grant/revoke to update the role.");
        }

        await access.SetPatternsAsync(request.Name, before, after).ConfigureAwait(false);
    }

    /// <exception cref="V2AccessException">The role is root, which cannot be changed.</exception>
    public static void CheckNotRoot(string role)
    {
        if (role == V2Access.Root)
        {
            throw new V2AccessException(StatusCodes.Status403Forbidden, "auth: Cannot modify role root: is root role.");
        }
    }

    private static void CheckDuplicate(string kind, IReadOnlyList<string>? before, IReadOnlyList<string>? granted)
    {
        if (granted?.FirstOrDefault(pattern => before?.Contains(pattern) == true) is { } duplicate)
        {
            throw V2AccessException.Conflict($"auth: Granting duplicate {kind} permission {duplicate}");
        }
    }
}
