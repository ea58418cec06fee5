namespace Coordination.Client.Tests.Servers;

/// <summary>The lease service of a <see cref="FakeServer"/>.</summary>
public sealed class FakeLeases(FakeUsers users) : Etcd.Lease.LeaseBase
{
    private readonly Channel<KeepAliveCall> _calls = Channel.CreateUnbounded<KeepAliveCall>();

    private long _leases;

    /// <summary>Gets the number of leases that the server chose an id for.</summary>
    public long Granted => Interlocked.Read(ref _leases);

    /// <summary>Gets or sets a value that indicates whether new streams get no response.</summary>
    public bool IsSilent { get; set; }

    public override Task<Etcd.LeaseGrantResponse> LeaseGrant(Etcd.LeaseGrantRequest request, ServerCallContext context) =>
        Task.FromResult(new Etcd.LeaseGrantResponse
        {
            Header = new Etcd.ResponseHeader(),
            ID = request.ID == 0 ? Interlocked.Increment(ref _leases) : request.ID,
            TTL = request.TTL,
        });

    public override Task<Etcd.LeaseRevokeResponse> LeaseRevoke(Etcd.LeaseRevokeRequest request, ServerCallContext context) =>
        Task.FromResult(new Etcd.LeaseRevokeResponse { Header = new Etcd.ResponseHeader() });

    public override async Task LeaseKeepAlive(
        IAsyncStreamReader<Etcd.LeaseKeepAliveRequest> requestStream,
        IServerStreamWriter<Etcd.LeaseKeepAliveResponse> responseStream,
        ServerCallContext context)
    {
        users.Check(context);

        // A client tests a new stream with the lease 0.
        while (await requestStream.MoveNext(context.CancellationToken) && requestStream.Current.ID == 0)
        {
            await (IsSilent ? new TaskCompletionSource().Task : responseStream.WriteAsync(new(), CancellationToken.None))
                .WaitAsync(context.CancellationToken);
        }

        var call = new KeepAliveCall(requestStream, requestStream.Current.ID) { Peer = context.Peer };
        _calls.Writer.TryWrite(call);
        await call.Serve(responseStream, context.CancellationToken);
    }

    /// <summary>Returns the next stream on which a client sends a renewal.</summary>
    public Task<KeepAliveCall> NextCall() => _calls.Reader.ReadAsync(TestLimits.Token).AsTask();
}
