using System.Text.Json;
using System.Text.Json.Nodes;
using Coordination.Api.Calls;
using Coordination.Api.Json;
using Coordination.Replication;
using Coordination.Server.Hosting;
using Coordination.Server.Metrics;

namespace Coordination.Server.Http;

/// <summary>
/// <c>/debug/vars</c>: variables of the process as one JSON object, in the form of Go's expvar package, by etcd's names. Fields that have
/// no counterpart here are left out.
/// </summary>
internal static class DebugVariables
{
    public const string Path = "/debug/vars";

    /// <summary>Answers a request. As in etcd only the client ports serve the variables, since the arguments are among them.</summary>
    public static async Task AnswerAsync(HttpContext context, PartitionReplica replica, NodeOptions options)
    {
        if (!ClientPort.Has(context))
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        // The routing would leave other methods to the handler of unknown gRPC calls, whose paths have two segments, too.
        if (!HttpMethods.IsGet(context.Request.Method))
        {
            context.Response.StatusCode = StatusCodes.Status405MethodNotAllowed;
            context.Response.Headers.Allow = HttpMethods.Get;
            return;
        }

        context.Response.ContentType = "application/json; charset=utf-8";
        var variables = new JsonObject { ["cmdline"] = DescribeCommandLine(options) };
        if (ProcessMetrics.FindDescriptorLimit() is { } limit)
        {
            variables["file_descriptor_limit"] = limit;
        }

        variables["memstats"] = DescribeMemory(GC.GetGCMemoryInfo(), GC.GetTotalMemory(forceFullCollection: false));
        variables["raft.status"] = Describe(replica.GetStatus());
        await using var json = new Utf8JsonWriter(context.Response.BodyWriter, new JsonWriterOptions { Indented = true });
        variables.WriteTo(json);
    }

    /// <summary>
    /// Lists the arguments of the server program. Those of an application that embeds the node may contain secrets, and those of a member
    /// with the built-in CA a join token.
    /// </summary>
    private static JsonArray DescribeCommandLine(NodeOptions options) =>
        JsonText.ListOf(NodeProcess.IsProgram && options.Trust is null ? Environment.GetCommandLineArgs() : []);

    private static JsonObject DescribeMemory(GCMemoryInfo collection, long allocated) => new()
    {
        ["Alloc"] = allocated,
        ["TotalAlloc"] = GC.GetTotalAllocatedBytes(),
        ["Sys"] = Environment.WorkingSet,
        ["HeapAlloc"] = allocated,
        ["HeapSys"] = collection.TotalCommittedBytes,
        ["HeapInuse"] = collection.HeapSizeBytes,
        ["PauseTotalNs"] = (long)GC.GetTotalPauseDuration().TotalNanoseconds,
        ["NumGC"] = GC.CollectionCount(0),
    };

    private static JsonObject Describe(ReplicaStatus status) => new()
    {
        ["id"] = $"{status.Id:x}",
        ["term"] = status.Term,
        ["commit"] = status.CommittedIndex,
        ["lead"] = $"{status.Leader:x}",
        ["raftState"] = status.IsLeader ? "StateLeader" : status.Leader != 0 ? "StateFollower" : "StateCandidate",
        ["applied"] = status.AppliedIndex,
    };
}
