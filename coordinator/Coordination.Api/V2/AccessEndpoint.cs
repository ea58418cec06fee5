using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Coordination.Api.Access;
using Coordination.Api.Json;
using Coordination.Api.Local;
using Coordination.Partitioning.Access;
using Coordination.Partitioning.Requests;
using Grpc.Core;

namespace Coordination.Api.V2;

/// <summary>Serves <c>/v2/auth</c> with the users and roles of v3. Thread-safe.</summary>
internal sealed class AccessEndpoint(
    LocalMethods methods, CallerIdentification callers, AccessControl control, EtcdServiceOptions options, V2Response response)
{
    /// <summary>Answers a request.</summary>
    /// <param name="http">The request.</param>
    /// <param name="path">The path after <c>/v2/auth/</c>.</param>
    public async Task AnswerAsync(HttpContext http, string path)
    {
        try
        {
            var access = new V2Access(methods, await callers.IdentifyAsync(http.Features).ConfigureAwait(false), options.V2Prefix);
            await (path.Split('/') switch
            {
                ["enable"] => SwitchAsync(http, access),
                ["users"] => ListUsersAsync(http, access),
                ["users", var name] => AnswerUserAsync(http, access, name),
                ["roles"] => ListRolesAsync(http, access),
                ["roles", var name] => AnswerRoleAsync(http, access, name),
                _ => throw new V2AccessException(StatusCodes.Status400BadRequest, "Invalid path"),
            }).ConfigureAwait(false);
        }
        catch (V2AccessException refusal)
        {
            await response.SendAsync(http, refusal.Status, refusal.Message).ConfigureAwait(false);
        }
        catch (BadHttpRequestException unreadable)
        {
            await response.SendAsync(http, unreadable.StatusCode, V2Refusals.Describe(unreadable)).ConfigureAwait(false);
        }
        catch (RpcException refusal)
        {
            var (status, message) = refusal.Status switch
            {
                var error when V2Refusals.IsAboutUser(error) => (StatusCodes.Status401Unauthorized, "Insufficient credentials"),
                { StatusCode: StatusCode.InvalidArgument } error => (StatusCodes.Status400BadRequest, error.Detail),
                var error => (StatusCodes.Status500InternalServerError, error.Detail),
            };
            await response.SendAsync(http, status, message).ConfigureAwait(false);
        }
    }

    private static async Task<T> ReadAsync<T>(HttpContext http, JsonTypeInfo<T> type)
    {
        try
        {
            return await JsonSerializer.DeserializeAsync(http.Request.Body, type, http.RequestAborted).ConfigureAwait(false)
                ?? throw new JsonException();
        }
        catch (JsonException)
        {
            throw new V2AccessException(StatusCodes.Status400BadRequest, "Invalid JSON in request body.");
        }
    }

    private static V2AccessException MethodNotAllowed() => new(StatusCodes.Status405MethodNotAllowed, "Method Not Allowed");

    private async Task SwitchAsync(HttpContext http, V2Access access)
    {
        var isEnabled = control.IsEnabled;
        switch (http.Request.Method)
        {
            case "GET":
                await response.SendAsync(http, new JsonObject { ["enabled"] = isEnabled }).ConfigureAwait(false);
                return;
            case "PUT" when isEnabled:
                throw V2AccessException.Conflict("auth: already enabled");
            case "PUT":
                if (await access.FindUserAsync(V2Access.Root).ConfigureAwait(false) is null)
                {
                    throw V2AccessException.Conflict("auth: No root user available, please create one");
                }

                await access.EnableAsync().ConfigureAwait(false);
                break;
            case "DELETE" when !isEnabled:
                throw V2AccessException.Conflict("auth: already disabled");
            case "DELETE":
                await access.DisableAsync().ConfigureAwait(false);
                break;
            default:
                throw MethodNotAllowed();
        }

        response.SetCluster(http);
    }

    private async Task ListUsersAsync(HttpContext http, V2Access access)
    {
        List<JsonNode> users = [];
        foreach (var name in await access.ListUsersAsync().ConfigureAwait(false))
        {
            var roles = await access.FindUserAsync(name).ConfigureAwait(false);
            users.Add(await DescribeUserAsync(access, name, roles ?? []).ConfigureAwait(false));
        }

        await response.SendAsync(http, new JsonObject { ["users"] = users.Count == 0 ? null : new JsonArray([.. users]) })
            .ConfigureAwait(false);
    }

    private async Task AnswerUserAsync(HttpContext http, V2Access access, string name)
    {
        var roles = await access.FindUserAsync(name).ConfigureAwait(false);
        if (http.Request.Method == "PUT")
        {
            var request = await ReadAsync(http, V2AccessJson.Default.V2User).ConfigureAwait(false);
            if (request.Name != name)
            {
                throw new V2AccessException(StatusCodes.Status400BadRequest, "User JSON name does not match the name in the URL");
            }

            var isNew = await UserChange.ApplyAsync(access, request, roles).ConfigureAwait(false);
            roles = await access.FindUserAsync(name).ConfigureAwait(false) ?? [];
            var user = new JsonObject { ["user"] = name, ["roles"] = isNew && roles.Count == 0 ? null : JsonText.ListOf(roles) };
            await response.SendAsync(http, user, isNew && request.Roles is null ? StatusCodes.Status201Created : StatusCodes.Status200OK)
                .ConfigureAwait(false);
            return;
        }

        if (roles is null)
        {
            throw V2AccessException.NotFound($"auth: User {name} does not exist{(http.Request.Method == "DELETE" ? "" : ".")}");
        }

        if (http.Request.Method == "DELETE")
        {
            await access.DeleteUserAsync(name).ConfigureAwait(false);
            response.SetCluster(http);
            return;
        }

        await response.SendAsync(http, await DescribeUserAsync(access, name, roles).ConfigureAwait(false)).ConfigureAwait(false);
    }

    private async Task ListRolesAsync(HttpContext http, V2Access access)
    {
        var roles = await DescribeRolesAsync(access, await access.ListRolesAsync().ConfigureAwait(false)).ConfigureAwait(false);
        await response.SendAsync(http, new JsonObject { ["roles"] = roles }).ConfigureAwait(false);
    }

    private async Task AnswerRoleAsync(HttpContext http, V2Access access, string name)
    {
        var role = await access.FindRoleAsync(name).ConfigureAwait(false);
        if (http.Request.Method != "PUT")
        {
            var isDeletion = http.Request.Method == "DELETE";
            if (role is null)
            {
                throw V2AccessException.NotFound($"auth: Role {name} {(isDeletion ? "doesn't" : "does not")} exist.");
            }

            if (isDeletion)
            {
                RoleChange.CheckNotRoot(name);
                await access.DeleteRoleAsync(name).ConfigureAwait(false);
                response.SetCluster(http);
                return;
            }

            await response.SendAsync(http, Describe(role)).ConfigureAwait(false);
            return;
        }

        var request = await ReadAsync(http, V2AccessJson.Default.V2Role).ConfigureAwait(false);
        if (request.Name != name)
        {
            throw new V2AccessException(StatusCodes.Status400BadRequest, "Role JSON name does not match the name in the URL");
        }

        await RoleChange.ApplyAsync(access, request, role).ConfigureAwait(false);
        var changed = role is null ? request : await access.FindRoleAsync(name).ConfigureAwait(false);
        var status = role is null ? StatusCodes.Status201Created : StatusCodes.Status200OK;
        await response.SendAsync(http, Describe(changed!), status).ConfigureAwait(false);
    }

    private static async Task<JsonArray> DescribeRolesAsync(V2Access access, IEnumerable<string> names)
    {
        JsonArray roles = [];
        foreach (var name in names)
        {
            if (await access.FindRoleAsync(name).ConfigureAwait(false) is { } role)
            {
                roles.Add((JsonNode)Describe(role));
            }
        }

        return roles;
    }

    private static async Task<JsonObject> DescribeUserAsync(V2Access access, string name, IEnumerable<string> roleNames) =>
        await DescribeRolesAsync(access, roleNames).ConfigureAwait(false) is { Count: > 0 } roles
            ? new JsonObject { ["user"] = name, ["roles"] = roles }
            : new JsonObject { ["user"] = name };

    private static JsonObject Describe(V2Role role)
    {
        var patterns = role.Permissions?.Keys;
        var keys = new JsonObject { ["read"] = JsonText.ListOf(patterns?.Read), ["write"] = JsonText.ListOf(patterns?.Write) };
        return new JsonObject { ["role"] = role.Name, ["permissions"] = new JsonObject { ["kv"] = keys } };
    }
}
