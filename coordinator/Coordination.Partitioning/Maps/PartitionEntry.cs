using System.Collections.ObjectModel;
using System.Text.Json.Serialization;

namespace Coordination.Partitioning.Maps;

/// <summary>A partition as the map has it. Stored as JSON: the names of its parts must not change.</summary>
internal sealed record PartitionEntry
{
    /// <summary>Its number; never used again when it is gone.</summary>
    [JsonPropertyName("id")]
    public required uint Id { get; init; }

    /// <summary>What its keys begin with; empty only for partition 0.</summary>
    [JsonPropertyName("prefix")]
    public required byte[] Prefix { get; init; }

    /// <summary>The members that have replicas of it; the first is the one that should lead.</summary>
    [JsonPropertyName("replicas")]
    public required IReadOnlyList<ulong> Replicas { get; init; }

    /// <summary>The member that votes in its group and has no data; null without one.</summary>
    [JsonPropertyName("witness")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ulong? Witness { get; init; }

    /// <summary>Gets the stage of the partition.</summary>
    [JsonPropertyName("stage")]
    public required PartitionStage Stage { get; init; }

    /// <summary>Its last revision, once it has retired.</summary>
    [JsonPropertyName("revision")]
    public long Revision { get; init; }

    /// <summary>The number of replicas that was asked for; null for the usual number.</summary>
    [JsonPropertyName("count")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ReplicaCount { get; init; }

    /// <summary>
    /// Members of its group that are to leave it, while the group is on its way to <see cref="Replicas"/>; null when it is as they say.
    /// </summary>
    [JsonPropertyName("leaving")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ulong>? Leaving { get; init; }

    /// <summary>Members that have left its group, and whose replicas are to be deleted; they cannot come back before that.</summary>
    [JsonPropertyName("left")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ulong>? Left { get; init; }

    /// <summary>
    /// For members whose replicas were deleted: the last term in which the replica may have voted. A new replica must not vote in it again.
    /// </summary>
    [JsonPropertyName("former")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<ulong, ulong>? Former { get; init; }

    /// <summary>
    /// Whether the group has changed since its creation. A member without a replica then joins the group instead of creating it.
    /// </summary>
    [JsonPropertyName("changed")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasChanged { get; init; }

    /// <summary>
    /// The partition whose keys this one takes over because it has lost its majority, and the member that has them; null for others.
    /// </summary>
    [JsonPropertyName("repair")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LostPartition? Repair { get; init; }

    /// <summary>Gets a value that indicates whether the partition is dropped by a join, which keeps its keys.</summary>
    [JsonPropertyName("join")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool KeepsKeys { get; init; }

    /// <summary>Gets a value that indicates whether a tool has created the partition because of its load, and may join it again.</summary>
    [JsonPropertyName("automatic")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAutomatic { get; init; }

    /// <summary>Gets the members that vote: those with replicas, and the witness.</summary>
    [JsonIgnore]
    public IReadOnlyList<ulong> Voters => Witness is { } witness ? [.. Replicas, witness] : Replicas;

    /// <summary>Gets the members that can serve the keys. A leaving replica serves until its replacement votes.</summary>
    [JsonIgnore]
    public IReadOnlyList<ulong> Servers => Leaving is [_, ..] leaving ? [.. Replicas, .. leaving] : Replicas;

    /// <summary>Whether its group is on its way to other members.</summary>
    [JsonIgnore]
    public bool IsChanging => Leaving is not null;

    /// <summary>Whether requests about its keys go to it.</summary>
    [JsonIgnore]
    public bool IsRouted => Stage is PartitionStage.Serving or PartitionStage.Dropping or PartitionStage.Joining;

    /// <summary>Whether a member is to have a replica of it, or may not delete the one that it has.</summary>
    public bool IsHeldBy(ulong member) => Replicas.Contains(member) || Witness == member || Leaving?.Contains(member) == true;

    /// <summary>Whether a member has left and has not said yet that its replica is deleted.</summary>
    public bool HasLeft(ulong member) => Left?.Contains(member) == true;

    /// <summary>
    /// Returns the entry with a replica moved from one member to another. While the group is changing, the other member can be one that was
    /// to leave it.
    /// </summary>
    public PartitionEntry WithReplica(ulong removed, ulong added) => this with
    {
        Replicas = [.. Replicas.Select(member => member == removed ? added : member)],
        Leaving = [.. (Leaving ?? []).Where(member => member != added), removed],
        HasChanged = true,
    };

    /// <summary>Returns the entry with one more replica.</summary>
    public PartitionEntry WithAdded(ulong member) => this with { Replicas = [.. Replicas, member], Leaving = [], HasChanged = true };

    /// <summary>Returns the entry with one replica less.</summary>
    public PartitionEntry WithRemoved(ulong member) => this with
    {
        Replicas = [.. Replicas.Where(other => other != member)],
        Leaving = [.. Leaving ?? [], member],
        HasChanged = true,
    };

    /// <summary>Returns the entry with another preferred leader; null if the member has no replica.</summary>
    public PartitionEntry? WithLeader(ulong member) =>
        Replicas.Contains(member) ? this with { Replicas = [member, .. Replicas.Where(other => other != member)] } : null;

    /// <summary>Returns the entry with another witness, or without one.</summary>
    public PartitionEntry WithWitness(ulong? witness) =>
        this with { Witness = witness, Leaving = Witness is { } left ? [left] : [], HasChanged = true };

    /// <summary>The entry when the group is as <see cref="Replicas"/> says.</summary>
    public PartitionEntry WithGroupChanged() => this with { Leaving = null, Left = NullIfEmpty([.. Left ?? [], .. Leaving ?? []]) };

    /// <summary>The entry by which a member may not come back before it said that its replica is deleted.</summary>
    public PartitionEntry WithLeft(ulong member) => HasLeft(member) ? this : this with { Left = [.. Left ?? [], member] };

    /// <summary>The entry by which a member's replica may have voted in terms up to one.</summary>
    public PartitionEntry WithFormer(ulong member, ulong term) => this with
    {
        Former = new Dictionary<ulong, ulong>(Former ?? ReadOnlyDictionary<ulong, ulong>.Empty) { [member] = term },
    };

    /// <summary>The entry when a member's replica is deleted.</summary>
    public PartitionEntry WithDeleted(ulong member) => this with { Left = NullIfEmpty([.. (Left ?? []).Where(other => other != member)]) };

    private static ulong[]? NullIfEmpty(ulong[] members) => members.Length == 0 ? null : members;
}
