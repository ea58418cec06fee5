namespace Coordination.Formats;

/// <summary>The names in a data directory that both a member and a restore write.</summary>
internal static class TrustFiles
{
    public const string Folder = "pki";
    public const string Authority = "authority";
    public const string ClusterUrl = "cluster-url";
    public const string RestoredSettings = "restored-settings";
}
