using System.Collections.Concurrent;
using Coordination.Raft.Identity;
using Coordination.Replication.Members;
using Coordination.Replication.Network;
using Coordination.Replication.Space;

namespace Coordination.Replication.Hosting;

/// <summary>
/// The disks of all members. A member reports a full disk to the others at once and then every second, and once more when it has space
/// again. So a cluster can refuse writes that a majority could not store. Without a report, a disk counts as free, as those of earlier
/// releases do. Thread-safe.
/// </summary>
internal sealed class MemberDisks(ulong memberId, DiskSpace own, IReplicaNetwork? network, TimeProvider time)
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReportAgeMax = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<ulong, (DiskState State, long Received)> _reports = new();
    private readonly ConcurrentDictionary<ulong, (DiskShortage Shortage, long Received)> _shortages = new();
    private readonly ConcurrentDictionary<ulong, long> _deletionRoom = new();
    private readonly ConcurrentDictionary<ulong, (long Bytes, long Received)> _usable = new();
    private volatile HostedPartitions _hosted = HostedPartitions.None;
    private volatile bool _isAnyFull;
    private DiskState _reported;
    private long _nextReport = long.MinValue;
    private volatile bool _isApplyPaused;

    /// <summary>Gets the function that returns false if no replica waits for disk space, without visiting the replicas.</summary>
    public Func<bool> MayHaveShortage { get; init; } = static () => true;

    /// <summary>Gets the disk of this member.</summary>
    public DiskSpace Own => own;

    /// <summary>Gets a value that indicates whether the disk of this or another member may be full.</summary>
    public bool IsAnyFull => _isAnyFull || own.State != DiskState.Free;

    /// <summary>Returns the state of a member's disk.</summary>
    public DiskState StateOf(ulong member)
    {
        if (member == memberId)
        {
            return own.State;
        }

        return _reports.TryGetValue(member, out var report) && time.GetElapsedTime(report.Received) < ReportAgeMax
            ? report.State
            : DiskState.Free;
    }

    /// <summary>Receives another member's report.</summary>
    public void Receive(ulong member, DiskState state)
    {
        _reports[member] = (state, time.GetTimestamp());
        _isAnyFull |= state != DiskState.Free;
    }

    /// <summary>Receives the space that another member with a full disk has left for tombstones.</summary>
    public void ReceiveDeletionRoom(ulong member, long bytes) => _deletionRoom[member] = bytes;

    /// <summary>Receives the space that clients' writes can still take on another member's nearly full disk.</summary>
    public void ReceiveUsable(ulong member, long bytes) => _usable[member] = (bytes, time.GetTimestamp());

    /// <summary>
    /// Returns the space that writes through this member can still take without using the reserve of a majority, or its own. A member
    /// with a full disk leaves the writes to the others.
    /// </summary>
    public long FindUsableBytes(MembersView members)
    {
        var ownBytes = own.State == DiskState.Free ? own.LastUsableBytes : long.MaxValue;
        return _usable.IsEmpty ? ownBytes : Math.Min(ownBytes, FindOfMajority(members.Published.Voters, FindUsableBytes));
    }

    /// <summary>Receives the largest shortage of another member.</summary>
    public void ReceiveShortage(ulong member, DiskShortage shortage) => _shortages[member] = (shortage, time.GetTimestamp());

    /// <summary>
    /// Returns the largest shortage of each member that has one. A member that starts with one opens no client port, so only the others can
    /// show it.
    /// </summary>
    public Dictionary<ulong, DiskShortage> FindShortages()
    {
        var found = _shortages.Where(report => time.GetElapsedTime(report.Value.Received) < ReportAgeMax)
            .ToDictionary(static report => report.Key, static report => report.Value.Shortage);
        if (FindOwnShortage() is { } shortage)
        {
            found[memberId] = shortage;
        }

        return found;
    }

    /// <summary>Returns the largest shortage of this member's replicas, or null.</summary>
    public DiskShortage? FindOwnShortage() =>
        _hosted.Replicas.Select(static replica => replica.DiskShortage).MaxBy(static shortage => shortage?.MissingBytes);

    /// <summary>
    /// Returns whether a partition has space for a client's write through this member. A write of 0 bytes is a deletion, which can use the
    /// reserve.
    /// </summary>
    public bool TryUse(long bytes, MembersView members)
    {
        var fits = own.TryUse(bytes);
        if (members.IsOnlyVoter(memberId) || (fits && own.LastState == DiskState.Free && !_isAnyFull))
        {
            return fits;
        }

        // This replica does not store the entry, so it would not learn the result.
        if (own.State == DiskState.Exhausted)
        {
            return false;
        }

        var worst = bytes == 0 ? DiskState.Full : DiskState.Free;
        var group = members.Published;
        return HasMajority(group.Voters, worst) && HasMajority(group.OutgoingVoters, worst);
    }

    /// <summary>
    /// Returns whether this member and a majority have space for tombstones. A committed deletion that a majority cannot apply would stop
    /// all later writes, and with them the compaction that makes space.
    /// </summary>
    public bool CanDelete(long bytes, IReadOnlyList<ulong> voters) => own.CanDelete(
        bytes,
        FindOfMajority(
            voters, voter => StateOf(voter) == DiskState.Free ? long.MaxValue : _deletionRoom.GetValueOrDefault(voter, long.MaxValue)));

    /// <summary>Returns whether a majority can store entries of clients.</summary>
    public bool HasFreeMajority(IReadOnlyList<ulong> voters) => HasMajority(voters, DiskState.Free);

    /// <summary>Returns whether a member lacks disk space, without reading the disk, which may hang.</summary>
    public bool IsFull(ulong member) => member == memberId
        ? own.LastState != DiskState.Free || _isApplyPaused
        : StateOf(member) != DiskState.Free
            || (_shortages.TryGetValue(member, out var report) && time.GetElapsedTime(report.Received) < ReportAgeMax);

    /// <summary>Called at each tick with the replicas of this member.</summary>
    public void OnTick(HostedPartitions hosted)
    {
        _hosted = hosted;
        if (time.GetTimestamp() < _nextReport)
        {
            return;
        }

        _nextReport = time.GetTimestamp() + (long)(ReportInterval.TotalSeconds * time.TimestampFrequency);
        _isAnyFull = _reports.Keys.Any(member => StateOf(member) != DiskState.Free);
        if (own.State != DiskState.Free || _reported != DiskState.Free)
        {
            Report();
        }

        if (own.IsUsableScarce)
        {
            ReportUsable();
        }

        foreach (var report in _usable.Where(report => time.GetElapsedTime(report.Value.Received) >= ReportAgeMax))
        {
            _usable.TryRemove(report);
        }

        var shortage = MayHaveShortage() ? FindOwnShortage() : null;
        if (network is not null && shortage is not null)
        {
            FindOthers().ForEach(member => network.ReportShortage(member, shortage));
        }

        _isApplyPaused = shortage is { IsForSnapshot: false };
    }

    /// <summary>Reports the state of this member's disk to all others.</summary>
    public void Report()
    {
        if (network is null || _hosted.All.Count == 0)
        {
            return;
        }

        _reported = own.LastState;
        foreach (var member in FindOthers())
        {
            if (_reported != DiskState.Free)
            {
                network.ReportDeletionRoom(member, own.DeletionRoomBytes);
            }

            network.ReportDisk(member, _reported);
        }
    }

    /// <summary>Reports to all others how much space clients' writes can still take, so that they slow down in time.</summary>
    public void ReportUsable()
    {
        if (network is not null && _hosted.All.Count > 0)
        {
            FindOthers().ForEach(member => network.ReportUsableSpace(member, own.LastUsableBytes));
        }
    }

    /// <summary>Reports a full disk ahead of a learner's acknowledgement, which can earn it a vote before the next report.</summary>
    public void ReportAsLearner(ReplicaId leader)
    {
        if (own.State != DiskState.Free)
        {
            network?.ReportDisk(leader, own.LastState);
        }
    }

    /// <summary>Returns the most bytes that a majority has.</summary>
    private static long FindOfMajority(IReadOnlyList<ulong> voters, Func<ulong, long> findBytes) =>
        voters.Select(findBytes).OrderDescending().Skip(Majority.Of(voters.Count) - 1).DefaultIfEmpty(long.MaxValue).First();

    private long FindUsableBytes(ulong member) =>
        member == memberId ? own.LastUsableBytes
        : network?.IsConnected(new ReplicaId(member)) == false ? 0
        : _usable.TryGetValue(member, out var report) ? report.Bytes
        : long.MaxValue;

    private List<ReplicaId> FindOthers()
    {
        var members = _hosted.Replicas[0].GetMembers();
        var all = members.Voters.Union(members.OutgoingVoters).Union(members.Learners);
        return [.. all.Where(member => member != memberId).Select(static member => new ReplicaId(member))];
    }

    private bool HasMajority(IReadOnlyList<ulong> voters, DiskState worst) =>
        voters.Count == 0 || Majority.Exists(voters, voter => CanStore(voter, worst));

    /// <summary>A member that is down reports no full disk, and stores nothing either.</summary>
    private bool CanStore(ulong member, DiskState worst) =>
        StateOf(member) <= worst && (member == memberId || network?.IsConnected(new ReplicaId(member)) != false);
}
