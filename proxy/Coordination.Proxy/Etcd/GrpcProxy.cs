using Coordination.Metrics;
using Yarp.ReverseProxy.Forwarder;

namespace Coordination.Proxy;

/// <summary>Forwards calls to the members of etcd. Any thread.</summary>
internal sealed class GrpcProxy(
    IHttpForwarder forwarder, EtcdUpstream upstream, ProxyMembers members, GrpcProxyHealth health, PrometheusExporter metrics,
    KeyPrefix? prefix)
{
    private const string MetricsPath = "/proxy/metrics";
    private const string Unavailable = "14";

    /// <summary>Serves a request.</summary>
    public async Task ServeAsync(HttpContext http)
    {
        var isGrpc = http.Request.ContentType?.StartsWith("application/grpc", StringComparison.Ordinal) == true;
        if (isGrpc && http.Request.Path == ProxyMembers.ListPath)
        {
            await members.AnswerAsync(http);
            return;
        }

        if (http.Request.Path == GrpcProxyHealth.ClusterPath || http.Request.Path == GrpcProxyHealth.ProxyPath)
        {
            await health.AnswerAsync(http);
            return;
        }

        if (http.Request.Path == MetricsPath)
        {
            await Results.Text(await metrics.ScrapeAsync(), PrometheusText.ContentType).ExecuteAsync(http);
            return;
        }

        if (isGrpc && prefix?.Find(http.Request.Path) is var (request, response))
        {
            http.Request.ContentLength = null;
            http.Request.Body = new FrameReader(http.Request.Body, request);
            http.Response.Body = new FrameWriter(http.Response.Body, response);
        }

        GrpcReset.Install(http);
        var error = await forwarder.SendAsync(http, upstream.Url, upstream.Client, EtcdUpstream.ConfigOf(isGrpc), HttpTransformer.Default);
        if (error != ForwarderError.None && isGrpc && !http.Response.HasStarted)
        {
            http.Response.Clear();
            http.Response.ContentType = "application/grpc";
            http.Response.Headers["grpc-status"] = Unavailable;
            http.Response.Headers["grpc-message"] = "no member of the cluster answers";
        }
    }
}
