namespace Coordination.WebConsole.Api;

/// <summary>The response of <c>/metrics/history</c>.</summary>
internal sealed class NodeFigures
{
    /// <summary>Gets or sets the release of the coordinator; null for etcd and for earlier releases.</summary>
    public string? Version { get; set; }

    public double? Keys { get; set; }

    public double? Watches { get; set; }

    public double? MemoryBytes { get; set; }

    public bool DiskFull { get; set; }

    public UnreachableMember[] Unreachable { get; set; } = [];

    public CertificateExpiry[] Certificates { get; set; } = [];

    /// <summary>Gets or sets the start of the history. It differs after a restart, and between members.</summary>
    public string Started { get; set; } = string.Empty;

    public double IntervalSeconds { get; set; }

    /// <summary>Gets or sets the number of samples since the start.</summary>
    public long Count { get; set; }

    public NodeSample[] Samples { get; set; } = [];
}

internal sealed class NodeSample
{
    public double? Writes { get; set; }

    public double? Reads { get; set; }

    public double? LatencyMs { get; set; }

    public double? SizeBytes { get; set; }
}

internal sealed class UnreachableMember
{
    public ulong MemberId { get; set; }

    public long Seconds { get; set; }
}

internal sealed class CertificateExpiry
{
    public string File { get; set; } = string.Empty;

    public DateTimeOffset Until { get; set; }
}
