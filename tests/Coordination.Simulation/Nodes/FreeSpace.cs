namespace Coordination.Simulation.Nodes;

/// <summary>The free space that a machine's replicas measure, in KiB. Each store with keys counts as 32 MiB.</summary>
internal enum FreeSpace
{
    /// <summary>A committed entry cannot be applied.</summary>
    None = 512,

    /// <summary>The log takes no entries.</summary>
    Exhausted = 3 << 10,

    /// <summary>Only the reserve for deletions is left.</summary>
    Full = 6 << 10,

    /// <summary>A snapshot fits only in place of the replica's keys.</summary>
    Tight = 16 << 10,

    Plenty = 1 << 20,
}
