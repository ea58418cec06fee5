using Orleans;
using Orleans.EventSourcing;
using Orleans.Providers;
using Orleans.Streams;

namespace Coordination.Orleans.Tests.Features;

/// <summary>Keeps its events in the default storage, and its subscription in <c>PubSubStore</c>.</summary>
[LogConsistencyProvider(ProviderName = "LogStorage")]
public sealed class JournalGrain : JournaledGrain<Balance, Basket>, IJournalGrain
{
    private IAsyncStream<Basket> Stream => this.GetStreamProvider("orders").GetStream<Basket>(this.GetPrimaryKeyString());

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        foreach (var subscription in await Stream.GetAllSubscriptionHandles())
        {
            await subscription.ResumeAsync(AppendAsync);
        }
    }

    public Task Subscribe() => Stream.SubscribeAsync(AppendAsync);

    public async Task<int> GetSum()
    {
        await RefreshNow();
        return State.Sum;
    }

    protected override void TransitionState(Balance state, Basket @event) => state.Sum += @event.Items;

    private Task AppendAsync(Basket order, StreamSequenceToken? token)
    {
        RaiseEvent(order);
        return ConfirmEvents();
    }
}
