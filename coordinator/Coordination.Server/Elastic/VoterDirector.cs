using System.Security.Cryptography;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.StateMachine.Metadata;
using Coordination.Transport;
using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Server.Elastic;

/// <summary>
/// Applies the steps of <see cref="VoterPlan"/> as a rule of the <see cref="ClusterDirector"/>. A change commits only if the membership is
/// unchanged since the plan was made, so two directors cannot conflict.
/// </summary>
internal sealed partial class VoterDirector : IDirectorRule
{
    private static readonly Refusal Outdated = new(RefusalKind.Unavailable, "the members have changed");

    private readonly PartitionReplica _home;
    private readonly ClusterMembers _members;
    private readonly PeerNetwork _network;
    private readonly MemberEditor _editor;
    private readonly MemberRemoval _removal;
    private readonly RespondingMembers _responding;
    private readonly ProcessReports _reports;
    private readonly MemberLocations _locations;
    private readonly ElasticOptions _options;
    private readonly SilenceTimer _silence;
    private readonly ILogger _logger;
    private readonly CancellationToken _hostStopping;

    public VoterDirector(
        CoordinatorNode node, ProcessReports reports, MemberLocations locations, ElasticOptions options, CancellationToken hostStopping)
    {
        _home = node.Foundation.Store.Default;
        _members = node.Foundation.Members;
        _network = node.Foundation.Replicas.Network;
        _editor = node.Services.GetRequiredService<MemberEditor>();
        _removal = node.Services.GetRequiredService<MemberRemoval>();
        _responding = node.Services.GetRequiredService<RespondingMembers>();
        _reports = reports;
        _locations = locations;
        _options = options;
        _silence = new SilenceTimer(node.Services.GetRequiredService<TimeProvider>());
        _logger = node.Foundation.Loggers.CreateLogger<VoterDirector>();
        _hostStopping = hostStopping;
    }

    public TimeSpan Interval { get; } = TimeSpan.FromMilliseconds(200);

    public bool IsNeeded(MetadataSnapshot known) => !_hostStopping.IsCancellationRequested;

    public void Reset() => _silence.Reset();

    public async Task RunAsync(Observation seen, CancellationToken stopping)
    {
        var members = seen.Members;
        foreach (var member in members)
        {
            // Reports are kept by address, so each member must have its own before the plan is made.
            if (_locations.Find(member.Id) is { } address && !member.PeerUrls.Contains(address))
            {
                await _editor.MoveAsync(member.Id, address).WaitAsync(stopping);
                LogMoved(member.Id, address);
                return;
            }
        }

        // A member with a full or hung disk responds, but stores nothing.
        var responding = (await _responding.FindAsync().WaitAsync(stopping))
            .Where(id => id == _members.SelfId || seen.Group.CanStore(id)).ToHashSet();
        var seats = _silence.Measure([.. members.Select(Describe)], responding);
        var group = _home.GetMembers();
        var ids = members.Select(static member => member.Id).ToHashSet();
        if (group is not { IsCommitted: true, IsJoint: false } || !ids.SetEquals([.. group.Voters, .. group.Learners]))
        {
            // The group has not followed the last change yet.
            return;
        }

        seats = AddDuties(seats, members, group.Voters);
        var areMoving = PartitionMapRows.Decode(_home.Metadata.Current)
            .Any(entry => entry.Id != 0 && (entry.IsChanging || !entry.Replicas.All(ids.Contains)));
        if (new VoterPlan(seats, _reports.GetStandbys(), areMoving, _options).FindStep() is { } step)
        {
            await TakeAsync(step, members, seats).WaitAsync(stopping);
        }
    }

    private static void CheckUnchanged(IReadOnlyList<ClusterMember> seen, IReadOnlyList<ClusterMember> current)
    {
        if (!seen.Select(RoleOf).SequenceEqual(current.Select(RoleOf)))
        {
            throw new RefusedException(Outdated);
        }

        static (ulong, bool, bool) RoleOf(ClusterMember member) => (member.Id, member.IsLearner, member.IsDraining);
    }

    private Seat Describe(ClusterMember member)
    {
        var address = member.PeerUrls[0];
        var (state, duration) = _reports.Get(address);
        return new Seat(member.Id, address)
        {
            Place = _reports.FindPlace(address) ?? new ProcessPlace(member.Zone, string.Empty),
            IsLeader = member.Id == _members.SelfId,
            IsLearner = member.IsLearner,
            HasStarted = member.HasStarted,
            IsDraining = member.IsDraining,
            IsConnected = member.Id == _members.SelfId || _network.IsConnected(new MemberId(member.Id)),
            State = state,
            StateDuration = duration,
        };
    }

    private Seat[] AddDuties(Seat[] seats, IReadOnlyList<ClusterMember> members, IReadOnlyList<ulong> voters)
    {
        var staying = seats.Where(static seat => seat is { IsPresent: true, State: not ProcessState.Leaving })
            .Select(static seat => seat.Id).ToHashSet();
        var known = _home.Metadata.Current;
        return
        [
            .. seats.Select(seat => seat with
            {
                HasVote = voters.Contains(seat.Id),
                IsNeeded = _removal.FindNeeding(known, members, seat.Id, staying).Count > 0,
            }),
        ];
    }

    private async Task TakeAsync(VoterStep step, IReadOnlyList<ClusterMember> seen, Seat[] seats)
    {
        switch (step)
        {
            case VoterStep.Add(var address):
                var id = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
                await SetAsync(seen, _ => new ClusterMember(id, string.Empty, [address], [], IsLearner: true));
                LogAdded(address, id);
                break;
            case VoterStep.Promote(var seat):
                await SetAsync(seen, current => MemberRules.Get(current, seat.Id) with { IsLearner = false });
                LogPromoted(seat.Address, seat.Id);
                break;
            case VoterStep.Remove(var seat):
                var present = seats.Where(static other => other.IsPresent).Select(static other => other.Id).ToHashSet();
                await _removal.RemoveAsync(seat.Id, current => CheckUnchanged(seen, current), present);
                LogRemoved(seat.Address, seat.Id, seat.State);
                break;
            case VoterStep.Release(var seat):
                _reports.Record(seat.Address, ProcessState.Stopped);
                LogReleased(seat.Address, seat.Id);
                break;
        }
    }

    private Task<ClusterMember> SetAsync(IReadOnlyList<ClusterMember> seen, Func<IReadOnlyList<ClusterMember>, ClusterMember> change) =>
        _editor.SetAsync(current =>
        {
            CheckUnchanged(seen, current);
            return change(current);
        });

    [LoggerMessage(5301, LogLevel.Information, "{Address} becomes member {Member:x}, and copies the data")]
    private partial void LogAdded(string address, ulong member);

    [LoggerMessage(5308, LogLevel.Information, "member {Member:x} has moved to {Address}")]
    private partial void LogMoved(ulong member, string address);

    [LoggerMessage(5302, LogLevel.Information, "{Address} (member {Member:x}) gets a vote")]
    private partial void LogPromoted(string address, ulong member);

    [LoggerMessage(5303, LogLevel.Information, "removing {Address} (member {Member:x}); the state of its process is {State}")]
    private partial void LogRemoved(string address, ulong member, ProcessState state);

    [LoggerMessage(5304, LogLevel.Information, "{Address} (member {Member:x}) stops without a successor, and stays a member")]
    private partial void LogReleased(string address, ulong member);
}
