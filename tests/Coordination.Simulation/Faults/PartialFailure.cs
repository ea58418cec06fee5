namespace Coordination.Simulation.Faults;

/// <summary>The faults during which a healthy majority must serve. The victim is usually a leader.</summary>
internal enum PartialFailure
{
    /// <summary>The victim's syncs never complete.</summary>
    HungDisk,

    /// <summary>Each of the victim's syncs takes several election timeouts.</summary>
    SlowDisk,

    /// <summary>Each sync of every member takes longer than an election timeout.</summary>
    AllDisksSlow,

    /// <summary>The link between the victim and one other member is cut. With sites, it can be the link between them.</summary>
    CutLink,

    /// <summary>A large entry takes three election timeouts on the victim's links, or on all links.</summary>
    SlowLinks,

    /// <summary>The victim is killed and started again every few election timeouts.</summary>
    CrashLoop,

    /// <summary>The victim is frozen, and returns with its old term, log and messages.</summary>
    OldMember,

    /// <summary>A client of the victim sends bursts of writes without waiting for responses.</summary>
    GreedyClient,

    /// <summary>Both <see cref="CutLink"/> and <see cref="HungDisk"/>. The victim's successor can be beyond the cut.</summary>
    CutLinkAndHungDisk,

    /// <summary>Only the victim sends slowly, and as a leader it gets more entries than its links carry.</summary>
    SlowLeader,

    /// <summary>The victim receives slowly, and as a leader it is forwarded more writes than its links carry.</summary>
    SlowReceiver,
}
