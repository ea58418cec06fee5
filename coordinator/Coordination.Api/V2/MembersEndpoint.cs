using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Coordination.Api.Access;
using Coordination.Api.Json;
using Coordination.Api.Local;
using Coordination.Api.Requests;
using Coordination.Partitioning.Access;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Api.V2;

/// <summary>Serves <c>/v2/members</c> and <c>/v2/machines</c> with the methods of the v3 API. Thread-safe.</summary>
internal sealed class MembersEndpoint(
    ClusterMembers members, LocalMethods methods, CallerIdentification callers, LocalPartition partition, V2Response response)
{
    private const string Json = "application/json";
    private const string Service = "/etcdserverpb.Cluster/";

    /// <summary>Answers <c>/v2/machines</c>: the client URLs of all members.</summary>
    public Task AnswerMachinesAsync(HttpContext http)
    {
        response.SetCluster(http);
        http.Response.ContentType = "text/plain; charset=utf-8";
        return http.Response.WriteAsync(
            string.Join(", ", members.All.SelectMany(static member => member.EndpointUrls)), http.RequestAborted);
    }

    /// <summary>Answers <c>/v2/members</c>.</summary>
    /// <param name="http">The request.</param>
    /// <param name="name">The part of the path after it: empty, <c>leader</c>, or the id of a member.</param>
    public async Task AnswerAsync(HttpContext http, string name)
    {
        try
        {
            await (http.Request.Method switch
            {
                "GET" or "HEAD" => ReadAsync(http, name),
                "POST" when name.Length == 0 => AddAsync(http),
                "PUT" when name.Length > 0 => UpdateAsync(http, name),
                "DELETE" when name.Length > 0 => RemoveAsync(http, name),
                _ => V2Routes.RefuseMethodAsync(http, name.Length == 0 ? "GET,POST" : "PUT,DELETE"),
            }).ConfigureAwait(false);
        }
        catch (BadHttpRequestException unreadable)
        {
            await response.SendAsync(http, unreadable.StatusCode, V2Refusals.Describe(unreadable)).ConfigureAwait(false);
        }
        catch (RpcException refusal)
        {
            var (status, message) = Translate(refusal.Status, name);
            await response.SendAsync(http, status, message).ConfigureAwait(false);
        }
        catch (Exception invalid) when (invalid is JsonException or InvalidOperationException)
        {
            await response.SendAsync(http, StatusCodes.Status400BadRequest, invalid.Message).ConfigureAwait(false);
        }
    }

    private static (int Status, string Message) Translate(Status refusal, string name) => refusal switch
    {
        _ when V2Refusals.IsAboutUser(refusal) => (StatusCodes.Status401Unauthorized, "Insufficient credentials"),
        _ when refusal.Detail == EtcdErrors.PeerUrlExists.Detail => (StatusCodes.Status409Conflict, "membership: peerURL exists"),
        _ when refusal.Detail == EtcdErrors.MemberUrlsInvalid.Detail => (StatusCodes.Status400BadRequest, "no valid URLs given"),
        { StatusCode: StatusCode.NotFound } => (StatusCodes.Status404NotFound, $"No such member: {name}"),
        _ => (StatusCodes.Status500InternalServerError, "Internal Server Error"),
    };

    private static ulong ReadId(string name) =>
        ulong.TryParse(name, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
            ? id
            : throw EtcdErrors.Refuse(EtcdErrors.MemberNotFound);

    private static JsonObject Describe(ulong id, string name, IEnumerable<string> peers, IEnumerable<string> clients) => new()
    {
        ["id"] = id.ToString("x", CultureInfo.InvariantCulture),
        ["name"] = name,
        ["peerURLs"] = JsonText.ListOf(peers),
        ["clientURLs"] = JsonText.ListOf(clients),
    };

    private static JsonObject Describe(Partitioning.Members.ClusterMember member) =>
        Describe(member.Id, member.Name, member.PeerUrls, member.EndpointUrls);

    private Task ReadAsync(HttpContext http, string name)
    {
        if (name.Length == 0)
        {
            return response.SendAsync(http, new JsonObject { ["members"] = new JsonArray([.. members.All.Select(Describe)]) });
        }

        if (name != "leader")
        {
            return response.SendAsync(http, StatusCodes.Status404NotFound, "Not found");
        }

        return members.Find(partition.Replica.GetStatus().Leader) is { } leader
            ? response.SendAsync(http, Describe(leader))
            : response.SendAsync(http, StatusCodes.Status503ServiceUnavailable, "During election");
    }

    private async Task AddAsync(HttpContext http)
    {
        if (await ReadUrlsAsync(http).ConfigureAwait(false) is not { } urls)
        {
            return;
        }

        var added = await CallAsync<MemberAddRequest, MemberAddResponse>(http, "MemberAdd", new MemberAddRequest { PeerURLs = { urls } })
            .ConfigureAwait(false);
        var member = Describe(added.Member.ID, added.Member.Name, added.Member.PeerURLs, added.Member.ClientURLs);
        await response.SendAsync(http, member, StatusCodes.Status201Created).ConfigureAwait(false);
    }

    private async Task UpdateAsync(HttpContext http, string name)
    {
        if (await ReadUrlsAsync(http).ConfigureAwait(false) is { } urls)
        {
            await CallAsync<MemberUpdateRequest, MemberUpdateResponse>(
                http, "MemberUpdate", new MemberUpdateRequest { ID = ReadId(name), PeerURLs = { urls } }).ConfigureAwait(false);
            response.SetCluster(http);
            http.Response.StatusCode = StatusCodes.Status204NoContent;
        }
    }

    private async Task RemoveAsync(HttpContext http, string name)
    {
        await CallAsync<MemberRemoveRequest, MemberRemoveResponse>(http, "MemberRemove", new MemberRemoveRequest { ID = ReadId(name) })
            .ConfigureAwait(false);
        response.SetCluster(http);
        http.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    private async Task<TResponse> CallAsync<TRequest, TResponse>(HttpContext http, string method, TRequest request)
    {
        var caller = await callers.IdentifyAsync(http.Features).ConfigureAwait(false);
        return await methods.CallAsync<TRequest, TResponse>(Service + method, request, caller).ConfigureAwait(false);
    }

    /// <summary>Reads the peer URLs of a member. Returns null after an error was sent.</summary>
    private async Task<string[]?> ReadUrlsAsync(HttpContext http)
    {
        if (http.Request.ContentType?.StartsWith(Json, StringComparison.OrdinalIgnoreCase) != true)
        {
            await response.SendAsync(
                http, StatusCodes.Status415UnsupportedMediaType, $"Bad Content-Type {http.Request.ContentType}, accept {Json}")
                .ConfigureAwait(false);
            return null;
        }

        using var body = await JsonDocument.ParseAsync(http.Request.Body, cancellationToken: http.RequestAborted).ConfigureAwait(false);
        return body.RootElement.TryGetProperty("peerURLs", out var urls)
            ? [.. urls.EnumerateArray().Select(static url => url.GetString() ?? string.Empty)]
            : [];
    }
}
