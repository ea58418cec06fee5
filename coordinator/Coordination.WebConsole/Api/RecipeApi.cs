using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Coordination.WebConsole.Keys;

namespace Coordination.WebConsole.Api;

/// <summary>Calls that only the coordinator has, below <c>/v1</c>.</summary>
internal sealed class RecipeApi(HttpApi http)
{
    /// <summary>Lists the services with a text in their name, or in the id or address of an instance.</summary>
    public async Task<ServiceName[]> GetServicesAsync(string search, CancellationToken cancellationToken) =>
        (await GetAsync($"services?health=true{Search(search)}", ApiJson.Default.ListNamesResponse, cancellationToken)).Services;

    /// <summary>Lists the services with problems, and a few others.</summary>
    public async Task<ListNamesResponse> GetFirstServicesAsync(int maxHealthy, CancellationToken cancellationToken)
    {
        try
        {
            return await GetAsync($"services?max_healthy={maxHealthy}", ApiJson.Default.ListNamesResponse, cancellationToken);
        }
        catch (ApiException unknown) when (unknown.Message.StartsWith("max_healthy", StringComparison.Ordinal))
        {
            // An earlier release, which coordctl ui can show.
            return await GetAsync("services?health=true", ApiJson.Default.ListNamesResponse, cancellationToken);
        }
    }

    /// <summary>Lists some instances of a service. Those with problems come first, including those of <paramref name="first"/>.</summary>
    public async Task<QueryResponse> GetInstancesAsync(
        string service, string search, IEnumerable<string> first, int offset, int limit, CancellationToken cancellationToken)
    {
        var path = $"services/{Escape(service)}?all=true&offset={offset}&limit={limit}{Search(search)}";
        try
        {
            var order = $"&problems_first=true{string.Concat(first.Select(static id => $"&first={Escape(id)}"))}";
            return await GetAsync(path + order, ApiJson.Default.QueryResponse, cancellationToken);
        }
        catch (ApiException unknown) when (unknown.Message.StartsWith("problems_first", StringComparison.Ordinal))
        {
            // An earlier release, which coordctl ui can show.
            var found = await GetAsync(path, ApiJson.Default.QueryResponse, cancellationToken);
            found.Unhealthy = (uint)found.Instances.Count(static instance => instance.Draining || instance.Status == "critical");
            return found;
        }
    }

    public Task<ListUsageResponse> GetUsageAsync(CancellationToken cancellationToken) =>
        GetAsync("applications", ApiJson.Default.ListUsageResponse, cancellationToken);

    /// <summary>Changes the weight of an instance, or whether it is draining.</summary>
    public Task UpdateAsync(string service, string id, JsonObject change) =>
        SendAsync(HttpMethod.Post, $"services/{Escape(service)}/instances/{Escape(id)}/update", change);

    public Task DrainAsync(string service, string id) => UpdateAsync(service, id, new JsonObject { ["draining"] = true });

    /// <summary>Registers an instance that stays until it is deregistered.</summary>
    public Task RegisterAsync(string service, string id, string address, string port, string check) => http.SendAsync(
        HttpMethod.Put, $"v1/services/{Escape(service)}/instances/{Escape(id)}", new JsonObject
        {
            ["address"] = address,
            ["port"] = port.Length > 0 ? port : "0",
            ["permanent"] = true,
            ["metadata"] = check.Length > 0 ? new JsonObject { ["check"] = check } : [],
        });

    public Task DeregisterAsync(string service, string id) =>
        SendAsync(HttpMethod.Delete, $"services/{Escape(service)}/instances/{Escape(id)}");

    /// <summary>Lists the next queues.</summary>
    /// <param name="from">Where to begin; empty for the first queue.</param>
    /// <param name="limit">The maximum number of queues.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    public Task<ListQueuesResponse> ListQueuesAsync(byte[] from, int limit, CancellationToken cancellationToken) =>
        GetAsync($"queues?from={Escape(from)}&limit={limit}", ApiJson.Default.ListQueuesResponse, cancellationToken);

    public Task<CountResponse> CountAsync(string queue, CancellationToken cancellationToken) =>
        GetAsync($"queues/{Escape(queue)}", ApiJson.Default.CountResponse, cancellationToken);

