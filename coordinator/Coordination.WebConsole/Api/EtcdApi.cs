using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Coordination.WebConsole.Keys;

namespace Coordination.WebConsole.Api;

/// <summary>Calls of etcd's API, which the coordinator and etcd have in common.</summary>
internal sealed class EtcdApi(HttpApi http)
{
    /// <summary>The name of the user and of the role with all permissions.</summary>
    public const string Root = "root";

    private const int UnknownMethod = 12;

    /// <summary>Reads keys of a range in their order.</summary>
    /// <param name="range">The range.</param>
    /// <param name="limit">The maximum number of keys; 0 for all.</param>
    /// <param name="keysOnly">Whether to leave out the values.</param>
    /// <param name="revision">The revision of the state; 0 for the newest.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    public Task<RangeResponse> RangeAsync(
        KeyRange range, int limit, bool keysOnly = false, long revision = 0, CancellationToken cancellationToken = default)
    {
        var request = Describe(range);
        request["limit"] = limit;
        request["keys_only"] = keysOnly;
        request["revision"] = revision;
        return PostAsync("kv/range", request, ApiJson.Default.RangeResponse, cancellationToken);
    }

    /// <summary>Reads the keys of a range that were changed last, without their values, the newest change first.</summary>
    public Task<RangeResponse> RangeNewestAsync(KeyRange range, int limit, CancellationToken cancellationToken)
    {
        var request = Describe(range);
        request["limit"] = limit;
        request["keys_only"] = true;
        request["sort_target"] = "MOD";
        request["sort_order"] = "DESCEND";
        return PostAsync("kv/range", request, ApiJson.Default.RangeResponse, cancellationToken);
    }

    /// <summary>Writes a value if the key still has the expected revision (0: if it does not exist). It keeps its lease.</summary>
    /// <returns>False if another client has changed the key.</returns>
    public async Task<bool> PutAsync(byte[] key, byte[] value, long expectedRevision, bool keepsLease)
    {
        var put = Describe(KeyRange.Single(key));
        put["value"] = Convert.ToBase64String(value);
        put["ignore_lease"] = keepsLease;
        return await ChangeAsync(key, expectedRevision, Operation("request_put", put));
    }

    /// <summary>Writes several values if the first key still has the expected revision, and deletes a range.</summary>
    /// <returns>False if another client has changed the first key.</returns>
    public Task<bool> PutAsync(IReadOnlyList<(byte[] Key, byte[] Value)> values, long expectedRevision, KeyRange? deleted)
    {
        IEnumerable<JsonNode> puts = values.Select(static entry =>
        {
            var put = Describe(KeyRange.Single(entry.Key));
            put["value"] = Convert.ToBase64String(entry.Value);
            return Operation("request_put", put);
        });
        JsonNode[] deletes = deleted is null ? [] : [Operation("request_delete_range", Describe(deleted))];
        return ChangeAsync(values[0].Key, expectedRevision, [.. puts, .. deletes]);
    }

    /// <summary>Writes a value that the server deletes after some time.</summary>
    public async Task PutAsync(byte[] key, byte[] value, TimeSpan time, CancellationToken cancellationToken)
    {
        var grant = new JsonObject { ["TTL"] = (long)time.TotalSeconds };
        var lease = await PostAsync("lease/grant", grant, ApiJson.Default.LeaseGrantResponse, cancellationToken);
        var put = Describe(KeyRange.Single(key));
        put["value"] = Convert.ToBase64String(value);
        put["lease"] = Text(lease.ID);
        await ChangeAsync("kv/put", put);
    }

    /// <summary>Deletes a key if it still has the expected revision.</summary>
    /// <returns>False if another client has changed the key.</returns>
    public Task<bool> DeleteAsync(byte[] key, long expectedRevision) =>
        ChangeAsync(key, expectedRevision, Operation("request_delete_range", Describe(KeyRange.Single(key))));

    /// <summary>Watches some ranges on one connection, since browsers have few of them.</summary>
    /// <param name="ranges">The ranges.</param>
    /// <param name="startRevision">The first revision; 0 for now. After older events, a response without events follows.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    public async IAsyncEnumerable<WatchResponse> WatchAsync(
        IReadOnlyList<KeyRange> ranges, long startRevision, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var body = string.Concat(ranges.Select(range =>
        {
            var create = Describe(range);
            create["start_revision"] = startRevision;
            if (range.HasDeletionsOnly)
            {
                create["filters"] = new JsonArray("NOPUT");
            }

            return new JsonObject { ["create_request"] = create }.ToJsonString();
        }));
        body += startRevision > 0 ? """{"progress_request":{}}""" : string.Empty;
        await foreach (var line in http.StreamAsync("v3/watch", body, cancellationToken))
        {
            var message = JsonSerializer.Deserialize(line, ApiJson.Default.WatchLine);
            if (message?.Error is { } error)
            {
                throw new ApiException(error.Message, error.Code);
            }

            if (message?.Result is { } response)
            {
                yield return response;
            }
        }
    }

    public Task<StatusResponse> GetStatusAsync(CancellationToken cancellationToken) =>
        PostAsync("maintenance/status", [], ApiJson.Default.StatusResponse, cancellationToken);

    public async Task<Member[]> GetMembersAsync(CancellationToken cancellationToken) =>
        (await PostAsync("cluster/member/list", [], ApiJson.Default.MemberListResponse, cancellationToken)).Members;

    public async Task<AlarmMember[]> GetAlarmsAsync(CancellationToken cancellationToken) =>
        (await PostAsync("maintenance/alarm", [], ApiJson.Default.AlarmResponse, cancellationToken)).Alarms;

    public async Task<long[]> GetLeasesAsync(CancellationToken cancellationToken) =>
        [.. (await PostAsync("lease/leases", [], ApiJson.Default.LeaseLeasesResponse, cancellationToken)).Leases.Select(lease => lease.ID)];

    public Task<LeaseTimeToLiveResponse> GetLeaseAsync(long id, CancellationToken cancellationToken) => PostAsync(
        "lease/timetolive", new JsonObject { ["ID"] = Text(id), ["keys"] = true },
        ApiJson.Default.LeaseTimeToLiveResponse, cancellationToken);

    public Task RevokeLeaseAsync(long id) => ChangeAsync("lease/revoke", new JsonObject { ["ID"] = Text(id), ["reason"] = "removed" });

    /// <summary>Returns whether the cluster has users.</summary>
    public async Task<bool> HasUsersAsync()
    {
        try
        {
            return (await PostAsync("auth/status", [], ApiJson.Default.AuthStatusResponse, default)).Enabled;
        }
        catch (ApiException refusal) when (refusal.IsRefused)
        {
            // Only users with the role root may ask.
            return true;
        }
        catch (ApiException refusal) when (refusal.Code == UnknownMethod)
        {
            // etcd before release 3.5. A tab with a token has signed in.
            return http.Token is not null;
        }
    }

    /// <summary>Gives the user root a password and all permissions, and then makes the cluster require users.</summary>
    public async Task TurnUsersOnAsync(string password)
    {
        var exists = (await GetUsersAsync(default)).Contains(Root);
        await ChangeAsync(exists ? "auth/user/changepw" : "auth/user/add", new JsonObject { ["name"] = Root, ["password"] = password });
        await ChangeAsync("auth/user/grant", new JsonObject { ["user"] = Root, ["role"] = Root });
        await ChangeAsync("auth/enable", []);
    }

    /// <summary>Signs a user in, and returns the token.</summary>
    public async Task<string> SignInAsync(string name, string password)
    {
        var request = new JsonObject { ["name"] = name, ["password"] = password };
        return (await PostAsync("auth/authenticate", request, ApiJson.Default.AuthenticateResponse, default)).Token;
    }

    public async Task<string[]> GetUsersAsync(CancellationToken cancellationToken) =>
        (await PostAsync("auth/user/list", [], ApiJson.Default.AuthUserListResponse, cancellationToken)).Users;

    public async Task<string[]> GetRolesAsync(CancellationToken cancellationToken) =>
        (await PostAsync("auth/role/list", [], ApiJson.Default.AuthRoleListResponse, cancellationToken)).Roles;

    public async Task<string[]> GetRolesOfAsync(string user, CancellationToken cancellationToken) =>
        (await PostAsync(
            "auth/user/get", new JsonObject { ["name"] = user }, ApiJson.Default.AuthUserGetResponse, cancellationToken)).Roles;

    public async Task<Permission[]> GetPermissionsAsync(string role, CancellationToken cancellationToken) =>
        (await PostAsync("auth/role/get", new JsonObject { ["role"] = role }, ApiJson.Default.AuthRoleGetResponse, cancellationToken)).Perm;

    /// <summary>Sends a request whose response has nothing to show.</summary>
    /// <param name="path">The path below <c>/v3</c>.</param>
    /// <param name="request">The request.</param>
    public Task ChangeAsync(string path, JsonObject request) => http.SendAsync(HttpMethod.Post, $"v3/{path}", request);

    private static JsonObject Describe(KeyRange range)
    {
        var request = new JsonObject { ["key"] = Convert.ToBase64String(range.Start) };
        if (range.End.Length > 0)
        {
            request["range_end"] = Convert.ToBase64String(range.End);
        }

        return request;
    }

    /// <summary>Writes a number as text, since numbers of JavaScript have 53 bits.</summary>
    private static string Text(long number) => number.ToString(System.Globalization.CultureInfo.InvariantCulture);

    private static JsonObject Operation(string name, JsonObject change) => new() { [name] = change };

    private async Task<bool> ChangeAsync(byte[] key, long expectedRevision, params JsonNode[] operations)
    {
        var compare = new JsonObject
        {
            ["key"] = Convert.ToBase64String(key),
            ["target"] = "MOD",
            ["result"] = "EQUAL",
            ["mod_revision"] = expectedRevision,
        };
        var request = new JsonObject
        {
            ["compare"] = new JsonArray(compare),
            ["success"] = new JsonArray(operations),
        };
        return (await PostAsync("kv/txn", request, ApiJson.Default.TxnResponse, default)).Succeeded;
    }

    private Task<T> PostAsync<T>(string path, JsonObject request, JsonTypeInfo<T> type, CancellationToken cancellationToken) =>
        http.SendAsync(HttpMethod.Post, $"v3/{path}", request, type, cancellationToken);
}
