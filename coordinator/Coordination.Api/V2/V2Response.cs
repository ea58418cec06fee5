using System.Globalization;
using System.Text.Json.Nodes;
using Coordination.Api.Requests;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;

namespace Coordination.Api.V2;

/// <summary>Sends responses with etcd's headers. Thread-safe.</summary>
internal sealed class V2Response(LocalPartition partition)
{
    private const string Json = "application/json";

    /// <summary>Sets the headers of a response that depends on the state of the store.</summary>
    public void SetHeaders(HttpContext http, long index)
    {
        var status = partition.Replica.GetStatus();
        http.Response.ContentType = Json;
        SetCluster(http);
        http.Response.Headers["X-Etcd-Index"] = Text(index);
        http.Response.Headers["X-Raft-Index"] = Text((long)status.AppliedIndex);
        http.Response.Headers["X-Raft-Term"] = Text((long)partition.Term);
    }

    /// <summary>Sends an event as the whole response.</summary>
    public Task SendAsync(HttpContext http, NodeEvent change, byte[] json)
    {
        SetHeaders(http, change.Index);
        return SendAsync(http, change.IsCreation ? StatusCodes.Status201Created : StatusCodes.Status200OK, json);
    }

    /// <summary>Sends an error of a request for a node.</summary>
    public Task SendAsync(HttpContext http, V2Error error, long index)
    {
        http.Response.Headers["X-Etcd-Index"] = Text(index);
        return SendAsync(http, error.Status, V2Json.Write(error, index));
    }

    /// <summary>Sends JSON that does not depend on the state of the store.</summary>
    public Task SendAsync(HttpContext http, JsonObject json, int statusCode = StatusCodes.Status200OK) =>
        SendAsync(http, statusCode, V2Json.Write(json));

    /// <summary>Sends an error of a request for members, statistics or users.</summary>
    public Task SendAsync(HttpContext http, int statusCode, string message) =>
        SendAsync(http, statusCode, V2Json.Write(new JsonObject { ["message"] = message }, hasLineEnd: false));

    public void SetCluster(HttpContext http) =>
        http.Response.Headers["X-Etcd-Cluster-Id"] = partition.Identity.ClusterId.ToString("x", CultureInfo.InvariantCulture);

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private Task SendAsync(HttpContext http, int statusCode, byte[] json)
    {
        SetCluster(http);
        http.Response.ContentType = Json;
        http.Response.StatusCode = statusCode;
        http.Response.ContentLength = json.Length;
        return HttpMethods.IsHead(http.Request.Method)
            ? Task.CompletedTask
            : http.Response.Body.WriteAsync(json, http.RequestAborted).AsTask();
    }
}
