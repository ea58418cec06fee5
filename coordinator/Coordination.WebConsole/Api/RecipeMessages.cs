namespace Coordination.WebConsole.Api;

/// <summary>Messages of the routes below <c>/v1</c>.</summary>
internal sealed class ServiceList
{
    public ServiceName[] Services { get; set; } = [];

    /// <summary>Gets or sets the number of healthy services that were left out.</summary>
    public long Omitted { get; set; }
}

internal sealed class ServiceName
{
    public string Name { get; set; } = string.Empty;

    public long Instances { get; set; }

    public long Unhealthy { get; set; }

    /// <summary>Gets or sets the number of instances that match a search.</summary>
    public long Found { get; set; }

    public bool HasElection { get; set; }

    public string Leader { get; set; } = string.Empty;

    public ServiceSummary ToSummary() => new(Name, Instances, Unhealthy, HasElection, Leader);
}

internal sealed class InstanceList
{
    public Instance[] Instances { get; set; } = [];

    public UnreadableInstance[] Unreadable { get; set; } = [];

    /// <summary>Gets or sets the number of instances on all pages.</summary>
    public int Count { get; set; }

    /// <summary>Gets or sets the number of those that accept no work.</summary>
    public int Unhealthy { get; set; }
}

internal sealed class Instance
{
    public string Id { get; set; } = string.Empty;

    public string Address { get; set; } = string.Empty;

    public int Port { get; set; }

    public string[] Tags { get; set; } = [];

    public Dictionary<string, string> Metadata { get; set; } = [];

    public string Zone { get; set; } = string.Empty;

    public long Weight { get; set; }

    public string Version { get; set; } = string.Empty;

    public string Status { get; set; } = string.Empty;

    public string Note { get; set; } = string.Empty;

    public bool Draining { get; set; }

    public long LeaseId { get; set; }

    public Dictionary<string, int> Ports { get; set; } = [];

    public string Election { get; set; } = string.Empty;

    public long LeaderToken { get; set; }
}

internal sealed class UnreadableInstance
{
    public string Id { get; set; } = string.Empty;

    public string Key { get; set; } = string.Empty;

    public string Reason { get; set; } = string.Empty;
}

internal sealed class QueueList
{
    public QueueCount[] Queues { get; set; } = [];

    /// <summary>Gets or sets where the next queue begins; empty after the last.</summary>
    public byte[] Next { get; set; } = [];
}

/// <summary>The numbers of messages of a queue, in a list with its name.</summary>
internal sealed class QueueCount
{
    public string Name { get; set; } = string.Empty;

    public long Ready { get; set; }

    public long Claimed { get; set; }

    public long Delayed { get; set; }

    public long Dead { get; set; }
}

internal sealed class MessageLists
{
    public QueuedMessage[] Ready { get; set; } = [];

    public QueuedMessage[] Delayed { get; set; } = [];

    public QueuedMessage[] Dead { get; set; } = [];
}

internal sealed class QueuedMessage
{
    public long Sequence { get; set; }

    public string Key { get; set; } = string.Empty;

    /// <summary>Gets or sets the first bytes of the content.</summary>
    public byte[] Start { get; set; } = [];

    public int Size { get; set; }

    public int Priority { get; set; }

    public bool IsClaimed { get; set; }

    public long Attempts { get; set; }

    public string Error { get; set; } = string.Empty;

    public string Since { get; set; } = string.Empty;

    public string Delivered { get; set; } = string.Empty;

    /// <summary>Gets or sets the remaining delay, such as <c>1.5s</c>; null unless the message is delayed.</summary>
    public string? Delay { get; set; }
}

internal sealed class Requeued
{
    public long Next { get; set; }
}

internal sealed class ConfigHistory
{
    public long Current { get; set; }

    public GrayRelease? Gray { get; set; }

    public ConfigVersion[] Versions { get; set; } = [];
}

internal sealed class GrayRelease
{
    public long Version { get; set; }

    public Dictionary<string, LabelValues> Labels { get; set; } = [];
}

internal sealed class LabelValues
{
    public string[] Values { get; set; } = [];
}

internal sealed class ConfigVersion
{
    public long Version { get; set; }

    public string? Text { get; set; }

    public byte[]? Body { get; set; }
}

internal sealed class PartitionList
{
    public Partition[] Partitions { get; set; } = [];

    /// <summary>Gets or sets the number of partitions, including those after a limit.</summary>
    public int Count { get; set; }
}

internal sealed class Partition
{
    public int Id { get; set; }

    public byte[] Prefix { get; set; } = [];

    public Replica[] Replicas { get; set; } = [];

    public string Stage { get; set; } = string.Empty;

    public ulong[] LeavingMemberIds { get; set; } = [];

    public ulong[] FullMemberIds { get; set; } = [];

    public ulong WitnessId { get; set; }
}

internal sealed class Replica
{
    public ulong MemberId { get; set; }

    public string MemberName { get; set; } = string.Empty;

    public string Role { get; set; } = string.Empty;

    public ulong AppliedIndex { get; set; }

    public ulong CommittedIndex { get; set; }

    public string Unreachable { get; set; } = string.Empty;
}

/// <summary>Entries of a folder of keys.</summary>
internal sealed class FolderPage
{
    public FolderEntry[] Entries { get; set; } = [];

    /// <summary>Gets or sets the prefixes of partitions whose earlier state is unknown.</summary>
    public byte[][] Omitted { get; set; } = [];

    /// <summary>Gets or sets where the next entry begins; empty after the last.</summary>
    public byte[] Next { get; set; } = [];
}

/// <summary>A key without its value, or a folder.</summary>
internal sealed class FolderEntry
{
    public byte[] Key { get; set; } = [];

    public bool IsFolder { get; set; }

    public long ModRevision { get; set; }

    public long Lease { get; set; }
}

internal sealed class KeyParts
{
    public KeyPart[] Parts { get; set; } = [];
}

/// <summary>A range of keys in one partition.</summary>
internal sealed class KeyPart
{
    public int PartitionId { get; set; }

    public byte[] Key { get; set; } = [];

    public byte[] RangeEnd { get; set; } = [];
}

internal sealed class Revisions
{
    public long Revision { get; set; }

    public string[] Times { get; set; } = [];
}

internal sealed class AuditEntries
{
    public AuditEntry[] Entries { get; set; } = [];

    /// <summary>Gets or sets the names of the members whose entries are missing.</summary>
    public string[] OtherMembers { get; set; } = [];
}

internal sealed class AuditEntry
{
    public string Ts { get; set; } = string.Empty;

    public string User { get; set; } = string.Empty;

    public string Address { get; set; } = string.Empty;

    public long Revision { get; set; }

    public string Code { get; set; } = string.Empty;

    public string Method { get; set; } = string.Empty;

    public AuditKeys[] Keys { get; set; } = [];

    public int MoreKeys { get; set; }
}

/// <summary>A key, or a range of keys if it has an end, in the form of <see cref="Coordination.WebConsole.Keys.KeyText"/>.</summary>
internal sealed class AuditKeys
{
    public string Key { get; set; } = string.Empty;

    public string RangeEnd { get; set; } = string.Empty;
}
