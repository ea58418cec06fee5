namespace Coordination.Server.Configuration;

/// <summary>
/// Creates the options of a node from the given values. Most settings fill their option themselves; those that make an option only together
/// are read here. Also checks the rules between several options.
/// </summary>
internal static class NodeOptionsFactory
{
    private const int HeartbeatsPerElectionMin = 5;

    /// <summary>The interval of Kestrel's heartbeat, which sends the pings.</summary>
    private static readonly TimeSpan KeepAliveMin = TimeSpan.FromSeconds(1);

    /// <summary>Creates the options. They are valid only if the report has no problems.</summary>
    public static NodeOptions Create(SettingValues values, ConfigurationReport report)
    {
        FeatureGateRules.Apply(values, report);
        TrustSettings.Imply(values, report);
        var options = Settings.All.OfType<IOptionSetting>()
            .Aggregate(NodeOptions.Default, (options, setting) => setting.Fill(options, values));
        options = options with
        {
            DataDirectory = values.Get(MemberSettings.DataDirectory) is { Length: > 0 } folder ? folder : $"{options.Name}.etcd",
            ListenClientUrls = [.. options.ListenClientUrls, .. values.Get(MemberSettings.ListenClientHttpUrls)],
            InitialCluster = values.Get(ClusteringSettings.InitialCluster) is { Count: > 0 } members
                ? members
                : ListOnly(options),
            Discovery = DiscoverySettings.Complete(options.Discovery, values, report),
            AutoCompaction = AutoCompactionRules.Read(values, report),
            LogRotation = values.Get(ObservabilitySettings.EnableLogRotation) ? values.Get(ObservabilitySettings.LogRotation) : null,
            Tracing = values.Get(ObservabilitySettings.EnableTracing) ? options.Tracing ?? TracingOptions.Default : null,
        };
        options = RegistrySettings.Fill(options, values, report);
        options = TrustSettings.Fill(options, values, report);
        options = IgnoreListOfFounders(options);
        CheckTimes(options, values, report);
        UrlRules.Check(options, values, report);
        TlsRules.Check(options, report);
        return options;
    }

    /// <summary>Checks the rules between several durations.</summary>
    public static void CheckTimes(NodeOptions options, SettingValues values, ConfigurationReport report)
    {
        if (options.ElectionTimeout < HeartbeatsPerElectionMin * options.HeartbeatInterval)
        {
            report.Refuse(
                $"{values.Describe(MemberSettings.ElectionTimeout)} must be at least {HeartbeatsPerElectionMin} times "
                + $"--{MemberSettings.HeartbeatInterval.Name}, which is {options.HeartbeatInterval.TotalMilliseconds:0}; raise the one or "
                + "lower the other.");
        }

        foreach ((var setting, var value) in new (Setting, TimeSpan)[]
        {
            (LimitSettings.KeepAliveInterval, options.KeepAliveInterval), (LimitSettings.KeepAliveTimeout, options.KeepAliveTimeout),
        })
        {
            if (value != TimeSpan.Zero && value < KeepAliveMin)
            {
                report.Refuse($"{values.Describe(setting)} must be 0s or at least {GoDuration.Format(KeepAliveMin)}.");
            }
        }
    }

    /// <summary>As in etcd, an added member that has data can restart with the <c>--initial-cluster</c> of the first members.</summary>
    private static NodeOptions IgnoreListOfFounders(NodeOptions options) =>
        !options.InitialCluster.ContainsKey(options.Name) && Identity.DataDirectory.FindOwner(options.DataDirectory) is { HasJoined: true }
            ? options with { InitialCluster = ListOnly(options) }
            : options;

    private static Dictionary<string, IReadOnlyList<Uri>> ListOnly(NodeOptions options) =>
        new() { [options.Name] = options.InitialAdvertisePeerUrls };
}
