namespace Coordination.Server.Hosting;

/// <summary>The default options of an embedded node: free ports of the loopback interface, and its own data directory.</summary>
internal static class EmbeddedOptions
{
    private static readonly Uri FreePort = new("http://127.0.0.1:0");

    public static NodeOptions In(string folder) => NodeOptions.Default with
    {
        DataDirectory = Path.Combine(folder, "data"),
        ListenClientUrls = [FreePort],
        AdvertiseClientUrls = [FreePort],
        ListenPeerUrls = [],
        RunsSilo = false,
        LogLevel = LogLevel.Warning,
    };

    /// <summary>Makes a node that only got another name the sole member of its cluster, as <c>--name</c> does.</summary>
    public static NodeOptions Complete(NodeOptions options) =>
        options.InitialCluster == NodeOptions.Default.InitialCluster && options.Name != NodeOptions.Default.Name
            ? options with
            {
                InitialCluster = new Dictionary<string, IReadOnlyList<Uri>> { [options.Name] = options.InitialAdvertisePeerUrls },
            }
            : options;
}