    public Task<ListMessagesResponse> ListMessagesAsync(string queue, int limit, CancellationToken cancellationToken) =>
        GetAsync($"queues/{Escape(queue)}/messages?limit={limit}", ApiJson.Default.ListMessagesResponse, cancellationToken);

    /// <summary>Requeues each dead letter once.</summary>
    public async Task RequeueAllAsync(string queue)
    {
        var path = $"v1/queues/{Escape(queue)}/requeue";
        var next = 0L;
        do
        {
            var request = new JsonObject { ["from"] = next };
            next = (await http.SendAsync(HttpMethod.Post, path, request, ApiJson.Default.RequeueAllResponse)).Next;
        }
        while (next > 0);
    }

    public Task RequeueAsync(string queue, long sequence) =>
        SendAsync(HttpMethod.Post, $"queues/{Escape(queue)}/dead-letters/{sequence}/requeue");

    public Task DeleteDeadLetterAsync(string queue, long sequence) =>
        SendAsync(HttpMethod.Delete, $"queues/{Escape(queue)}/dead-letters/{sequence}");

    public Task<GetHistoryResponse> GetHistoryAsync(string document, CancellationToken cancellationToken) =>
        GetAsync($"config/{Escape(document)}/history", ApiJson.Default.GetHistoryResponse, cancellationToken);

    /// <summary>Publishes a version if the expected one is still in force.</summary>
    public Task PublishAsync(string document, string text, long expectedVersion) => http.SendAsync(
        HttpMethod.Put, $"v1/config/{Escape(document)}", new JsonObject { ["text"] = text, ["expected_version"] = expectedVersion });

    /// <summary>Publishes a version for instances with a label.</summary>
    public Task PublishGrayAsync(string document, string text, string label, string[] values) => http.SendAsync(
        HttpMethod.Put, $"v1/config/{Escape(document)}/gray", new JsonObject
        {
            ["text"] = text,
            ["labels"] = new JsonObject
            {
                [label] = new JsonObject { ["values"] = new JsonArray([.. values.Select(value => (JsonNode)value)]) },
            },
        });

    public Task RollBackAsync(string document, long version) =>
        SendAsync(HttpMethod.Post, $"config/{Escape(document)}/rollback", new JsonObject { ["version"] = version });

    public Task PromoteAsync(string document) => SendAsync(HttpMethod.Post, $"config/{Escape(document)}/gray/promote");

    public Task EndGrayAsync(string document) => SendAsync(HttpMethod.Delete, $"config/{Escape(document)}/gray");

    /// <summary>Explains the route of a request by an unpublished text, or by the version in force if the text is null.</summary>
    public Task<ExplainRouteResponse> ExplainRouteAsync(
        string document, string? text, string method, string url, IEnumerable<string> headers, bool documentRoutesOnly)
    {
        var request = new JsonObject
        {
            ["url"] = url,
            ["method"] = method,
            ["headers"] = new JsonArray([.. headers.Select(static header => JsonValue.Create(header))]),
            ["document_routes_only"] = documentRoutesOnly,
        };
        if (text is not null)
        {
            request["text"] = text;
        }

        return http.SendAsync(HttpMethod.Post, $"v1/config/{Escape(document)}/explain", request, ApiJson.Default.ExplainRouteResponse);
    }

    public async Task<Partition[]> GetPartitionsAsync(CancellationToken cancellationToken) =>
        (await GetAsync("partitions", ApiJson.Default.ListPartitionsResponse, cancellationToken)).Partitions;

    public Task CreatePartitionAsync(byte[] prefix) =>
        SendAsync(HttpMethod.Post, "partitions", new JsonObject { ["prefix"] = Convert.ToBase64String(prefix) });

    public Task DropPartitionAsync(uint id) => SendAsync(HttpMethod.Delete, $"partitions/{id}");

    public Task MoveLeaderAsync(uint id, ulong member) => SendAsync(
        HttpMethod.Post, $"partitions/{id}/leader",
        new JsonObject { ["member_id"] = member.ToString(System.Globalization.CultureInfo.InvariantCulture) });

