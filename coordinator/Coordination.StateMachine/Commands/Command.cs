using Coordination.StateMachine.Access;

namespace Coordination.StateMachine.Commands;

/// <summary>
/// A write in the replicated log. It contains everything needed to apply it, and nothing that differs between replicas. Encoded by
/// <see cref="CommandCodec"/>.
/// </summary>
public abstract record Command
{
    /// <summary>Gets the user who sent the command; null if access control is disabled, and for steps of the server itself.</summary>
    public CommandCaller? Caller { get; init; }
}

/// <summary>Writes one key (etcd: PutRequest).</summary>
/// <param name="Put">The operation.</param>
public sealed record PutCommand(PutOperation Put) : Command;

/// <summary>Deletes the keys of a range (etcd: DeleteRangeRequest).</summary>
/// <param name="Delete">The operation.</param>
public sealed record DeleteRangeCommand(DeleteRangeOperation Delete) : Command;

/// <summary>Executes operations atomically under conditions (etcd: TxnRequest).</summary>
/// <param name="Txn">The transaction.</param>
public sealed record TxnCommand(TxnOperation Txn) : Command
{
    /// <summary>Gets a value that indicates whether the transaction is applied although the alarm NOSPACE is active.</summary>
    public bool IgnoresQuota { get; init; }
}

/// <summary>Compacts the history before a revision (etcd: CompactionRequest).</summary>
/// <param name="Revision">The oldest revision that stays readable.</param>
public sealed record CompactCommand(long Revision) : Command;

/// <summary>Grants a lease. The leader chooses the id before it proposes the command, so that all replicas use the same one.</summary>
/// <param name="Id">The id; not 0.</param>
/// <param name="TtlSeconds">The time to live, not less than the cluster's minimum.</param>
public sealed record LeaseGrantCommand(long Id, long TtlSeconds) : Command
{
    /// <summary>Gets the application that gets the lease; null for none. Earlier releases cannot read a command with one.</summary>
    public LeaseOwner? Owner { get; init; }

    /// <summary>Gets a value that indicates whether the alarm NOSPACE is ignored. Earlier releases cannot read such a command.</summary>
    public bool IgnoresQuota { get; init; }
}

/// <summary>The owner of a new lease. The command has the budget, so that replicas need not interpret the application's role.</summary>
/// <param name="Application">The name of the application.</param>
/// <param name="LeasesMax">The number of its leases at which the command is rejected.</param>
public sealed record LeaseOwner(string Application, long LeasesMax);

/// <summary>Revokes a lease and deletes its keys, because a client requested it or the lease expired.</summary>
/// <param name="Id">The id.</param>
public sealed record LeaseRevokeCommand(long Id) : Command;

/// <summary>Stores the remaining time of leases for the next leader.</summary>
/// <param name="Remaining">The leases with their remaining time.</param>
public sealed record LeaseCheckpointCommand(IReadOnlyList<LeaseRemaining> Remaining) : Command;

/// <summary>The remaining time of a lease.</summary>
/// <param name="Id">The lease.</param>
/// <param name="Seconds">The remaining time in seconds.</param>
public readonly record struct LeaseRemaining(long Id, long Seconds);

/// <summary>Raises or clears an alarm of a member.</summary>
/// <param name="Action">Whether to raise or clear the alarm.</param>
/// <param name="Member">The member that the alarm is about.</param>
/// <param name="Kind">The kind of alarm.</param>
public sealed record AlarmCommand(AlarmAction Action, ulong Member, AlarmKind Kind) : Command;

/// <summary>The action of an <see cref="AlarmCommand"/>.</summary>
public enum AlarmAction : byte
{
    /// <summary>Raises it.</summary>
    Activate = 1,

    /// <summary>Clears it.</summary>
    Deactivate = 2,
}

/// <summary>The kind of an alarm. The numbers are etcd's.</summary>
public enum AlarmKind : byte
{
    /// <summary>In a query: any alarm.</summary>
    None = 0,

    /// <summary>The member's store reached its quota. The cluster rejects writes that need space.</summary>
    NoSpace = 1,

    /// <summary>The member's data differ from the other members'. The cluster rejects all writes.</summary>
    Corrupt = 2,
}

/// <summary>An active alarm.</summary>
/// <param name="Member">The member that the alarm is about.</param>
/// <param name="Kind">The kind of alarm.</param>
public readonly record struct Alarm(ulong Member, AlarmKind Kind) : IComparable<Alarm>
{
    /// <inheritdoc/>
    public int CompareTo(Alarm other) => Member != other.Member ? Member.CompareTo(other.Member) : Kind.CompareTo(other.Kind);

    /// <summary>Orders by member, then kind.</summary>
    public static bool operator <(Alarm left, Alarm right) => left.CompareTo(right) < 0;

    /// <summary>Orders by member, then kind.</summary>
    public static bool operator >(Alarm left, Alarm right) => left.CompareTo(right) > 0;

    /// <summary>Orders by member, then kind.</summary>
    public static bool operator <=(Alarm left, Alarm right) => left.CompareTo(right) <= 0;

    /// <summary>Orders by member, then kind.</summary>
    public static bool operator >=(Alarm left, Alarm right) => left.CompareTo(right) >= 0;
}
