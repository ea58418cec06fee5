using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Store;

namespace Coordination.StateMachine.Partitions;

/// <summary>
/// A step of moving keys between partitions. Commands are idempotent: repeating one changes nothing and returns the same result.
/// </summary>
public abstract record PartitionCommand : Command;

/// <summary>
/// Moves the keys of a prefix to another partition, from the next revision on. Deletes them without events, and detaches them from their
/// leases, to which <paramref name="Target"/> is attached instead. Earlier delegations inside the prefix move along. Returns a
/// <see cref="DelegateResult"/>. Fails with <see cref="ApplyError.WrongPartition"/> if another partition already owns the prefix, or if a
/// delegation was reversed after the sender had read <paramref name="Adoptions"/>.
/// </summary>
/// <param name="Prefix">The prefix. It is not empty, and inside the partition's own prefix.</param>
/// <param name="Target">The new owner.</param>
/// <param name="Adoptions">
/// The value of <see cref="Ownership.Adoptions"/> before the sender verified that the new owner is still needed. It rejects a delayed
/// command that would otherwise move the keys to a partition that has retired since.
/// </param>
public sealed record DelegatePrefixCommand(byte[] Prefix, uint Target, long Adoptions = 0) : PartitionCommand;

/// <summary>Reports that the new owner has copied all keys of a delegation, so that their history can be removed.</summary>
/// <param name="Prefix">The prefix.</param>
/// <param name="Target">The new owner.</param>
public sealed record DelegationFinishedCommand(byte[] Prefix, uint Target) : PartitionCommand;

/// <summary>
/// Adds keys to a new partition, unchanged. Chunks must arrive in order. A chunk that was already applied succeeds without effect; any
/// other one fails with <see cref="ApplyError.WrongChunk"/>.
/// </summary>
/// <param name="Chunk">The number of the chunk, from 0.</param>
/// <param name="Keys">The keys in order, all greater than those of earlier chunks.</param>
public sealed record ReceiveCommand(long Chunk, IReadOnlyList<StoredVersion> Keys) : PartitionCommand;

/// <summary>Ends the phase of receiving keys. The partition starts to serve, and earlier revisions are not readable.</summary>
/// <param name="Revision">
/// The new current revision. Fails with <see cref="ApplyError.FutureRevision"/> if a key was changed after it.
/// </param>
/// <param name="Inner">The delegations inside the partition's prefix.</param>
public sealed record ServeCommand(long Revision, IReadOnlyList<Delegation> Inner) : PartitionCommand;

/// <summary>
/// Retires a partition. Returns a <see cref="RetireResult"/>. Fails with <see cref="ApplyError.NotEmpty"/> while the partition has keys, or
/// another partition still has to copy keys from it.
/// </summary>
public sealed record RetireCommand : PartitionCommand;

/// <summary>
/// Reverses a delegation after the other partition has retired. The changes of the keys in that partition are unknown here, so all history
/// is compacted.
/// </summary>
/// <param name="Prefix">The prefix.</param>
/// <param name="From">The retired partition.</param>
/// <param name="Revision">
/// The minimum revision of this partition afterwards, not less than the last revision of the retired partition.
/// </param>
/// <param name="Inner">The delegations of the retired partition.</param>
public sealed record AdoptPrefixCommand(byte[] Prefix, uint From, long Revision, IReadOnlyList<Delegation> Inner) : PartitionCommand;

/// <summary>
/// Retires a partition with its keys, which never change afterwards. A <see cref="JoinCommand"/> then takes them to the surrounding
/// partition. Returns a <see cref="RetireResult"/>. Fails with <see cref="ApplyError.NotEmpty"/> if the keys are too large, or if the
/// partition has delegated a prefix.
/// </summary>
/// <param name="BytesMax">The limit for the keys and values, with <see cref="KeyOverheadBytes"/> for each key.</param>
public sealed record RetireWithKeysCommand(long BytesMax) : PartitionCommand
{
    /// <summary>The maximum size of the other fields of a key in a <see cref="JoinCommand"/>.</summary>
    public const int KeyOverheadBytes = 64;
}

/// <summary>
/// Reverses a delegation like <see cref="AdoptPrefixCommand"/>, and adds the keys of the retired partition without events. They keep their
/// revisions, versions and leases. An unknown lease gets a shadow. Succeeds only if this partition owns the prefix afterwards, and fails
/// with <see cref="ApplyError.WrongPartition"/> otherwise.
/// </summary>
/// <param name="Prefix">The prefix.</param>
/// <param name="From">The retired partition.</param>
/// <param name="Revision">The minimum revision of this partition afterwards, greater than the last one of the retired partition.</param>
/// <param name="Keys">
/// All keys of the retired partition, in order. Fails with <see cref="ApplyError.WrongChunk"/> if they do not fit the other fields.
/// </param>
public sealed record JoinCommand(byte[] Prefix, uint From, long Revision, IReadOnlyList<StoredVersion> Keys) : PartitionCommand;