    /// <summary>Lists the next entries of a folder of keys.</summary>
    /// <param name="query">The keys to list.</param>
    /// <param name="from">Where to begin; empty for the first entry.</param>
    /// <param name="limit">The maximum number of entries; 0 for the server's default.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    public Task<ListFolderResponse> ListFolderAsync(
        KeyQuery query, byte[] from, int limit, CancellationToken cancellationToken) => GetAsync(
        $"keys?prefix={Escape(query.Prefix)}&from={Escape(from)}&limit={limit}{query.At.Query}"
            + (query.IsSearch ? $"&contains={Escape(query.Contains)}" : null),
        ApiJson.Default.ListFolderResponse, cancellationToken);

    /// <summary>Divides the keys with a prefix by their partitions.</summary>
    public async Task<KeyPart[]> GetPartsAsync(byte[] prefix, CancellationToken cancellationToken) =>
        (await GetAsync($"keys/parts?prefix={Escape(prefix)}", ApiJson.Default.ListPartsResponse, cancellationToken)).Parts;

    /// <summary>Returns the revision of a state in the partition of a key; 0 for the newest.</summary>
    public async Task<long> GetRevisionAsync(byte[] key, Moment at, CancellationToken cancellationToken) => at.Time is null
        ? at.Revision ?? 0
        : (await GetAsync($"keys/revisions?key={Escape(key)}{at.Query}", ApiJson.Default.GetRevisionsResponse, cancellationToken)).Revision;

    /// <summary>Returns the time of each revision in the partition of a key; empty texts for unknown ones.</summary>
    public async Task<string[]> GetTimesAsync(byte[] key, IEnumerable<long> revisions, CancellationToken cancellationToken)
    {
        var query = string.Concat(revisions.Select(static revision => $"&revision={revision}"));
        return (await GetAsync($"keys/revisions?key={Escape(key)}{query}", ApiJson.Default.GetRevisionsResponse, cancellationToken)).Times;
    }

    /// <summary>
    /// Returns the entries in the audit logs of all members for some revisions; null if the server has no log or the user may not read it.
    /// </summary>
    public async Task<ListEntriesResponse?> FindAuditAsync(IEnumerable<long> revisions, CancellationToken cancellationToken)
    {
        try
        {
            var query = string.Join('&', revisions.Select(static revision => $"revision={revision}"));
            return await GetAsync($"audit?all_members=true&limit=10000&{query}", ApiJson.Default.ListEntriesResponse, cancellationToken);
        }
        catch (ApiException missing) when (!missing.IsUnavailable)
        {
            return null;
        }
    }

    /// <summary>Returns the newest entries of a timeline that overlap a period.</summary>
    public Task<GetTimelineResponse> GetTimelineAsync(
        string name, DateTimeOffset from, DateTimeOffset? to, int limit, CancellationToken cancellationToken) => GetAsync(
        $"timeline?name={Escape(name)}&from={StoredTime.Write(from)}&limit={limit}"
            + (to is { } end ? $"&to={StoredTime.Write(end)}" : null),
        ApiJson.Default.GetTimelineResponse, cancellationToken);

    /// <summary>Lists the names after another one that have entries since a time, and at least so many abnormal endings.</summary>
    public Task<ListTimelinesResponse> ListTimelinesAsync(
        string prefix, DateTimeOffset from, int minAbnormal, string after, CancellationToken cancellationToken) => GetAsync(
        $"timelines?prefix={Escape(prefix)}&from={StoredTime.Write(from)}&min_abnormal={minAbnormal}&after={Escape(after)}",
        ApiJson.Default.ListTimelinesResponse, cancellationToken);

    private static string Search(string text) => text.Length == 0 ? string.Empty : $"&search={Escape(text)}";

    private static string Escape(string name) => Uri.EscapeDataString(name);

    private static string Escape(byte[] key) => Escape(Convert.ToBase64String(key));

    private Task<T> GetAsync<T>(string path, JsonTypeInfo<T> type, CancellationToken cancellationToken) =>
        http.SendAsync(HttpMethod.Get, $"v1/{path}", null, type, cancellationToken);

    private Task<string> SendAsync(HttpMethod method, string path, JsonObject? body = null) =>
        http.SendAsync(method, $"v1/{path}", method == HttpMethod.Post ? body ?? [] : body);
}
