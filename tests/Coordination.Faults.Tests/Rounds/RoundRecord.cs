using Coordination.Faults.Tests.Load;
using Coordination.Linearizability.Histories;
using Coordination.Linearizability.Leases;

namespace Coordination.Faults.Tests.Rounds;

/// <summary>All requests of a round's clients, with their results.</summary>
public sealed record RoundRecord
{
    private static readonly TimeSpan LongOutageMin = TimeSpan.FromSeconds(1);

    /// <summary>Gets the requests with their results.</summary>
    public required IReadOnlyList<StoreOperation> History { get; init; }

    /// <summary>Gets the move of keys to a new partition, with its first revision, or null if no keys moved.</summary>
    public StoreOperation? Move { get; init; }

    /// <summary>Gets the number of replicas that moved to a different member.</summary>
    public int ReplicasMoved { get; init; }

    /// <summary>Gets the watched events.</summary>
    public required IReadOnlyList<SpaceWatch> Watches { get; init; }

    /// <summary>Gets the records of the leases.</summary>
    public required IReadOnlyList<LeaseRecord> Leases { get; init; }

    /// <summary>Gets the times at which leaders of the default partition, which owns the leases, were elected.</summary>
    public required IReadOnlyList<long> Elections { get; init; }

    /// <summary>Gets the time at which the clients were stopped.</summary>
    public required long StoppedAt { get; init; }

    /// <summary>
    /// Gets the longest time without an acknowledged write while clients were writing, in the partition with the longer outage.
    /// </summary>
    public TimeSpan Outage => TimeSpan.FromTicks(Pauses.Select(pause => pause.Length).DefaultIfEmpty().Max());

    /// <summary>Gets the times at which writes were acknowledged again, after a second or more without any.</summary>
    public IEnumerable<long> Recoveries => Pauses.Where(pause => pause.Length >= LongOutageMin.Ticks).Select(pause => pause.End);

    public int Acknowledged => History.Count(IsAcknowledged);

    public int Unknown => History.Count(operation => operation.Outcome == Outcome.Unknown);

    private IEnumerable<(long End, long Length)> Pauses => KeySpace.All.SelectMany(PausesOf);

    private IEnumerable<(long End, long Length)> PausesOf(KeySpace space)
    {
        var writes = History.Where(operation => IsAcknowledged(operation) && space.Concerns(operation.Request));
        long[] ends = [.. writes.Select(operation => operation.End).Where(end => end <= StoppedAt).Order()];
        return ends.Zip(ends.Skip(1), (one, next) => (next, next - one));
    }

    private static bool IsAcknowledged(StoreOperation operation) => operation.Answer is { Result.IsChange: true };
}
