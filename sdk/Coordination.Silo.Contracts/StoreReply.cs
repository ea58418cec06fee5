using Orleans;

namespace Coordination.Silo.Contracts;

/// <summary>The result of a call of an <see cref="IStoreGrain"/>.</summary>
/// <param name="Outcome">What happened.</param>
/// <param name="Messages">The encoded responses.</param>
[GenerateSerializer, Immutable, Alias("coordination.StoreReply")]
public sealed record StoreReply([property: Id(0)] StoreOutcome Outcome, [property: Id(1)] byte[][] Messages)
{
    /// <summary>Gets the gRPC status code of <see cref="StoreOutcome.Ended"/>.</summary>
    [Id(2)]
    public int Code { get; init; }

    /// <summary>Gets the message of that status.</summary>
    [Id(3)]
    public string? Detail { get; init; }

    /// <summary>Gets the leader of the grain's partition; 0 if none is known.</summary>
    [Id(4)]
    public ulong Leader { get; init; }

    /// <summary>
    /// Gets the time since the member started or discarded its sessions. Set for <see cref="StoreOutcome.SessionUnknown"/>.
    /// </summary>
    [Id(5)]
    public TimeSpan Remembered { get; init; }

    /// <summary>Returns a reply without responses.</summary>
    public static StoreReply Of(StoreOutcome outcome) => new(outcome, []);
}
