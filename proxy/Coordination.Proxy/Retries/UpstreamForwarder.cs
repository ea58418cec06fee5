using System.Net;
using System.Runtime.CompilerServices;
using Yarp.ReverseProxy.Forwarder;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>Wraps YARP's forwarder for hedging, mirroring, sign-ins, named ports and the spelling of the path. Any thread.</summary>
internal sealed class UpstreamForwarder(IHttpForwarder forwarder, Hedging hedging, GatewayRoutes gateway) : IHttpForwarder
{
    /// <summary>The default idle timeout of gRPC calls and event streams. It only frees those whose client has vanished.</summary>
    private static readonly TimeSpan StreamIdleTimeout = TimeSpan.FromDays(1);

    private static readonly UnusedHandler Unused = new();

    private readonly ConditionalWeakTable<HttpTransformer, UpstreamTransformer> _transformers = [];

    /// <inheritdoc/>
    public ValueTask<ForwarderError> SendAsync(
        HttpContext context, string destinationPrefix, HttpMessageInvoker httpClient, ForwarderRequestConfig requestConfig,
        HttpTransformer transformer) =>
        SendAsync(context, destinationPrefix, httpClient, requestConfig, transformer, CancellationToken.None);

    /// <inheritdoc/>
    public ValueTask<ForwarderError> SendAsync(
        HttpContext context, string destinationPrefix, HttpMessageInvoker httpClient, ForwarderRequestConfig requestConfig,
        HttpTransformer transformer, CancellationToken cancellationToken)
    {
        GrpcReset.Install(context);
        var call = context.Features.Get<UpstreamCall>();
        var recorder = AttemptRecorder.Find(context);
        if (recorder?.Proxied is { ProxiedDestination: { } chosen } proxied)
        {
            recorder.HasCall = call is not null;
            recorder.Begin(chosen);
            requestConfig = Adapt(requestConfig, context.Request, proxied, chosen);
        }

        if (call?.Selection?.Port is { } port)
        {
            // The protocol of the service is that of its main port.
            var isGrpc = context.Request.ContentType?.Split('+', ';')[0] == "application/grpc";
            requestConfig = isGrpc ? requestConfig with { Version = HttpVersion.Version20 } : requestConfig;
            var destination = context.GetReverseProxyFeature().ProxiedDestination!;
            destinationPrefix = DestinationTraits.FindAddress(destination, port) ?? destinationPrefix;
        }

        if (call is not (null or { Mirrored: null, Hedged: null, SignIn: null }))
        {
            httpClient = new Client(httpClient, context, hedging, call);
        }

        // Requests that an application forwards itself are not changed.
        if (recorder is not null || (context.Features.Get<IReverseProxyFeature>() is { } other && !gateway.Owns(other.Route.Config)))
        {
            transformer = _transformers.GetOrAdd(transformer, static inner => new(inner));
        }

        return forwarder.SendAsync(context, destinationPrefix, httpClient, requestConfig, transformer, cancellationToken);
    }

    private static ForwarderRequestConfig Adapt(
        ForwarderRequestConfig config, HttpRequest request, IReverseProxyFeature proxied, DestinationState destination)
    {
        if (DestinationTraits.FindHttpVersion(destination) is { } version && version != config.Version)
        {
            config = config with { Version = version };
        }

        return (ErrorResponses.IsGrpc(request) || CallOutcomes.IsEventStream(request.Headers.Accept))
            && ClusterPolicy.Of(proxied.Cluster.Config).IdleTimeout is null
            ? config with { ActivityTimeout = StreamIdleTimeout }
            : config;
    }

    /// <summary>Replaces the HTTP client for one request.</summary>
    private sealed class Client(HttpMessageInvoker client, HttpContext context, Hedging hedging, UpstreamCall call)
        : HttpMessageInvoker(Unused, disposeHandler: false)
    {
        public override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            call.Mirrored?.Begin(request);
            call.SignIn?.Attach(request, context.GetReverseProxyFeature().ProxiedDestination);
            return call.Hedged is { } hedged
                ? hedging.SendAsync(hedged, context, client, request, cancellationToken)
                : client.SendAsync(request, cancellationToken);
        }
    }

    /// <summary>The handler that the base class requires; never called.</summary>
    private sealed class UnusedHandler : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            throw new InvalidOperationException("Requests go to the client of the service.");
    }
}
