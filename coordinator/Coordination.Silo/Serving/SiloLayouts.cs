using Coordination.Silo.Contracts;
using Coordination.Silo.Hosting;
using Orleans;
using Orleans.Runtime;

namespace Coordination.Silo.Serving;

/// <summary>Finds the layout of the store: in the node of this silo, or by asking the other silos if it has none. Thread-safe.</summary>
internal sealed class SiloLayouts(
    LocalNode node, IClusterMembershipService membership, ILocalSiloDetails self, IGrainFactory grains, TimeProvider time)
{
    /// <summary>The time for which the answer of another silo is used again.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private Task<StoreLayout?> _asking = Task.FromResult<StoreLayout?>(null);
    private long? _askedAt;

    /// <summary>Returns the layout that the node of this silo knows; null without a node.</summary>
    public StoreLayout? FindOwn() => node.Find()?.Service?.GetLayout();

    /// <summary>Returns the layout; null if no silo with a node responds.</summary>
    public Task<StoreLayout?> FindAsync()
    {
        if (FindOwn() is { } own)
        {
            return Task.FromResult<StoreLayout?>(own);
        }

        lock (_lock)
        {
            if (_asking.IsCompleted && (_askedAt is not { } asked || time.GetElapsedTime(asked) > AgeMax))
            {
                _asking = Task.Run(AskOthersAsync);
                _askedAt = time.GetTimestamp();
            }

            return _asking;
        }
    }

    private async Task<StoreLayout?> AskOthersAsync()
    {
        var answers = membership.CurrentSnapshot.Members.Values
            .Where(silo => silo.Status == SiloStatus.Active && !silo.SiloAddress.Equals(self.SiloAddress))
            .Select(silo => StoreGrains.GetLayout(grains, silo.SiloAddress).FindAsync().WaitAsync(AnswerTimeout, time));
        await foreach (var answer in Task.WhenEach(answers))
        {
            if (answer.Exception is null && !answer.IsCanceled && await answer is { } layout)
            {
                return layout with { Member = 0 };
            }
        }

        return null;
    }
}
