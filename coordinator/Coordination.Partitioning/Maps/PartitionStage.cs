using System.Text.Json.Serialization;

namespace Coordination.Partitioning.Maps;

/// <summary>The stage of a partition in the map. The names are stored.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<PartitionStage>))]
internal enum PartitionStage
{
    /// <summary>It takes its keys over; the partition around it answers for them, until it has given them away.</summary>
    Creating,

    /// <summary>It answers for its keys.</summary>
    Serving,

    /// <summary>It is to retire if it is empty, or if it is to be joined and small enough. Until then it answers for its keys.</summary>
    Dropping,

    /// <summary>It has retired with its keys, which move to the partition around it. Requests still go to it, and wait.</summary>
    Joining,

    /// <summary>It answers no more; the partition around it is to take the keys back.</summary>
    Retired,
}
