using Coordination.Partitioning.Maps;

namespace Coordination.Partitioning.Changes;

/// <summary>What the director knows about the members when it plans the moves of replicas.</summary>
/// <param name="All">The members that can have replicas.</param>
/// <param name="Present">The members that respond.</param>
/// <param name="Lost">The members that have not responded for longer than the configured time.</param>
internal sealed record MemberStates(IReadOnlyList<ulong> All, IReadOnlySet<ulong> Present, IReadOnlySet<ulong> Lost)
{
    /// <summary>Gets a value that indicates whether all members have responded for a while, so that replicas can be balanced.</summary>
    public bool AreCalm { get; init; }

    /// <summary>Gets the members that have responded for a while. Moves that only improve the zones need these.</summary>
    public IReadOnlySet<ulong> Steady { get; init; } = new HashSet<ulong>();

    /// <summary>Gets the members that lack the memory or the disk for a replica of a partition.</summary>
    public IReadOnlySet<(uint Partition, ulong Member)> Unfit { get; init; } = new HashSet<(uint, ulong)>();

    /// <summary>Gets the zones of the members.</summary>
    public MemberZones Zones { get; init; } = MemberZones.None;

    /// <summary>Gets the members that are being removed, and still run.</summary>
    public IReadOnlyList<ulong> Draining { get; init; } = [];

    /// <summary>Gets the witness of the cluster; null without one.</summary>
    public ulong? Witness { get; init; }

    /// <summary>Gets the number of replicas that a partition gets if none was asked for; 0 to leave it as it is.</summary>
    public int ReplicaCount { get; init; }

    /// <summary>Returns whether all properties have the same content, so that the plans decide alike.</summary>
    public bool IsSameAs(MemberStates other) =>
        (AreCalm, Witness, ReplicaCount, Zones.LeaderZone) == (other.AreCalm, other.Witness, other.ReplicaCount, other.Zones.LeaderZone)
        && All.SequenceEqual(other.All) && Draining.SequenceEqual(other.Draining) && Present.SetEquals(other.Present)
        && Lost.SetEquals(other.Lost) && Steady.SetEquals(other.Steady) && Unfit.SetEquals(other.Unfit)
        && Zones.Names.ToHashSet().SetEquals(other.Zones.Names);
}
