using System.Globalization;
using System.Text;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Directories;
using Coordination.StateMachine.Metadata;
using Google.Protobuf;

namespace Coordination.Partitioning.Members;

/// <summary>
/// The rows of the cluster's metadata about its members (docs/disk-format.md). Keys and values are stored, so they must not change.
/// </summary>
internal static class MemberRows
{
    private const string MembersBegin = "members/";
    private const string RemovedBegin = "removed-members/";
    private const string FeaturesBegin = "member-features/";
    private const string DrainingBegin = "draining-members/";
    private const string NonVotingBegin = "non-voting-members/";
    private const string WitnessesBegin = "witness-members/";

    /// <summary>Zones have their own rows, because earlier releases drop unknown fields when they rewrite the row of a member.</summary>
    private const string ZonesBegin = "member-zones/";
    private const string LeaderZonesBegin = "member-leader-zones/";

    /// <summary>The row that every change of the members writes, so that changes come one after another.</summary>
    private const string Changes = "members-changes";

    /// <summary>
    /// Returns the members, ordered by id: the initial ones, those that were added, and what they have published about themselves.
    /// </summary>
    public static IReadOnlyList<ClusterMember> Read(MetadataSnapshot metadata, IReadOnlyList<InitialMember> initial)
    {
        var members = new SortedDictionary<ulong, ClusterMember>();
        foreach (var member in initial)
        {
            members[member.Id] = new ClusterMember(member.Id, member.Name, member.PeerUrls, []);
        }

        foreach ((var key, var row) in metadata.Rows)
        {
            if (key.StartsWith(MembersBegin, StringComparison.Ordinal))
            {
                var member = Member.Parser.ParseFrom(row.Value.Span);
                members[member.ID] = new ClusterMember(
                    member.ID, member.Name, [.. member.PeerURLs], [.. member.ClientURLs], member.IsLearner);
            }
        }

        return
        [
            .. members.Values.Where(member => !IsRemoved(metadata, member.Id))
                .Select(member => member with
                {
                    IsDraining = IsDraining(metadata, member.Id),
                    IsWitness = metadata.Rows.ContainsKey(KeyOf(WitnessesBegin, member.Id))
                        || initial.Any(first => first.Id == member.Id && first.IsWitness),
                    Zone = FindZone(metadata, member.Id),
                    IsNonVoting = IsNonVoting(metadata, member.Id),
                }),
        ];
    }

    /// <summary>Returns whether a member is being removed, and waits until no partition needs it.</summary>
    public static bool IsDraining(MetadataSnapshot metadata, ulong member) => metadata.Rows.ContainsKey(KeyOf(DrainingBegin, member));

    /// <summary>Returns whether a member that is no learner should have no vote in partition 0.</summary>
    public static bool IsNonVoting(MetadataSnapshot metadata, ulong member) => metadata.Rows.ContainsKey(KeyOf(NonVotingBegin, member));

    /// <summary>Returns whether a member was removed. Its id is never used again.</summary>
    public static bool IsRemoved(MetadataSnapshot metadata, ulong member) => metadata.Rows.ContainsKey(KeyOf(RemovedBegin, member));

    /// <summary>Returns how many members were ever removed.</summary>
    public static int CountRemoved(MetadataSnapshot metadata) =>
        metadata.Rows.Keys.Count(static key => key.StartsWith(RemovedBegin, StringComparison.Ordinal));

    /// <summary>Returns the number that a member has published for the features of its release; 0 for none.</summary>
    public static byte FindFeatures(MetadataSnapshot metadata, ulong member) =>
        metadata.Rows.TryGetValue(KeyOf(FeaturesBegin, member), out var row) && row.Value.Span is [var features, ..]
            ? features
            : (byte)0;

    /// <summary>Returns the zone of a member; empty for none.</summary>
    public static string FindZone(MetadataSnapshot metadata, ulong member) => FindText(metadata, KeyOf(ZonesBegin, member));

    /// <summary>Returns the zone that a member names for leaders; empty for none.</summary>
    public static string FindLeaderZone(MetadataSnapshot metadata, ulong member) => FindText(metadata, KeyOf(LeaderZonesBegin, member));

    /// <summary>Returns whether the members have ever changed.</summary>
    public static bool HaveChanged(MetadataSnapshot metadata) => metadata.Rows.ContainsKey(Changes);

