using Coordination.Api.Access;
using Coordination.Api.Applications;
using Coordination.Api.Audit;
using Coordination.Api.Calls;
using Coordination.Api.Watching;
using Coordination.Client;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Grpc.Core;
using Caller = Coordination.Api.Access.Caller;
using WatchOwner = Coordination.Api.Watching.WatchOwner;

namespace Coordination.Api.Local;

/// <summary>
/// Carries calls of a client within this process to the methods that serve clients, as the messages they are: what the server does for its
/// clients by means of the client library. They are no calls of clients, and are not counted as such. All are made for one user.
/// </summary>
/// <remarks>Has what recipes need: methods of one message in and one out, renewals of leases, and watches.</remarks>
internal sealed class LocalCalls(LocalMethods methods, WatchService watches, LeaderMonitor leaders, Caller caller, AuditLog? audit = null)
    : CallInvoker
{
    /// <summary>A placeholder for this node in the client's options. The client never connects to it.</summary>
    private static readonly Uri Address = new("http://in-process");

    private static readonly Task<Metadata> NoHeaders = Task.FromResult(Metadata.Empty);

    public KeyUses? Uses { get; init; }

    /// <summary>A client of this node.</summary>
    public CoordinationClient CreateClient(Func<IFeedLimit>? feedLimits = null) =>
        new(new CoordinationClientOptions { Endpoints = { Address }, CallInvokers = _ => this, FeedLimits = feedLimits });

    /// <inheritdoc/>
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        new(
            InvokeAsync<TRequest, TResponse>(method.FullName, request, options),
            NoHeaders, static () => Status.DefaultSuccess, static () => Metadata.Empty, static () => { });

    /// <inheritdoc/>
    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options)
    {
        if (typeof(TRequest) != typeof(WatchRequest))
        {
            return Open(methods.GetStream<TRequest, TResponse>(method.FullName), options);
        }

        var client = new WatchOwner(NeedsLeader(options)) { FindRefusal = caller.FindReadRefusal, Access = caller.OpenStream() };
        var call = new LocalWatch(watches, client, options.CancellationToken);
        object carried = new AsyncDuplexStreamingCall<WatchRequest, WatchResponse>(
            call, call, NoHeaders, static () => Status.DefaultSuccess, static () => Metadata.Empty, call.Dispose);
        return (AsyncDuplexStreamingCall<TRequest, TResponse>)carried;
    }

    /// <inheritdoc/>
    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => throw NotCarried(method);

    /// <inheritdoc/>
    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) => throw NotCarried(method);

    /// <inheritdoc/>
    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) => throw NotCarried(method);

    private static bool NeedsLeader(CallOptions options) => options.Headers?.GetValue("hasleader") == "true";

    private static NotSupportedException NotCarried(IMethod method) =>
        new($"Calls of {method.FullName} are not made within the process.");

    private AsyncDuplexStreamingCall<TRequest, TResponse> Open<TRequest, TResponse>(
        LocalStreamMethod<TRequest, TResponse> method, CallOptions options)
    {
        Admit(options);
        var call = new LocalStream<TRequest, TResponse>(method, caller, options.CancellationToken);
        return new AsyncDuplexStreamingCall<TRequest, TResponse>(
            call, call, NoHeaders, static () => Status.DefaultSuccess, static () => Metadata.Empty, call.Dispose);
    }

    private async Task<TResponse> InvokeAsync<TRequest, TResponse>(string path, TRequest request, CallOptions options)
        where TRequest : class
    {
        Admit(options);
        Uses?.OnLocalCall(request);
        var record = audit?.BeginLocal(path, request, caller);
        var call = methods.CallAsync<TRequest, TResponse>(path, request, caller);
        call = record is null ? call : ObserveAsync(record, call);
        return await call.WaitAsync(options.CancellationToken).ConfigureAwait(false);
    }

    private static async Task<TResponse> ObserveAsync<TResponse>(AuditedCall record, Task<TResponse> call)
    {
        try
        {
            var response = await call.ConfigureAwait(false);
            await record.SucceedAsync(response).ConfigureAwait(false);
            return response;
        }
        catch (RpcException refusal)
        {
            await record.FailAsync(refusal.Status).ConfigureAwait(false);
            throw;
        }
    }

    private void Admit(CallOptions options)
    {
        if (NeedsLeader(options) && !leaders.HasLeader)
        {
            throw EtcdErrors.Refuse(EtcdErrors.NoLeader);
        }
    }
}
