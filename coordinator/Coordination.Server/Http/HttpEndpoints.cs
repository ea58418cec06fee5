using Coordination.Api;
using Coordination.Api.Admission;
using Coordination.Partitioning.Members;
using Coordination.Replication;

namespace Coordination.Server.Http;

/// <summary>What a node answers to plain HTTP besides gRPC: on the client ports and on those for metrics alike.</summary>
internal static class HttpEndpoints
{
    /// <summary>The cluster's version before the node knows the members, as in etcd.</summary>
    private const string NotDecided = "not_decided";

    /// <summary>Maps the endpoints. Other methods than GET are refused with 405 by the routing.</summary>
    public static void MapHttpEndpoints(this IEndpointRouteBuilder endpoints)
    {
        var services = endpoints.ServiceProvider;
        var health = services.GetRequiredService<NodeHealth>();
        var metrics = services.GetRequiredService<HealthMetrics>();
        var members = services.GetRequiredService<ClusterMembers>();
        endpoints.MapGet("/version", context => AnswerVersionAsync(context, members)).WithMetadata(CallPolicies.Metrics);
        endpoints.MapGet(HealthEndpoint.Path, services.GetRequiredService<HealthEndpoint>().AnswerAsync).WithMetadata(CallPolicies.Probe);
        ProbeEndpoint.Live(health, metrics).Map(endpoints);
        ProbeEndpoint.Ready(health, metrics).Map(endpoints);
        var replica = services.GetRequiredService<PartitionReplica>();
        var options = services.GetRequiredService<NodeOptions>();
        endpoints.Map(DebugVariables.Path, context => DebugVariables.AnswerAsync(context, replica, options));
        var exporter = services.GetRequiredService<PrometheusExporter>();
        endpoints.MapGet("/metrics", context => AnswerMetricsAsync(context, exporter)).WithMetadata(CallPolicies.Metrics);
        endpoints.MapGet(HistoryEndpoint.Path, services.GetRequiredService<HistoryEndpoint>().AnswerAsync);
    }

    /// <summary>Answers <c>/version</c>.</summary>
    public static Task AnswerVersionAsync(HttpContext context, ClusterMembers members)
    {
        var cluster = members.IsOpen ? members.Version.Current.ToString() : NotDecided;
        context.Response.ContentType = "application/json";
        return context.Response.WriteAsync(
            $$"""{"etcdserver":"{{EtcdVersion.Server}}","etcdcluster":"{{cluster}}","storage":"{{EtcdVersion.Storage}}"}""",
            context.RequestAborted);
    }

    private static async Task AnswerMetricsAsync(HttpContext context, PrometheusExporter exporter)
    {
        context.Response.ContentType = PrometheusText.ContentType;
        await context.Response.WriteAsync(await exporter.ScrapeAsync(), context.RequestAborted);
    }
}
