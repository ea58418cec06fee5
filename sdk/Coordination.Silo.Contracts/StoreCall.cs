using Orleans;

namespace Coordination.Silo.Contracts;

/// <summary>Requests to a method of the store.</summary>
/// <param name="Method">The path of the gRPC method.</param>
/// <param name="Messages">The encoded requests; exactly one unless the method has streams.</param>
/// <param name="Token">The token of the user, or null.</param>
/// <param name="NeedsLeader">Whether a member without a leader refuses the call.</param>
[GenerateSerializer, Immutable, Alias("coordination.StoreCall")]
public sealed record StoreCall(
    [property: Id(0)] string Method,
    [property: Id(1)] byte[][] Messages,
    [property: Id(2)] string? Token,
    [property: Id(3)] bool NeedsLeader);
