using System.Net.Http;
using Microsoft.AspNetCore.Http.Features;
using Yarp.ReverseProxy.Forwarder;

namespace Coordination.Proxy;

/// <summary>
/// Ends the gRPC calls of an instance that has failed. YARP resets their streams, which clients take for a cancellation that they must not
/// repeat. A call that ends with the status <c>UNAVAILABLE</c> is opened again, for example the watches of etcd's clients. One request.
/// </summary>
internal sealed class GrpcReset : IHttpResetFeature
{
    private const string Grpc = "application/grpc";
    private const string Unavailable = "14";

    /// <summary>HTTP/2's error code for a stream that is no longer needed (RFC 9113, section 7).</summary>
    private const int Cancel = 8;

    private readonly HttpContext _context;
    private readonly IHttpResetFeature _stream;

    private GrpcReset(HttpContext context, IHttpResetFeature stream)
    {
        _context = context;
        _stream = stream;
    }

    /// <summary>Replaces the reset of a request's stream, if it is a gRPC call.</summary>
    public static void Install(HttpContext context)
    {
        if (context.Request.ContentType?.StartsWith(Grpc, StringComparison.OrdinalIgnoreCase) is true
            && context.Features.Get<IHttpResetFeature>() is { } stream and not GrpcReset)
        {
            context.Features.Set<IHttpResetFeature>(new GrpcReset(context, stream));
        }
    }

    /// <inheritdoc/>
    public void Reset(int errorCode)
    {
        if (!_context.Response.HasStarted || _context.RequestAborted.IsCancellationRequested || IsCancelledByInstance())
        {
            _stream.Reset(errorCode);
            return;
        }

        _context.Response.AppendTrailer("grpc-status", Unavailable);
        _context.Response.AppendTrailer("grpc-message", $"{ProxyNames.Program}: The connection to the instance was lost.");
    }

    private bool IsCancelledByInstance()
    {
        var failure = _context.Features.Get<IForwarderErrorFeature>()?.Exception;
        while (failure is not null and not HttpProtocolException)
        {
            failure = failure.InnerException;
        }

        return failure is HttpProtocolException { ErrorCode: Cancel };
    }
}
