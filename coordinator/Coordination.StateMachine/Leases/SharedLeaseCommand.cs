using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;

namespace Coordination.StateMachine.Leases;

/// <summary>
/// A command for a lease whose keys are in several partitions. The home partition grants, renews and revokes the lease. Other partitions
/// have a shadow of it, which holds keys and ends only when the home partition revokes the lease. Commands are idempotent.
/// </summary>
public abstract record SharedLeaseCommand : Command;

/// <summary>
/// Sent to the home partition before another partition attaches keys to the lease. Returns a <see cref="LeaseAttachResult"/>, or fails with
/// <see cref="ApplyError.LeaseNotFound"/>.
/// </summary>
/// <param name="Lease">The lease.</param>
/// <param name="Partition">The partition.</param>
public sealed record LeaseAttachCommand(long Lease, uint Partition) : SharedLeaseCommand;

/// <summary>
/// Creates a shadow in another partition. A shadow that was created for moved keys is assigned to this incarnation; a shadow of an earlier
/// incarnation is ended first. Fails with <see cref="ApplyError.LeaseSuperseded"/> if the lease may have been revoked in the meantime: then
/// send <see cref="LeaseAttachCommand"/> again.
/// </summary>
/// <param name="Lease">The lease.</param>
/// <param name="Incarnation">The incarnation, which distinguishes leases with the same id.</param>
/// <param name="Token">The token from the <see cref="LeaseAttachResult"/>.</param>
public sealed record LeaseShadowCommand(long Lease, ulong Incarnation, ulong Token) : SharedLeaseCommand;

/// <summary>
/// Ends the shadow of a revoked lease in another partition, and deletes its keys. Fails with <see cref="ApplyError.WrongPartition"/> while
/// the partition receives its first keys, or if it has retired with keys of the lease: retry until it serves or is gone.
/// </summary>
/// <param name="Lease">The lease.</param>
/// <param name="Incarnation">The incarnation, which distinguishes leases with the same id.</param>
/// <param name="Token">The token of its <see cref="PendingRevocation"/>.</param>
public sealed record LeaseEndCommand(long Lease, ulong Incarnation, ulong Token) : SharedLeaseCommand;

/// <summary>Informs the home partition that other partitions have ended revoked leases.</summary>
/// <param name="Finished">The leases and partitions.</param>
public sealed record RevocationsFinishedCommand(IReadOnlyList<FinishedRevocation> Finished) : SharedLeaseCommand;

/// <summary>A revoked lease that was ended in another partition.</summary>
/// <param name="Lease">The lease.</param>
/// <param name="Incarnation">The incarnation, which distinguishes leases with the same id.</param>
/// <param name="Partition">The partition.</param>
public readonly record struct FinishedRevocation(long Lease, ulong Incarnation, uint Partition);

/// <summary>The result of a <see cref="LeaseAttachCommand"/>.</summary>
/// <param name="Incarnation">The incarnation, which distinguishes leases with the same id.</param>
/// <param name="Token">The index of the log entry. Later revocations have greater tokens.</param>
public sealed record LeaseAttachResult(ulong Incarnation, ulong Token) : OperationResult;