    /// <summary>Returns the write of a member, on condition that its row is as in <paramref name="basis"/>.</summary>
    public static MetadataWrite Write(MetadataSnapshot basis, ClusterMember member)
    {
        var message = new Member { ID = member.Id, Name = member.Name, IsLearner = member.IsLearner };
        message.PeerURLs.AddRange(member.PeerUrls);
        message.ClientURLs.AddRange(member.ClientUrls);
        var key = KeyOf(MembersBegin, member.Id);
        return new MetadataWrite(key, IsUnchanged(basis, key), message.ToByteArray());
    }

    /// <summary>Returns the write that marks a member as a witness, which it stays.</summary>
    public static MetadataWrite WriteWitness(ulong member) =>
        new(KeyOf(WitnessesBegin, member), MetadataCondition.None, ReadOnlyMemory<byte>.Empty);

    /// <summary>Returns the write of a member's zone. An empty zone deletes the row.</summary>
    public static MetadataWrite WriteZone(ulong member, string zone) => WriteText(KeyOf(ZonesBegin, member), zone);

    /// <summary>Returns the write of the zone that a member names for leaders. An empty zone deletes the row.</summary>
    public static MetadataWrite WriteLeaderZone(ulong member, string zone) => WriteText(KeyOf(LeaderZonesBegin, member), zone);

    /// <summary>Returns the write of the features of a member's release.</summary>
    public static MetadataWrite WriteFeatures(ulong member, byte features) =>
        new(KeyOf(FeaturesBegin, member), MetadataCondition.None, new[] { features });

    /// <summary>Returns the write that begins or cancels the removal of a member that partitions need.</summary>
    public static MetadataWrite WriteDraining(ulong member, bool isDraining) => WriteMark(KeyOf(DrainingBegin, member), isDraining);

    /// <summary>Returns the write that takes the vote in partition 0 from a member, or gives it back.</summary>
    public static MetadataWrite WriteNonVoting(ulong member, bool isNonVoting) => WriteMark(KeyOf(NonVotingBegin, member), isNonVoting);

    /// <summary>Returns the writes that remove a member permanently.</summary>
    public static IEnumerable<MetadataWrite> Remove(ulong member) =>
    [
        new(KeyOf(MembersBegin, member), MetadataCondition.None, null),
        new(KeyOf(FeaturesBegin, member), MetadataCondition.None, null),
        new(KeyOf(WitnessesBegin, member), MetadataCondition.None, null),
        WriteZone(member, string.Empty),
        WriteLeaderZone(member, string.Empty),
        WriteDraining(member, isDraining: false),
        WriteNonVoting(member, isNonVoting: false),
        ClusterVersion.Remove(member),
        new(KeyOf(RemovedBegin, member), MetadataCondition.None, ReadOnlyMemory<byte>.Empty),
    ];

    /// <summary>Returns the write that fails if the members have changed since <paramref name="basis"/>.</summary>
    public static MetadataWrite Serialize(MetadataSnapshot basis) => new(Changes, IsUnchanged(basis, Changes), ReadOnlyMemory<byte>.Empty);

    /// <summary>Returns the version of the row that every change of the members writes, or 0 if they never changed.</summary>
    public static long FindChangesVersion(MetadataSnapshot metadata) =>
        metadata.Rows.TryGetValue(Changes, out var row) ? row.Version : 0;

    /// <summary>Returns a write that changes nothing, and fails if the members have changed since a version of their list.</summary>
    public static MetadataWrite Confirm(long version) => version > 0
        ? new MetadataWrite(Changes, MetadataCondition.AtVersion(version), ReadOnlyMemory<byte>.Empty)
        : new MetadataWrite(Changes, MetadataCondition.Absent, null);

    /// <summary>Returns the condition that a row is as in <paramref name="basis"/>.</summary>
    public static MetadataCondition IsUnchanged(MetadataSnapshot basis, string key) =>
        basis.Rows.TryGetValue(key, out var row) ? MetadataCondition.AtVersion(row.Version) : MetadataCondition.Absent;

    private static string FindText(MetadataSnapshot metadata, string key) =>
        metadata.Rows.TryGetValue(key, out var row) ? Encoding.UTF8.GetString(row.Value.Span) : string.Empty;

    private static MetadataWrite WriteMark(string key, bool isSet) =>
        new(key, MetadataCondition.None, isSet ? ReadOnlyMemory<byte>.Empty : default(ReadOnlyMemory<byte>?));

    private static MetadataWrite WriteText(string key, string text) =>
        new(key, MetadataCondition.None, text.Length > 0 ? Encoding.UTF8.GetBytes(text) : default(ReadOnlyMemory<byte>?));

    private static string KeyOf(string begin, ulong member) => string.Create(CultureInfo.InvariantCulture, $"{begin}{member:x16}");
}
