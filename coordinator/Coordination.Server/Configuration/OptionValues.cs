namespace Coordination.Server;

/// <summary>Specifies whether a node without data creates a cluster or joins one.</summary>
public enum InitialClusterState
{
    /// <summary>The node creates a new cluster.</summary>
    New,

    /// <summary>The node joins a running cluster.</summary>
    Existing,
}

/// <summary>The format of log messages.</summary>
public enum LogFormat
{
    /// <summary>One JSON object for each line.</summary>
    Json,

    /// <summary>Text for people.</summary>
    Console,
}

/// <summary>The level of detail of the metrics.</summary>
public enum MetricsDetail
{
    /// <summary>The metrics that dashboards need.</summary>
    Basic,

    /// <summary>Also histograms for each gRPC method.</summary>
    Extensive,
}

/// <summary>The settings of automatic compaction. At most one of the two is set.</summary>
/// <param name="Period">The period whose history is kept, or null.</param>
/// <param name="Revisions">The number of revisions that are kept, or null.</param>
public sealed record AutoCompactionOptions(TimeSpan? Period, long? Revisions)
{
    /// <summary>Gets a value that indicates whether automatic compaction is on.</summary>
    public bool IsOn => Period is not null || Revisions is not null;

    /// <summary>
    /// Gets the period whose history is always kept if no retention is set. Older history is compacted when a quota or the memory is nearly
    /// full. The default is five minutes. Null keeps all history, as etcd does.
    /// </summary>
    public TimeSpan? KeptWhenFull { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>Gets a value that indicates whether history is compacted only when space is short.</summary>
    internal bool CompactsWhenFull => !IsOn && KeptWhenFull is not null;
}

/// <summary>The limits for each user on a member; 0 for no limit.</summary>
/// <param name="RequestsPerSecond">The number of requests in a second.</param>
/// <param name="BytesPerSecond">The size of requests, responses and watch events in a second.</param>
/// <param name="Watches">The number of open watches.</param>
public sealed record UserLimitOptions(int RequestsPerSecond = 0, int BytesPerSecond = 0, int Watches = 0);

/// <summary>The settings of tracing.</summary>
/// <param name="Address">The host and port of an OpenTelemetry collector for gRPC.</param>
/// <param name="ServiceName">The name of the service in traces.</param>
/// <param name="InstanceId">The name of this node in traces, or empty.</param>
/// <param name="SamplingRatePerMillion">The number of traces that are kept of a million.</param>
public sealed record TracingOptions(string Address, string ServiceName, string InstanceId, int SamplingRatePerMillion)
{
    /// <summary>Gets etcd's defaults, which keep no traces.</summary>
    internal static TracingOptions Default { get; } = new("localhost:4317", "etcd", string.Empty, SamplingRatePerMillion: 0);
}
