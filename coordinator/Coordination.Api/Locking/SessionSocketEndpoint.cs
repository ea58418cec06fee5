using Coordination.Api.Access;
using Coordination.Api.Admission;
using Coordination.Api.Calls;
using Coordination.Api.Json;
using Coordination.Client;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Grpc.Core;
using Microsoft.AspNetCore.WebSockets;
using Microsoft.Extensions.Options;

namespace Coordination.Api.Locking;

/// <summary>
/// Serves sessions on WebSockets. After the sign-in, a socket is a call of the same method as a lock stream of gRPC. Its methods are set
/// before the node serves clients. Thread-safe.
/// </summary>
internal sealed class SessionSocketEndpoint(BasicSignIn basic, IHostApplicationLifetime lifetime, ILoggerFactory loggers)
{
    public BoundMethod<AuthenticateRequest, AuthenticateResponse>? SignIn { get; set; }

    public BoundStream<LockStreamRequest, LockStreamResponse>? Attach { get; set; }

    public void Map(IEndpointRouteBuilder endpoints)
    {
        var upgrade = new WebSocketMiddleware(
            ServeAsync, Options.Create(new WebSocketOptions { KeepAliveInterval = TimeSpan.Zero }), loggers);
        endpoints.Map(WebSocketUpgrade.Path, upgrade.Invoke).WithMetadata(CallPolicies.SessionSocket);
    }

    /// <summary>Browsers apply no CORS to WebSockets, and would send their user's client certificate for any page.</summary>
    private static bool IsFromOtherOrigin(HttpRequest request) => request.Headers.Origin.Any(text =>
        !Uri.TryCreate(text, UriKind.Absolute, out var origin)
        || !Uri.TryCreate($"{origin.Scheme}://{request.Host}", UriKind.Absolute, out var own) || origin.Authority != own.Authority);

    private static Status? FindRefusal(HttpContext http) =>
        !ClientPort.Has(http) ? new Status(StatusCode.NotFound, $"there is no {http.Request.Method} {WebSocketUpgrade.Path}")
        : IsFromOtherOrigin(http.Request) ? new Status(StatusCode.PermissionDenied, "a web page of another origin cannot open a session")
        : !http.WebSockets.IsWebSocketRequest || !http.WebSockets.WebSocketRequestedProtocols.Contains(WebSocketUpgrade.Protocol)
            ? new Status(StatusCode.InvalidArgument, $"{WebSocketUpgrade.Path} needs a WebSocket of protocol {WebSocketUpgrade.Protocol}")
        : null;

    private async Task ServeAsync(HttpContext http)
    {
        if (FindRefusal(http) is { } refusal)
        {
            await JsonCall.RefuseAsync(http, RecipeJson.Instance, refusal).ConfigureAwait(false);
            return;
        }

        await basic.AcceptAsync(http).ConfigureAwait(false);
        using var upgraded = await http.WebSockets.AcceptWebSocketAsync(WebSocketUpgrade.Protocol).ConfigureAwait(false);
        var socket = new SessionSocket(upgraded, Attach!.Counters, TimeProvider.System);
        await socket.EndAsync(await RunAsync(socket, http).ConfigureAwait(false)).ConfigureAwait(false);
    }

    private async Task<Status> RunAsync(SessionSocket socket, HttpContext http)
    {
        try
        {
            var hello = await socket.ReadHelloAsync(lifetime.ApplicationStopping).ConfigureAwait(false);
            await IdentifyAsync(hello, http).ConfigureAwait(false);
            http.Request.Headers[CallBoundary.RequireLeaderHeader] = "true";
            await Attach!.ServeAsync(socket, socket, http.Features, http.RequestAborted).ConfigureAwait(false);
            return Status.DefaultSuccess;
        }
        catch (RpcException refusal)
        {
            return refusal.Status;
        }
        catch (Exception ended) when (ended is OperationCanceledException or IOException)
        {
            return EtcdErrors.Stopped;
        }
    }

    /// <summary>Turns the credentials of a hello into the header that identifies the caller of every method.</summary>
    private async Task IdentifyAsync(SessionHello hello, HttpContext http)
    {
        if (hello.Token.Length > 0)
        {
            http.Request.Headers[CallerIdentification.TokenHeader] = hello.Token;
        }
        else if (hello.User.Length > 0)
        {
            try
            {
                var signedIn = await SignIn!(new() { Name = hello.User, Password = hello.Password }, http.Features).ConfigureAwait(false);
                http.Request.Headers[CallerIdentification.TokenHeader] = signedIn.Token;
                http.Features.Set(new SessionSignIn(signedIn.Token));
            }
            catch (RpcException refusal) when (EtcdErrors.Is(refusal, EtcdErrors.AuthNotEnabled))
            {
                // The session has no user.
            }
        }
    }
}
