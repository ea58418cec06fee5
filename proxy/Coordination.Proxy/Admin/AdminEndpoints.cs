using System.Text.Encodings.Web;
using System.Text.Json;
using Coordination.Metrics;

namespace Coordination.Proxy;

/// <summary>Maps the endpoints for operators and monitoring.</summary>
internal static class AdminEndpoints
{
    /// <summary>Writes quotes and non-ASCII letters without escapes, for readability. The report is never embedded in HTML.</summary>
    private static readonly AdminJson Json = new(new JsonSerializerOptions(AdminJson.Default.Options)
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    });

    public static IEndpointConventionBuilder MapReport(IEndpointRouteBuilder endpoints, AdminView view) =>
        endpoints.MapGet("/admin", () => Results.Json(view.Report(), Json.AdminReport));

    public static IEndpointConventionBuilder MapMetrics(IEndpointRouteBuilder endpoints, PrometheusExporter exporter) =>
        endpoints.MapGet("/metrics", async () => Results.Text(await exporter.ScrapeAsync(), PrometheusText.ContentType));

    /// <summary>Maps the readiness check for load balancers.</summary>
    public static IEndpointConventionBuilder MapReadiness(IEndpointRouteBuilder endpoints, AdminView view, ProxyLifetime lifetime) =>
        endpoints.MapGet("/readyz", () => lifetime.AskIsStopping() ? NotReady("the proxy is stopping")
            : !view.IsReady ? NotReady("the registry has not responded yet")
            : !lifetime.IsListening ? NotReady("the ports are not open yet")
            : Results.Text("ok\n"));

    private static IResult NotReady(string reason) =>
        Results.Text($"not ready: {reason}\n", statusCode: StatusCodes.Status503ServiceUnavailable);
}
