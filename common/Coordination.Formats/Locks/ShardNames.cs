namespace Coordination.Formats;

/// <summary>What follows the election of a sharded service in its keys and timelines (docs/reference/registry-layout.md).</summary>
internal static class ShardNames
{
    /// <summary>Precedes the index of a shard.</summary>
    public const string Folder = "/.shards/";

    /// <summary>Names the timeline with the failures of all shards.</summary>
    public const string Errors = Folder + "errors";

    /// <summary>Returns the election of the service to which a name belongs; null if it belongs to no sharded service.</summary>
    public static string? FindService(string name) =>
        name.LastIndexOf(Folder, StringComparison.Ordinal) is >= 0 and var end ? name[..end] : null;
}
