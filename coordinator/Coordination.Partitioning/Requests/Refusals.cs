using Coordination.Replication;
using Coordination.Replication.Proposals;
using Coordination.Replication.Reads;
using Coordination.StateMachine.Apply;

namespace Coordination.Partitioning.Requests;

/// <summary>
/// The refusals of partitions. Clients compare the texts letter by letter, so they are etcd's where etcd has one.
/// </summary>
internal static class Refusals
{
    public static readonly Refusal KeyNotFound = new(RefusalKind.InvalidArgument, "etcdserver: key not found");
    public static readonly Refusal LeaseNotFound = new(RefusalKind.NotFound, "etcdserver: requested lease not found");
    public static readonly Refusal LeaseExists = new(RefusalKind.FailedPrecondition, "etcdserver: lease already exists");
    public static readonly Refusal Compacted =
        new(RefusalKind.OutOfRange, "etcdserver: mvcc: required revision has been compacted");
    public static readonly Refusal FutureRevision =
        new(RefusalKind.OutOfRange, "etcdserver: mvcc: required revision is a future revision");
    public static readonly Refusal NoSpace = new(RefusalKind.ResourceExhausted, "etcdserver: mvcc: database space exceeded");
    public static readonly Refusal Corrupt = new(RefusalKind.DataLoss, "etcdserver: corrupt cluster");
    public static readonly Refusal PermissionDenied = new(RefusalKind.PermissionDenied, "etcdserver: permission denied");

    public static readonly Refusal NoLeader = new(RefusalKind.Unavailable, "etcdserver: no leader");
    public static readonly Refusal LeaderChanged = new(RefusalKind.Unavailable, "etcdserver: leader changed");
    public static readonly Refusal TooManyRequests = new(RefusalKind.Unknown, "etcdserver: too many requests");
    public static readonly Refusal TimedOut = new(RefusalKind.Unavailable, "etcdserver: request timed out");
    public static readonly Refusal Stopped = new(RefusalKind.Unavailable, "etcdserver: server stopped");

    /// <summary>Not one of etcd's: the partition that was asked has given the keys away, or does not have them yet.</summary>
    public static readonly Refusal WrongPartition =
        new(RefusalKind.Unavailable, "coordination: the keys are on their way to another partition");

    /// <summary>Not one of etcd's: the caller must be identified again, which the server does itself.</summary>
    public static readonly Refusal AccessChanged =
        new(RefusalKind.Unavailable, "coordination: users or roles have changed; repeat the request");

    /// <summary>Not one of etcd's. The Lease service replaces it with a text that names the application and its budget.</summary>
    public static readonly Refusal TooManyLeases = new(RefusalKind.ResourceExhausted, "coordination: the application has too many leases");

    /// <summary>Not one of etcd's, which has no partitions.</summary>
    public static readonly Refusal NoReplica =
        new(RefusalKind.Unavailable, "coordination: no member with a replica of the partition answers");

    /// <summary>Not one of etcd's, which exits.</summary>
    public static readonly Refusal DiskFull = new(
        RefusalKind.ResourceExhausted, "coordination: the server's disk is full; free some space, and try again");

    /// <summary>Not one of etcd's, whose requests time out.</summary>
    public static readonly Refusal DiskStalled =
        new(RefusalKind.Unavailable, "coordination: the server's disk is stalled; use another member");

    /// <summary>Not one of etcd's, which exits. Unlike <see cref="DiskFull"/>, it says that other members have space.</summary>
    public static readonly Refusal LeftBehind =
        new(RefusalKind.Unavailable, "coordination: the server lags behind because its disk is full; use another member");

    /// <summary>Not one of etcd's, which keeps its old keys until it has the snapshot.</summary>
    public static readonly Refusal AwaitsSnapshot =
        new(RefusalKind.Unavailable, "coordination: the server waits for a snapshot of the leader; use another member");

    /// <summary>Not one of etcd's: it would have crashed.</summary>
    public static readonly Refusal Unexpected =
        new(RefusalKind.Internal, "etcdserver: unexpected failure; the log of the server says which");

    /// <summary>The error of a request that only one partition could answer, and that is about several.</summary>
    public static Refusal SpansPartitions(string what, IEnumerable<uint> partitions) => new(
        RefusalKind.FailedPrecondition,
        $"coordination: {what} cannot span partitions; the keys of this one are in partitions {string.Join(", ", partitions)}");

    public static Refusal Overloaded(string cause) => TooManyRequests with { Cause = cause };

    public static bool IsSpanning(Refusal refusal) => refusal.Text.Contains(" cannot span partitions;", StringComparison.Ordinal);

    /// <summary>The error of a request that a replica cannot serve, because it lacks entries or disk space.</summary>
    public static Refusal OfLagging(PartitionReplica replica) =>
        replica.IsBypassedForStall ? DiskStalled
        : replica.View.IsUnloaded ? AwaitsSnapshot
        : replica.IsBypassed || replica.LacksSpaceAlone ? LeftBehind
        : DiskFull;

    /// <summary>The error of a command or a read that the state machine refused.</summary>
    public static Refusal Of(ApplyError error) => error switch
    {
        ApplyError.KeyNotFound => KeyNotFound,
        ApplyError.LeaseNotFound => LeaseNotFound,
        ApplyError.LeaseExists => LeaseExists,
        ApplyError.Compacted => Compacted,
        ApplyError.FutureRevision => FutureRevision,
        ApplyError.NoSpace => NoSpace,
        ApplyError.Corrupt => Corrupt,
        ApplyError.WrongPartition => WrongPartition,
        ApplyError.PermissionDenied => PermissionDenied,
        ApplyError.AccessChanged => AccessChanged,
        ApplyError.TooManyLeases => TooManyLeases,

        // Steps of moving keys: no client's request ends by them.
        ApplyError.WrongChunk or ApplyError.NotEmpty or ApplyError.LeaseSuperseded => Unexpected,
        _ => throw new ArgumentOutOfRangeException(nameof(error), error, "Clients do not receive this error."),
    };

    /// <summary>The error of a proposal that was not applied.</summary>
    public static Refusal Of(ProposalEnd end) => end switch
    {
        ProposalEnd.NotLeader or ProposalEnd.Superseded => LeaderChanged,
        ProposalEnd.TooManyRequests => Overloaded("too many writes wait to be committed or applied"),
        ProposalEnd.TimedOut => TimedOut,
        ProposalEnd.Stopped => Stopped,

        // Changes of members: no client's request ends by them.
        ProposalEnd.Refused or ProposalEnd.NotCaughtUp => Unexpected,
        _ => throw new ArgumentOutOfRangeException(nameof(end), end, "Clients do not receive this error."),
    };

    /// <summary>The error of a read that no leader confirmed.</summary>
    public static Refusal Of(ReadEnd end) => end switch
    {
        ReadEnd.TooManyRequests => Overloaded("too many reads wait for the leader"),
        ReadEnd.TimedOut => TimedOut,
        ReadEnd.Stopped => Stopped,
        _ => throw new ArgumentOutOfRangeException(nameof(end), end, "Clients do not receive this error."),
    };
}
