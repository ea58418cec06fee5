using Coordination.StateMachine.Apply;

namespace Coordination.StateMachine.Partitions;

/// <summary>The result of a <see cref="DelegatePrefixCommand"/>.</summary>
/// <param name="Revision">The last revision at which this partition owned the keys.</param>
/// <param name="Inner">Earlier delegations inside the prefix.</param>
public sealed record DelegateResult(long Revision, IReadOnlyList<Delegation> Inner) : OperationResult;

/// <summary>The result of a <see cref="RetireCommand"/>.</summary>
/// <param name="Revision">The partition's last revision.</param>
/// <param name="Delegations">The delegations of the partition.</param>
public sealed record RetireResult(long Revision, IReadOnlyList<Delegation> Delegations) : OperationResult;

/// <summary>The result of a <see cref="JoinPartCommand"/>.</summary>
/// <param name="Keys">The number of keys that have arrived. It equals the total after the join.</param>
public sealed record JoinProgress(int Keys) : OperationResult;
