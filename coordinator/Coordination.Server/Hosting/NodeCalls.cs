using System.Net;
using Coordination.Api.Local;
using Coordination.Client;
using Coordination.Replication;
using Grpc.Core;

namespace Coordination.Server.Hosting;

/// <summary>
/// Carries the calls of a client to a node in the same process. The client can exist before the node: until the node has started, calls are
/// refused in a way that makes the client repeat them. The client has the permissions of the user root. Thread-safe.
/// </summary>
internal sealed class NodeCalls : CallInvoker
{
    /// <summary>A placeholder. The client never connects to it.</summary>
    private static readonly Uri Address = new("http://in-process");

    private volatile Attachment? _node;

    /// <summary>Gets the status from which clients know that a request was not processed, so that they also repeat writes.</summary>
    public static Status NotStarted { get; } = new(StatusCode.Unavailable, "etcdserver: no leader");

    /// <summary>Gets or sets the call invoker to use while there is no node, or while its disk is full or hung.</summary>
    public CallInvoker? Fallback { get; set; }

    /// <summary>Returns a client of the node.</summary>
    /// <param name="loggers">The client's loggers; null for none.</param>
    /// <param name="getOwnAddress">Returns the address at which other machines reach this process.</param>
    /// <param name="prefix">The client's namespace.</param>
    public CoordinationClient CreateClient(ILoggerFactory? loggers, Func<IPAddress> getOwnAddress, Key prefix = default) =>
        new(new CoordinationClientOptions
        {
            Endpoints = { Address },
            CallInvokers = _ => this,
            GetOwnAddress = getOwnAddress,
            LoggerFactory = loggers,
            Namespace = prefix,
        });

    /// <summary>Sends all calls to a node; null when it stops.</summary>
    public void Attach(CoordinatorNode? node) => _node =
        node is null ? null : new(node.Services.GetRequiredService<LocalClients>().CreateCalls("root"), node.Foundation.Store.Default);

    /// <inheritdoc/>
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        Choose().AsyncUnaryCall(method, host, options, request);

    /// <inheritdoc/>
    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) =>
        Choose().AsyncDuplexStreamingCall(method, host, options);

    /// <inheritdoc/>
    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        Choose().AsyncServerStreamingCall(method, host, options, request);

    /// <inheritdoc/>
    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) =>
        Choose().AsyncClientStreamingCall(method, host, options);

    /// <inheritdoc/>
    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        Choose().BlockingUnaryCall(method, host, options, request);

    private CallInvoker Choose() => _node is { } node && !(node.Home.IsBypassed && Fallback is not null)
        ? node.Calls
        : Fallback ?? throw new RpcException(NotStarted);

    private sealed record Attachment(CallInvoker Calls, PartitionReplica Home);
}
