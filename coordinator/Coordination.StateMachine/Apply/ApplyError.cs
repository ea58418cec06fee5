using Coordination.StateMachine.Commands;

namespace Coordination.StateMachine.Apply;

/// <summary>The reason why a command or read was rejected. A rejected command changes nothing on any replica.</summary>
public enum ApplyError
{
    /// <summary>The command or read was accepted.</summary>
    None = 0,

    /// <summary>A put that keeps the current value or lease needs an existing key.</summary>
    KeyNotFound,

    /// <summary>The lease does not exist.</summary>
    LeaseNotFound,

    /// <summary>The lease exists already.</summary>
    LeaseExists,

    /// <summary>The revision is compacted away.</summary>
    Compacted,

    /// <summary>The revision is greater than the current one.</summary>
    FutureRevision,

    /// <summary>The alarm <see cref="AlarmKind.NoSpace"/> is on.</summary>
    NoSpace,

    /// <summary>The alarm <see cref="AlarmKind.Corrupt"/> is on.</summary>
    Corrupt,

    /// <summary>The partition does not own all keys of the request. Another partition does, or soon will.</summary>
    WrongPartition,

    /// <summary>A chunk of moved keys is out of order.</summary>
    WrongChunk,

    /// <summary>The partition cannot retire yet: it has too many keys, or keys that another partition has to copy.</summary>
    NotEmpty,

    /// <summary>The lease may have been revoked after its home partition allowed this shadow.</summary>
    LeaseSuperseded,

    /// <summary>The caller may not do this.</summary>
    PermissionDenied,

    /// <summary>
    /// Users, roles or access control have changed since the caller was identified, or this partition does not know the last change yet.
    /// Identify the caller again, and repeat the request.
    /// </summary>
    AccessChanged,

    /// <summary>The owner of a new lease has as many leases as its budget allows.</summary>
    TooManyLeases,
}
