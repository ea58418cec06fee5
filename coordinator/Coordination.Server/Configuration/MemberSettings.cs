namespace Coordination.Server.Configuration;

/// <summary>Declares the settings of the node itself, and where it listens.</summary>
internal static class MemberSettings
{
    private static readonly SettingSection Section = new(SettingGroup.Member);

    public static readonly Setting<string> DataDirectory = SettingSection.Common.Part(
        "data-dir", SettingForms.Text, string.Empty,
        "The data directory.", defaultText: "${name}.etcd");

    public static readonly Setting<IReadOnlyList<Uri>> ListenClientUrls = SettingSection.Common.Option(
        "listen-client-urls", UrlForms.Listened, static node => node.ListenClientUrls,
        static (node, value) => node with { ListenClientUrls = value },
        "URLs to listen on for clients, such as https://10.0.0.1:2379, http://127.0.0.1:2379 or unix:///run/coordinator.sock.");

    public static readonly Setting<IReadOnlyList<Uri>> ListenClientHttpUrls = Section.Part(
        "listen-client-http-urls", UrlForms.ListenedOrNone, [],
        "More URLs to listen on for clients, for setups with separate ports for HTTP and gRPC. All client URLs serve both.");

    public static readonly Setting<IReadOnlyList<Uri>> AdvertiseClientUrls = SettingSection.Common.Option(
        "advertise-client-urls", UrlForms.Advertised, static node => node.AdvertiseClientUrls,
        static (node, value) => node with { AdvertiseClientUrls = value },
        "URLs of this member that clients get. Required with --listen-client-urls.");

    public static readonly Setting<IReadOnlyList<Uri>> ListenPeerUrls = SettingSection.Common.Option(
        "listen-peer-urls", UrlForms.Listened, static node => node.ListenPeerUrls,
        static (node, value) => node with { ListenPeerUrls = value },
        "URLs to listen on for other members.");

    public static readonly Setting<TimeSpan> HeartbeatInterval = Section.Option(
        "heartbeat-interval", SettingForms.Milliseconds(1, 50_000), static node => node.HeartbeatInterval,
        static (node, value) => node with { HeartbeatInterval = value },
        "Interval between heartbeats of a leader, in milliseconds.");

    public static readonly Setting<TimeSpan> ElectionTimeout = Section.Option(
        "election-timeout", SettingForms.Milliseconds(1, 50_000), static node => node.ElectionTimeout,
        static (node, value) => node with { ElectionTimeout = value },
        "Time without a heartbeat after which a follower starts an election, in milliseconds.");

    public static readonly Setting<string> Name = SettingSection.Common.Option(
        "name", SettingForms.RequiredText, static node => node.Name, static (node, value) => node with { Name = value },
        "The name of this member.");

    /// <summary>Gets all settings in the order of the help text.</summary>
    public static IReadOnlyList<IDescribedSetting> All { get; } =
    [
        Name,
        DataDirectory,
        Section.Option(
            "wal-dir", SettingForms.OptionalText, static node => node.LogDirectory,
            static (node, value) => node with { LogDirectory = value },
            "Folder for the write-ahead log of a new member, for example on a faster disk; empty for one in the data directory."),
        ListenClientUrls,
        ListenClientHttpUrls,
        AdvertiseClientUrls,
        ListenPeerUrls,
        HeartbeatInterval,
        ElectionTimeout,
        Section.Option(
            "initial-election-tick-advance", SettingForms.Boolean, static node => node.InitialElectionTickAdvance,
            static (node, value) => node with { InitialElectionTickAdvance = value },
            "Whether a starting node skips most of its first election timeout."),
    ];
}
