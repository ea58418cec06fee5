namespace Coordination.Replication.Capacity;

/// <summary>The purpose of a write. A store that fills up refuses them in this order.</summary>
public enum SpaceUse
{
    /// <summary>Any data. It stops at the limits.</summary>
    Data,

    /// <summary>Small keys with short leases, as those of locks, elections and registrations. They can take most of the reserve.</summary>
    SessionKeys,

    /// <summary>A lease. It can take the whole reserve, because all partitions need the leases of partition 0.</summary>
    Lease,

    /// <summary>The membership of the silos that host the store. Without it, they could not start, and so could not free space.</summary>
    SiloMembership,
}
