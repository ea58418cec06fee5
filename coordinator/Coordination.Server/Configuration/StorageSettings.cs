using Coordination.Server.Hosting;

namespace Coordination.Server.Configuration;

/// <summary>Declares the settings of the storage.</summary>
internal static class StorageSettings
{
    private static readonly SettingSection Section = new(SettingGroup.Storage);

    public static readonly Setting<string> AutoCompactionMode = Section.Part(
        "auto-compaction-mode", SettingForms.Choice(("periodic", "periodic"), ("revision", "revision")), "periodic",
        "Whether --auto-compaction-retention is a time (periodic) or a number of revisions (revision).");

    public static readonly Setting<string> AutoCompactionRetention = Section.Part(
        "auto-compaction-retention", SettingForms.Text, "",
        "History to keep: a time such as 30m, a number of hours, or a number of revisions; 0 for all. If it is not set, history older "
            + "than five minutes is compacted when a quota or the memory is nearly full.");

    public static readonly Setting<bool> InitialCorruptCheck = Section.Option(
        "experimental-initial-corrupt-check", SettingForms.Boolean, static node => node.InitialCorruptCheck,
        static (node, value) => node with { InitialCorruptCheck = value },
        "Whether the node compares its data with the other members before it serves clients, and ends if there is a difference.");

    public static readonly Setting<bool> HasCompactHashCheck = Section.Option(
        "experimental-compact-hash-check-enabled", SettingForms.Boolean, static node => node.Api.HasCompactHashCheck,
        static (node, value) => node with { Api = node.Api with { HasCompactHashCheck = value } },
        "Whether the leader compares the data of all members after compactions.");

    /// <summary>Gets all settings in the order of the help text.</summary>
    public static IReadOnlyList<IDescribedSetting> All { get; } =
    [
        AutoCompactionMode,
        AutoCompactionRetention,
        Section.Option(
            "snapshot-count", SettingForms.Int64(0, long.MaxValue), static node => node.SnapshotCount,
            static (node, value) => value == 0 ? node : node with { SnapshotCount = value },
            "Number of applied entries between snapshots; 0 for the default."),
        Section.Option(
            "snapshot-catchup-entries", SettingForms.Int64(0, long.MaxValue), static node => node.SnapshotCatchUpEntries,
            static (node, value) => node with { SnapshotCatchUpEntries = value },
            "Number of entries that are kept before a snapshot for slow followers.",
            ["experimental-snapshot-catchup-entries", "experimental-snapshot-catch-up-entries"]),
        Section.Option(
            "memory-limit-bytes", SettingForms.ZeroOr(MemoryLimit.BytesMin, MemoryBudget.BytesMax), static node => node.MemoryLimitBytes,
            static (node, value) => node with { MemoryLimitBytes = value },
            "Memory that the server may use, in bytes, like the limit of a container; 0 for all memory of the machine or container."),
        Section.Option(
            "store-memory-bytes", SettingForms.ZeroOr(MemoryBudget.BytesMin, MemoryBudget.BytesMax), static node => node.StoreMemoryBytes,
            static (node, value) => node with { StoreMemoryBytes = value },
            "Memory that all partitions share for caches and write buffers, in bytes; 0 for an eighth of the machine's or container's "
                + "memory, at least 64 MiB and at most 1 GiB."),
        InitialCorruptCheck,
        Section.Option(
            "corrupt-check-time", SettingForms.DurationOrNever, static node => node.CorruptCheckInterval,
            static (node, value) => node with { CorruptCheckInterval = value },
            "Interval at which the leader compares the data of all members; 0s for never.", ["experimental-corrupt-check-time"]),
        HasCompactHashCheck,
        Section.Option(
            "compact-hash-check-time", SettingForms.Duration(TimeSpan.FromMilliseconds(1)),
            static node => node.Api.CompactHashCheckInterval,
            static (node, value) => node with { Api = node.Api with { CompactHashCheckInterval = value } },
            "Interval at which the leader looks for a compaction after which it compares the data.",
            ["experimental-compact-hash-check-time"]),
        Section.Option(
            "unsafe-no-fsync", SettingForms.Boolean, static node => node.UnsafeNoFsync,
            static (node, value) => node with { UnsafeNoFsync = value },
            "Acknowledge writes before they are on the disk. A crash of the machine then loses data."),
    ];
}
