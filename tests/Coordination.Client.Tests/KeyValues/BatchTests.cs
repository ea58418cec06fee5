using Coordination.Client.Tests.Servers;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core.Interceptors;

namespace Coordination.Client.Tests.KeyValues;

/// <summary>Concurrent writes share calls, and still behave like separate ones.</summary>
public sealed class BatchTests(SharedServers servers)
{
    private const int Writes = 300;

    private static CancellationToken Token => TestLimits.Token;

    [Theory, EveryServer]
    public async Task Concurrent_puts_have_their_own_revisions_and_errors(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var missing = new PutOptions { Lease = new LeaseId(1) };

        var puts = Enumerable.Range(0, Writes)
            .Select(i => client.KeyValues.PutAsync($"{i / 2}", $"{i}", i % 10 == 9 ? missing : null, Token)).ToList();

        foreach (var (i, put) in puts.Select(static (put, i) => (i, put)))
        {
            if (i % 10 == 9)
            {
                await Assert.ThrowsAsync<LeaseNotFoundException>(() => put);
                continue;
            }

            var then = new ReadOptions { Revision = (await put).Revision };
            Assert.Equal($"{i}", (await client.KeyValues.GetAsync($"{i / 2}", then, Token)).KeyValue?.Value.ToString());
        }
    }

    [Theory]
    [InlineData(ServerKind.Coordinator, 2)]
    [InlineData(ServerKind.Etcd, 2 + Writes)]
    [Trait("Tier", "System")]
    public async Task Writes_behind_calls_that_hang_are_sent_together_if_the_server_supports_it(ServerKind kind, int expectedPuts)
    {
        using var channel = servers[kind].Ports[0].OpenChannel();
        var calls = new Calls();
        var batcher = new WriteBatcher(channel.Intercept(calls), isEnabled: true);
        calls.Hang(batcher);

        await Task.WhenAll(Enumerable.Range(0, Writes).Select(i => Put(batcher, $"batched/{i}", Token)));

        Assert.Equal(expectedPuts, calls.Puts);
        Assert.InRange(calls.Batches, 1, Writes / 2);
    }

    [Fact]
    public async Task A_cancelled_write_does_not_cancel_the_others_of_its_batch()
    {
        using var channel = servers[ServerKind.Coordinator].Ports[0].OpenChannel();
        var calls = new Calls();
        var batcher = new WriteBatcher(channel.Intercept(calls), isEnabled: true);
        calls.Hang(batcher);
        using var stop = new CancellationTokenSource();
        var cancelled = Put(batcher, "cancelled", stop.Token);
        var other = Put(batcher, "other", Token);

        await stop.CancelAsync();

        await ((Task)cancelled).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.True((await other).Header.Revision > 0);
    }

    [Fact]
    public async Task Writes_of_a_batch_whose_response_is_lost_fail_and_are_not_sent_again()
    {
        using var channel = servers[ServerKind.Coordinator].Ports[0].OpenChannel();
        var calls = new Calls { LosesBatches = true };
        var batcher = new WriteBatcher(channel.Intercept(calls), isEnabled: true);
        calls.Hang(batcher);

        foreach (var put in Enumerable.Range(0, 3).Select(i => Put(batcher, $"lost/{i}", Token)).ToList())
        {
            Assert.Equal(FailureKind.Interrupted, CallFailure.KindOf(await Assert.ThrowsAsync<RpcException>(() => put)));
        }

        Assert.Equal(2, calls.Puts);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task The_server_checks_the_user_of_each_write_and_refuses_batches_that_it_cannot_run()
    {
        await using var server = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Token);
        using var channel = server.Ports[0].OpenChannel();
        var batches = new Batches.BatchesClient(channel);
        await using (var administrator = new CoordinationClient(server.Url))
        {
            await administrator.Partitions.CreateAsync("apart/", replicas: 1, Token);
        }

        await server.EnableUsers("alice", "secret", KeyRange.Prefix("mine/"));
        var signedIn = await new Etcd.Auth.AuthClient(channel)
            .AuthenticateAsync(new Etcd.AuthenticateRequest { Name = "alice", Password = "secret" }, cancellationToken: Token);
        Metadata alice = [new("token", signedIn.Token)];

        Assert.Equal([StatusCode.OK, StatusCode.PermissionDenied], await Send(alice, "mine/a", "theirs/a"));
        Assert.True(CallFailure.IsTokenRejected((await Assert.ThrowsAsync<RpcException>(() => Send([], "mine/a"))).Status));
        Assert.Equal(StatusCode.FailedPrecondition, (await Assert.ThrowsAsync<RpcException>(() => Send(alice, "a", "apart/a"))).StatusCode);
        var tooMany = await Assert.ThrowsAsync<RpcException>(() => Send(alice, [.. Enumerable.Repeat("mine/a", 129)]));
        Assert.Equal(StatusCode.InvalidArgument, tooMany.StatusCode);

        async Task<StatusCode[]> Send(Metadata headers, params string[] keys)
        {
            var request = new WriteBatchRequest { Writes = { keys.Select(static key => new Etcd.RequestOp { RequestPut = PutOf(key) }) } };
            var response = await batches.WriteAsync(request, headers, cancellationToken: Token);
            return [.. response.Results.Select(static result => (StatusCode)result.Code)];
        }
    }

    private static Etcd.PutRequest PutOf(string key) => new() { Key = ByteString.CopyFromUtf8(key) };

    private static Task<Etcd.PutResponse> Put(WriteBatcher batcher, string key, CancellationToken cancellationToken) =>
        batcher.PutAsync(PutOf(key), new CallOptions(cancellationToken: cancellationToken)).ResponseAsync;

    /// <summary>Counts the calls to a server. The first two never end.</summary>
    private sealed class Calls : Interceptor
    {
        private int _puts;
        private int _batches;

        public int Puts => _puts;

        public int Batches => _batches;

        public bool LosesBatches { get; init; }

        /// <summary>Starts the calls that never end, so that all further writes wait for a batch.</summary>
        public void Hang(WriteBatcher batcher)
        {
            while (Puts < 2)
            {
                _ = Put(batcher, "hangs", Token);
            }
        }

        public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
            TRequest request,
            ClientInterceptorContext<TRequest, TResponse> context,
            AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
        {
            if (request is not WriteBatchRequest)
            {
                var hangs = Interlocked.Increment(ref _puts) <= 2;
                return !hangs ? continuation(request, context) : Of(new TaskCompletionSource<TResponse>().Task);
            }

            Interlocked.Increment(ref _batches);
            var broken = new RpcException(new Status(StatusCode.Unavailable, "The connection broke."));
            return LosesBatches ? Of(Task.FromException<TResponse>(broken)) : continuation(request, context);
        }

        private static AsyncUnaryCall<T> Of<T>(Task<T> response) =>
            new(response, Task.FromResult(Metadata.Empty), () => Status.DefaultSuccess, () => Metadata.Empty, () => { });
    }
}
