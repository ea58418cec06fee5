namespace Coordination.Server.Configuration;

/// <summary>
/// All settings that have an effect. Each is declared once, with its name, form and help text, and with the option that it fills, whose
/// default it has. The names of environment variables and of keys in the configuration file follow from the name. <see
/// cref="OtherSettings"/> has the remaining settings of etcd.
/// </summary>
internal static class Settings
{
    /// <summary>Gets all settings. The help text keeps their order within a section.</summary>
    public static IReadOnlyList<IDescribedSetting> All { get; } =
    [
        .. MemberSettings.All, .. RegistrySettings.All, .. ClusteringSettings.All, .. DiscoverySettings.All,
        .. TrustSettings.All, .. TlsSettings.All, .. LimitSettings.All, .. UserSettings.All, .. StorageSettings.All,
        .. ObservabilitySettings.All,
    ];
}
