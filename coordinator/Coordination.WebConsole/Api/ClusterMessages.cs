using System.Text.Json.Serialization;

namespace Coordination.WebConsole.Api;

/// <summary>Messages of etcd's other services. Some of their fields have names of another form than the rest.</summary>
internal sealed class StatusResponse
{
    public Header Header { get; set; } = new();

    public string Version { get; set; } = string.Empty;

    [JsonPropertyName("dbSize")]
    public long Size { get; set; }

    [JsonPropertyName("dbSizeInUse")]
    public long SizeInUse { get; set; }

    [JsonPropertyName("dbSizeQuota")]
    public long Quota { get; set; }

    public ulong Leader { get; set; }

    [JsonPropertyName("raftTerm")]
    public ulong Term { get; set; }

    public string[] Errors { get; set; } = [];
}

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

internal sealed class MemberListResponse
{
    public Member[] Members { get; set; } = [];
}

internal sealed class Member
{
    [JsonPropertyName("ID")]
    public ulong Id { get; set; }

    public string Name { get; set; } = string.Empty;

    [JsonPropertyName("clientURLs")]
    public string[] ClientUrls { get; set; } = [];

    [JsonPropertyName("isLearner")]
    public bool IsLearner { get; set; }

    [JsonPropertyName("isWitness")]
    public bool IsWitness { get; set; }

    [JsonPropertyName("isNonVoting")]
    public bool IsNonVoting { get; set; }

    public string Zone { get; set; } = string.Empty;
}

internal sealed class AlarmResponse
{
    public ClusterAlarm[] Alarms { get; set; } = [];
}

internal sealed class ClusterAlarm
{
    [JsonPropertyName("memberID")]
    public ulong MemberId { get; set; }

    public string Alarm { get; set; } = string.Empty;
}

internal sealed class LeaseListResponse
{
    public LeaseId[] Leases { get; set; } = [];
}

internal sealed class LeaseId
{
    [JsonPropertyName("ID")]
    public long Id { get; set; }
}

internal sealed class LeaseTimeResponse
{
    [JsonPropertyName("ID")]
    public long Id { get; set; }

    [JsonPropertyName("TTL")]
    public long Left { get; set; }

    [JsonPropertyName("grantedTTL")]
    public long Granted { get; set; }

    public byte[][] Keys { get; set; } = [];
}
