using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Routing;
using Coordination.Replication.Directories;
using Coordination.Replication.Metadata;
using Coordination.StateMachine.Metadata;
using Coordination.Transport;

namespace Coordination.Partitioning.Members;

/// <summary>
/// The members of the cluster, as this member knows them: the initial ones until the store is open, and then those in the cluster's
/// metadata. Thread-safe.
/// </summary>
internal sealed partial class ClusterMembers(
    StoredIdentity identity, bool isNew, TimeProvider time, ILogger<ClusterMembers> logger)
{
    /// <summary>The feature number of this release.</summary>
    public const byte Latest = SpaceReserves;

    /// <summary>The number that a member publishes if it has access control. Later features get greater numbers.</summary>
    private const byte AccessControl = 1;

    /// <summary>The number of members that answer questions about their replicas on the peer port. Earlier ones need a silo.</summary>
    private const byte ReplicaCalls = 2;

    /// <summary>The number of members that give their replicas away before they are removed.</summary>
    private const byte Draining = 2;

    /// <summary>The number of members that can be in a group with a witness.</summary>
    private const byte Witnesses = 3;

    /// <summary>The number of members that can open a data directory in which partitions share a database.</summary>
    private const byte SharedDatabases = 4;

    /// <summary>The number of members that answer questions about the alarms of their partitions.</summary>
    private const byte PartitionAlarms = 5;

    /// <summary>The number of members whose replicas can repair a partition that has lost its majority.</summary>
    private const byte PartitionRepairs = 6;

    /// <summary>The number of members that can apply the commands which join a partition.</summary>
    private const byte PartitionJoins = 7;

    /// <summary>The number of members that can limit the voters of partition 0. Earlier ones give every member a vote.</summary>
    private const byte VoterLimits = 8;

    /// <summary>The number of members that can be in a group with a witness and four other voters.</summary>
    private const byte FourVotersAndWitness = 9;

    /// <summary>The number of members that report one term for all partitions.</summary>
    private const byte CommonTerm = 10;

    /// <summary>The number of members that can apply a transaction which ignores the alarm NOSPACE.</summary>
    private const byte QuotaExemptions = 11;

    /// <summary>The number of members that can drop a lost partition with others inside, and begin a lost creation again.</summary>
    private const byte LostChanges = 12;

    /// <summary>The number of members that can apply a join in parts, and that say which members they are connected to.</summary>
    private const byte JoinParts = 13;

    /// <summary>The feature number from which a member stores the owners of leases, and enforces budgets.</summary>
    private const byte LeaseOwners = 14;

    /// <summary>The feature number from which a member applies grants that ignore the alarm NOSPACE, and closes its reserve.</summary>
    private const byte SpaceReserves = 15;

    /// <summary>The feature number from which a member marks expired leases, and responds to questions about timelines.</summary>
    private const byte Timelines = 15;

    private static readonly TimeSpan PublishRetry = TimeSpan.FromMilliseconds(500);

    /// <summary>How long a change waits for members that start at the same time. It has to end before the client's timeout.</summary>
    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(3);

    /// <summary>How long a request of another member waits for the leader. That member's first timeout is one second.</summary>
    private static readonly TimeSpan CatchUpMax = TimeSpan.FromMilliseconds(500);

    private volatile ClusterMetadata? _metadata;
    private volatile Snapshot _last = new(-1, []);

    /// <summary>Gets a value that indicates whether the published data are known. A node with data has to open its store first.</summary>
    public bool IsKnown => isNew || _metadata is not null;

    /// <summary>Gets a value that indicates whether the store is open, which has the current members and their versions.</summary>
    public bool IsOpen => _metadata is not null;

    /// <summary>Gets the id of the cluster.</summary>
    public ulong ClusterId => identity.ClusterId;

    /// <summary>Gets the id of this member.</summary>
    public ulong SelfId => identity.MemberId;

    /// <summary>Gets or sets a value that indicates whether this member was removed, and the group does not need it any more.</summary>
    public bool HasLeft { get; set; }

    /// <summary>Gets a source that is completed when this member has learned of its removal, shortly before it has left.</summary>
    public TaskCompletionSource Departure { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Gets the members, ordered by id.</summary>
    public IReadOnlyList<ClusterMember> All => GetSnapshot().Members;

    /// <summary>Gets the version that all members support.</summary>
    public ClusterVersion Version
    {
        get
        {
            var known = _metadata?.Current ?? MetadataSnapshot.Empty;
            return ClusterVersion.Read(known, Read(known));
        }
    }

    /// <summary>Returns whether a member runs a release that reports the term of a key's partition to clients.</summary>
    public static bool ShowsPartitionTerms(MetadataSnapshot known) =>
        MemberRows.Read(known, []).Any(member => member.HasStarted && MemberRows.FindFeatures(known, member.Id) < CommonTerm);

    /// <summary>Returns the members in the cluster's metadata.</summary>
    public IReadOnlyList<ClusterMember> Read(MetadataSnapshot metadata) => MemberRows.Read(metadata, identity.Members);

    /// <summary>Returns a member, or null.</summary>
    public ClusterMember? Find(ulong member) => All.FirstOrDefault(known => known.Id == member);

    /// <summary>Returns the recorded peer URLs of this member; none after its removal.</summary>
    public PeerAddress GetOwnAddress()
    {
        var (version, members) = GetSnapshot();
        return new PeerAddress(members.FirstOrDefault(member => member.Id == SelfId)?.PeerUrls ?? [], version);
    }

    /// <summary>Connects the list to the cluster's metadata once the store is open.</summary>
    public void Attach(ClusterMetadata metadata) => _metadata = metadata;

    /// <summary>Waits briefly until <see cref="All"/> has every acknowledged change. Returns whether the leader confirmed that.</summary>
    public async Task<bool> TryCatchUpAsync()
    {
        try
        {
            return _metadata is { } metadata
                && (await metadata.ReadAsync().WaitAsync(CatchUpMax, time).ConfigureAwait(false)).IsConfirmed;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    /// <summary>Checks that all members follow changes of the members.</summary>
    /// <param name="known">The cluster's metadata.</param>
    /// <param name="leaving">A member that is being removed, and may run any release.</param>
    /// <exception cref="RefusedException">A member does not, because it has not been upgraded yet.</exception>
    public void RequireMemberChanges(MetadataSnapshot known, ulong? leaving)
    {
        // The first release that follows them is also the first one that publishes its features.
        if (Read(known).FirstOrDefault(member =>
            member.HasStarted && member.Id != leaving && MemberRows.FindFeatures(known, member.Id) == 0) is { } older)
        {
            throw new RefusedException(MemberRefusals.MemberChangesMissing(older.Name));
        }
    }

    /// <summary>
    /// Returns whether all members can move replicas away from a member that is being removed. Any of them can become the leader.
    /// </summary>
    public bool CanDrain(MetadataSnapshot known) => CanUse(known, Draining);

    /// <summary>Returns whether all members can limit the voters of partition 0. Any of them can become the leader.</summary>
    public bool CanLimitVoters(MetadataSnapshot known) => CanUse(known, VoterLimits);

    /// <summary>
    /// Returns whether partitions can share a database. Until all members have this release, each of them can still go back to an earlier
    /// one.
    /// </summary>
    public bool CanShareDatabase(MetadataSnapshot known) => CanUse(known, SharedDatabases);

    /// <summary>
    /// Waits a short time until all members have published their features. A member serves clients a moment before it does, so that a
    /// script that starts a cluster and then changes it would be refused.
    /// </summary>
    /// <param name="except">A member that is about to start.</param>
    public async Task WaitForStartsAsync(ulong? except = null)
    {
        var metadata = _metadata ?? throw new InvalidOperationException("The store is not open yet.");
        var known = metadata.Current;
        if (AreStarted(known, except))
        {
            return;
        }

        using var patience = new CancellationTokenSource(StartPatience, time);
        try
        {
            while (!AreStarted(known, except))
            {
                known = await metadata.WaitForChangeAsync(known.Version, patience.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (patience.IsCancellationRequested)
        {
            // The caller names the member that is missing.
        }
    }

    /// <summary>Checks that all other members can be in a group with a witness.</summary>
    /// <exception cref="RefusedException">A member cannot, or it has never started, so that its release is not known.</exception>
    public void RequireWitnesses(MetadataSnapshot known, ulong witness)
    {
        if (Read(known).FirstOrDefault(member =>
            member.Id != witness && MemberRows.FindFeatures(known, member.Id) < Witnesses) is { } older)
        {
            throw new RefusedException(MemberRefusals.WitnessesMissing(older.Name.Length > 0 ? older.Name : $"{older.Id:x}"));
        }
    }

    /// <summary>Checks that all members can read the membership if a change results in a witness and four other voters.</summary>
    /// <param name="known">The cluster's metadata.</param>
    /// <param name="changed">The member that is added or changed. Its release is unknown until it has started.</param>
    /// <exception cref="RefusedException">A member cannot, or it has never started, so that its release is not known.</exception>
    public void RequireFourVoters(MetadataSnapshot known, ClusterMember changed)
    {
        var current = Read(known);
        ClusterMember[] next = [.. current.Where(member => member.Id != changed.Id), changed];
        if (MemberRules.CountBesideWitness(current) < MemberRules.FullVotersMax
            && MemberRules.CountBesideWitness(next) == MemberRules.FullVotersMax
            && next.FirstOrDefault(member => (member.HasStarted || member.Id != changed.Id)
                && MemberRows.FindFeatures(known, member.Id) < FourVotersAndWitness) is { } older)
        {
            throw new RefusedException(MemberRefusals.FourVotersMissing(older.Name.Length > 0 ? older.Name : $"{older.Id:x}"));
        }
    }

    /// <summary>Checks that all members can execute commands with a caller.</summary>
    /// <exception cref="RefusedException">A member cannot, because it has not been upgraded yet.</exception>
    public void RequireAccessControl()
    {
        var known = _metadata?.Current ?? MetadataSnapshot.Empty;
        if (All.FirstOrDefault(member => MemberRows.FindFeatures(known, member.Id) < AccessControl) is { } older)
        {
            throw new RefusedException(MemberRefusals.AccessControlMissing(older.Name));
        }
    }

    /// <summary>Checks that all members can apply the commands which join a partition.</summary>
    /// <exception cref="RefusedException">A member cannot, or it has never started, so that its release is not known.</exception>
    public void RequirePartitionJoins()
    {
        var known = _metadata?.Current ?? MetadataSnapshot.Empty;
        if (Read(known).FirstOrDefault(member => MemberRows.FindFeatures(known, member.Id) < PartitionJoins) is { } older)
        {
            throw new RefusedException(MemberRefusals.PartitionJoinsMissing(older.Name.Length > 0 ? older.Name : $"{older.Id:x}"));
        }
    }

    /// <summary>Returns whether a member runs a release that calls replicas, and answers about its own, only through silos.</summary>
    public bool NeedsSilo(ulong member) =>
        MemberRows.FindFeatures(_metadata?.Current ?? MetadataSnapshot.Empty, member) < ReplicaCalls;

    /// <summary>Returns whether all members can apply a transaction that ignores the alarm NOSPACE.</summary>
    public bool CanIgnoreQuota() => CanUse(_metadata?.Current, QuotaExemptions);

    /// <summary>Returns whether all members can drop a lost partition with others inside, and begin a lost creation again.</summary>
    public bool CanEndLostChanges() => CanUse(_metadata?.Current, LostChanges);

    /// <summary>Returns whether all members can apply a join in parts.</summary>
    public bool CanJoinInParts() => CanUse(_metadata?.Current, JoinParts);

    /// <summary>Returns whether all members can apply and store leases with an owner.</summary>
    public bool CanOwnLeases() => CanUse(_metadata?.Current, LeaseOwners);

    /// <summary>Returns whether all members keep a reserve of space for sessions.</summary>
    public bool CanUseReserves() => CanUse(_metadata?.Current, SpaceReserves);

    /// <summary>Returns whether a member reports what applications use.</summary>
    public bool KnowsBudgets(ulong member) =>
        MemberRows.FindFeatures(_metadata?.Current ?? MetadataSnapshot.Empty, member) >= LeaseOwners;

    /// <summary>Returns whether a member responds to questions about timelines.</summary>
    public bool KnowsTimelines(ulong member) => MemberRows.FindFeatures(_metadata?.Current ?? MetadataSnapshot.Empty, member) >= Timelines;

    /// <summary>Returns whether all members mark the ends of leases. 0.3.0 can read the marks, so an upgrade need not be final.</summary>
    public bool CanMarkLeaseEnds() => _metadata is not null && All.All(member => !member.HasStarted || KnowsTimelines(member.Id));

    /// <summary>Returns whether a member says which members it is connected to.</summary>
    public bool ReportsConnections(ulong member) =>
        MemberRows.FindFeatures(_metadata?.Current ?? MetadataSnapshot.Empty, member) >= JoinParts;

    /// <summary>Returns whether a member answers questions about the alarms of its partitions.</summary>
    public bool KnowsPartitionAlarms(ulong member) =>
        MemberRows.FindFeatures(_metadata?.Current ?? MetadataSnapshot.Empty, member) >= PartitionAlarms;

    /// <summary>Returns whether a member limits the size of the parts in which it sends the keys of a partition.</summary>
    public bool CanLimitParts(ulong member) => CanRepairPartitions(member);

    /// <summary>Returns whether a member can repair a partition from its replica. An earlier release would delete that instead.</summary>
    public bool CanRepairPartitions(ulong member) =>
        MemberRows.FindFeatures(_metadata?.Current ?? MetadataSnapshot.Empty, member) >= PartitionRepairs;

    /// <summary>
    /// Publishes the name, the zones, the client URLs, the version and the features of this member in the cluster's metadata if they have
    /// changed. Retries until they are written.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled. The write may still succeed.</exception>
    /// <exception cref="MemberRemovedException">This member was removed from the cluster.</exception>
    public async Task PublishAsync(
        string name, string zone, string leaderZone, string version, IReadOnlyList<string> clientUrls, CancellationToken cancellationToken)
    {
        var metadata = _metadata ?? throw new InvalidOperationException("The store is not open yet.");
        while (true)
        {
            var known = metadata.Current;
            var self = Read(known).FirstOrDefault(member => member.Id == SelfId) ?? throw new MemberRemovedException();
            var isDowngraded = ClusterVersion.IsDowngraded(known, Read(known), SelfId, version);
            MetadataWrite[] rows =
            [
                MemberRows.Write(known, self with { Name = name, ClientUrls = clientUrls }),
                MemberRows.WriteFeatures(SelfId, Latest),
                .. ClusterFormat.WriteFirst(known, Read(known), SelfId),
                .. ClientTerm.WriteOffset(known),
                ClusterVersion.Write(SelfId, version),
                MemberRows.WriteZone(SelfId, zone),
                MemberRows.WriteLeaderZone(SelfId, leaderZone),
                .. self.IsWitness ? [MemberRows.WriteWitness(SelfId)] : Array.Empty<MetadataWrite>(),
                .. isDowngraded ? [ClusterVersion.WriteDowngrade(null)] : Array.Empty<MetadataWrite>(),
            ];
            if (rows.All(row => IsWritten(known, row)))
            {
                return;
            }

            var outcome = await metadata.TryWriteAsync(rows).WaitAsync(cancellationToken).ConfigureAwait(false);
            if (outcome.End is not (MetadataWriteEnd.Written or MetadataWriteEnd.ConditionFailed))
            {
                LogNotPublished(outcome.End, PublishRetry);
                await Task.Delay(PublishRetry, time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Returns whether all members have a feature, and none can be rolled back to a release without it.</summary>
    private bool CanUse(MetadataSnapshot? known, byte feature) => known is not null && (ClusterFormat.Find(known) ?? Latest) >= feature
        && Read(known).All(member => !member.HasStarted || MemberRows.FindFeatures(known, member.Id) >= feature);

    private Snapshot GetSnapshot()
    {
        var known = _metadata?.Current ?? MetadataSnapshot.Empty;
        var last = _last;
        return last.Version == known.Version ? last : _last = new Snapshot(known.Version, Read(known));
    }

    private bool AreStarted(MetadataSnapshot known, ulong? except) =>
        Read(known).All(member => member.HasStarted || member.Id == except);

    private static bool IsWritten(MetadataSnapshot metadata, MetadataWrite row) => metadata.Rows.TryGetValue(row.Key, out var known)
        ? row.Value is { } value && known.Value.Span.SequenceEqual(value.Span)
        : row.Value is null;

    [LoggerMessage(
        EventId = 5011, Level = LogLevel.Warning,
        Message = "could not publish this member's client URLs ({End}); retrying in {Delay}")]
    private partial void LogNotPublished(MetadataWriteEnd end, TimeSpan delay);

    private sealed record Snapshot(long Version, IReadOnlyList<ClusterMember> Members);
}
