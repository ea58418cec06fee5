using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Orleans.Runtime;
using Orleans.Storage;

namespace Coordination.Orleans.Tests.States;

/// <summary>Writes of many grains at the same time.</summary>
public sealed class BatchTests(Stores stores)
{
    private const int Grains = 200;

    [Theory, EveryStore]
    public async Task Concurrent_writes_share_transactions(StoreKind kind)
    {
        using var silo = await StateService.CreateAsync(stores, kind, stores.NewName());

        var etags = await Task.WhenAll(Enumerable.Range(0, Grains).Select(grain => silo.WriteAsync($"{grain}", $"of {grain}")));

        Assert.InRange(etags.Distinct().Count(), 1, Grains - 1);
        await Task.WhenAll(etags.Select((etag, grain) => silo.AssertHasAsync($"{grain}", $"of {grain}", etag)));
    }

    [Theory, EveryStore]
    public async Task Each_write_of_a_batch_has_its_own_result(StoreKind kind)
    {
        using var silo = await StateService.CreateAsync(stores, kind, stores.NewName());
        var large = new string('x', 1_600_000);
        Task<string> WriteAsync(int grain) => (grain % 50) switch
        {
            10 => silo.WriteAsync($"{grain}", "outdated", "1"),
            20 => silo.WriteAsync($"{grain}", large),
            30 or 31 => silo.WriteAsync($"twice-{grain / 50}", $"of {grain}"),
            _ => silo.WriteAsync($"{grain}", $"of {grain}"),
        };

        Task<string>[] writes = [.. Enumerable.Range(0, 100).Select(WriteAsync)];

        for (var grain = 0; grain < writes.Length; grain++)
        {
            await ((grain % 50) switch
            {
                10 => Assert.ThrowsAsync<InconsistentStateException>(() => writes[grain]),
                20 => Assert.ThrowsAsync<OrleansException>(() => writes[grain]),
                30 => Assert.ThrowsAsync<InconsistentStateException>(() => Task.WhenAll(writes[grain], writes[grain + 1])),
                31 => Assert.Single(writes[(grain - 1)..(grain + 1)], static write => write.IsCompletedSuccessfully),
                _ => silo.AssertHasAsync($"{grain}", $"of {grain}", await writes[grain]),
            });
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Writes_of_a_batch_without_a_response_are_applied_once(bool arrives)
    {
        using var channel = GrpcChannel.ForAddress(stores[ServerKind.Coordinator]);
        var batches = new LostBatches(arrives);
        var settings = stores.NewClientOptions(ServerKind.Coordinator);
        settings.CallInvokers = _ => channel.Intercept(batches);
        await using var client = new CoordinationClient(settings);
        using var silo = new StateService(stores, ServerKind.Coordinator, stores.NewName(), client);

        var etags = await Task.WhenAll(Enumerable.Range(0, Grains).Select(grain => silo.WriteAsync($"{grain}", $"of {grain}")));

        Assert.True(batches.HasLost);
        await Task.WhenAll(etags.Select((etag, grain) => silo.AssertHasAsync($"{grain}", $"of {grain}", etag)));
        var stored = await silo.States.KeyValues.GetRangeAsync(KeyRange.Prefix(""), cancellationToken: Stores.Token);
        Assert.All(stored.KeyValues, static state => Assert.Equal(1, state.Version));
    }

    /// <summary>Loses the request or the response of the first transaction with several states and their marker.</summary>
    private sealed class LostBatches(bool arrives) : Interceptor
    {
        public bool HasLost { get; private set; }

        public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
            TRequest request,
            ClientInterceptorContext<TRequest, TResponse> context,
            AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
        {
            if (HasLost || request is not Protocol.Etcd.TxnRequest { Success.Count: > 2 })
            {
                return continuation(request, context);
            }

            HasLost = true;
            return arrives
                ? new LostResponses { IsNextLost = true }.AsyncUnaryCall(request, context, continuation)
                : throw new RpcException(new Status(StatusCode.Unavailable, "The connection broke."));
        }
    }
}
