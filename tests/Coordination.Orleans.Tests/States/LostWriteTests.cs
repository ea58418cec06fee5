using Coordination.Protocol.Etcd;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Orleans.Storage;

namespace Coordination.Orleans.Tests.States;

/// <summary>A write of a state whose request does not reach the store in time.</summary>
public sealed class LostWriteTests(Stores stores) : IAsyncDisposable
{
    private readonly GrpcChannel _channel = GrpcChannel.ForAddress(stores[ServerKind.Coordinator]);
    private readonly HeldWrites _writes = new();
    private readonly LostResponses _responses = new();
    private readonly string _service = stores.NewName();
    private CoordinationClient? _client;

    [Fact]
    public async Task An_equal_write_of_another_activation_is_a_conflict()
    {
        using var silo = CreateSilo();
        using var other = new StateService(stores, ServerKind.Coordinator, _service);
        var etag = await silo.WriteAsync("1", "5");
        await other.WriteAsync("1", "6", etag);

        _writes.Failures.Enqueue("The connection broke.");

        await Assert.ThrowsAsync<InconsistentStateException>(() => silo.WriteAsync("1", "6", etag));
    }

    [Fact]
    public async Task A_delayed_creation_does_not_bring_back_a_cleared_state()
    {
        using var silo = CreateSilo();
        _writes.Failures.Enqueue("The connection broke.");
        await silo.ClearAsync("1", await silo.WriteAsync("1", "job"));

        await new KV.KVClient(_channel).TxnAsync(Assert.Single(_writes.Held), cancellationToken: Stores.Token);

        Assert.False((await silo.ReadAsync("1")).RecordExists);
    }

    [Fact]
    public async Task The_outcome_stays_unknown_if_the_repetition_is_refused()
    {
        using var silo = CreateSilo();
        var etag = await silo.WriteAsync("1", "5");

        _writes.Failures.Enqueue("The connection broke.");
        _writes.Failures.Enqueue("etcdserver: mvcc: database space exceeded");

        await Assert.ThrowsAsync<OutcomeUnknownException>(() => silo.WriteAsync("1", "6", etag));
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task In_another_partition_an_equal_value_leaves_the_outcome_unknown()
    {
        await using var server = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Stores.Token);
        using var channel = server.Ports[0].OpenChannel();
        using var silo = CreateSilo(channel);
        await _client!.Partitions.CreateAsync(silo.States.Prefix, replicas: 1, Stores.Token);
        var etag = await silo.WriteAsync("1", "5");
        await silo.WriteAsync("1", "6", etag);

        _writes.Failures.Enqueue("The connection broke.");

        await Assert.ThrowsAsync<OutcomeUnknownException>(() => silo.WriteAsync("1", "6", etag));
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task In_the_partition_of_a_shard_each_lost_write_gets_its_outcome()
    {
        await using var server = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Stores.Token);
        using var channel = server.Ports[0].OpenChannel();
        using var silo = CreateSilo(channel);
        await silo.UseShardsAsync();
        await _client!.Partitions.CreateAsync(silo.States.Prefix.Append("%shard0/"), replicas: 1, Stores.Token);
        var first = await silo.WriteAsync("0", "5");

        _responses.IsNextLost = true;
        await silo.AssertHasAsync("0", "6", await silo.WriteAsync("0", "6", first));

        _writes.Failures.Enqueue("The connection broke.");
        await Assert.ThrowsAsync<InconsistentStateException>(() => silo.WriteAsync("0", "6", first));

        _writes.Failures.Enqueue("The connection broke.");
        await silo.ClearAsync("2", await silo.WriteAsync("2", "job"));
        Assert.False((await new KV.KVClient(channel).TxnAsync(_writes.Held[^1], cancellationToken: Stores.Token)).Succeeded);
    }

    public async ValueTask DisposeAsync()
    {
        await (_client?.DisposeAsync() ?? ValueTask.CompletedTask);
        _channel.Dispose();
    }

    private StateService CreateSilo(GrpcChannel? channel = null)
    {
        var settings = stores.NewClientOptions(ServerKind.Coordinator);
        settings.CallInvokers = _ => (channel ?? _channel).Intercept(_writes, _responses);
        return new StateService(stores, ServerKind.Coordinator, _service, _client = new CoordinationClient(settings));
    }

    /// <summary>Fails the next transactions with these messages, and keeps them instead of sending them.</summary>
    private sealed class HeldWrites : Interceptor
    {
        public Queue<string> Failures { get; } = [];

        public List<TxnRequest> Held { get; } = [];

        public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
            TRequest request,
            ClientInterceptorContext<TRequest, TResponse> context,
            AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
        {
            if (request is not TxnRequest write || !Failures.TryDequeue(out var message))
            {
                return continuation(request, context);
            }

            Held.Add(write);
            var isRefusal = message.StartsWith("etcdserver", StringComparison.Ordinal);
            throw new RpcException(new Status(isRefusal ? StatusCode.ResourceExhausted : StatusCode.Unavailable, message));
        }
    }
}
