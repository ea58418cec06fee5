using System.Security.Cryptography;
using Coordination.Api.Requests;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Members;
using Coordination.Replication.Network;
using Coordination.Silo.Partitions;
using Coordination.StateMachine.Commands;
using Google.Protobuf.Collections;
using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Api.Etcd;

/// <summary>etcd's Cluster service. Thread-safe.</summary>
internal sealed class ClusterService(
    LocalPartition partition, ClusterMembers members, MemberEditor editor, ReplicaNetwork peers, IReplicaRequests replicas,
    RespondingMembers responding, MemberRemoval removal, EtcdServiceOptions options, TimeProvider time)
{
    /// <summary>The time for which a member must be connected before the members can change, as in etcd.</summary>
    private static readonly TimeSpan ConnectedFor = TimeSpan.FromSeconds(5);

    /// <summary>The share of the log that a learner needs before its promotion, as in etcd.</summary>
    private const double ReadyPart = 0.9;

    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(10);

    private readonly MemberRules _rules = new(options.StrictMemberChecks, options.LearnersMax);

    public async ValueTask<MemberListResponse> ListAsync(MemberListRequest request)
    {
        if (request.Linearizable)
        {
            await partition.ReadAsync().ConfigureAwait(false);
        }

        return new MemberListResponse { Header = Header(), Members = { members.All.Select(ToMessage) } };
    }

    /// <summary>
    /// Adds a member. It takes part when it has started. A member with a vote gets it when it has the data, so until then it cannot stop
    /// writes.
    /// </summary>
    public async ValueTask<MemberAddResponse> AddAsync(MemberAddRequest request)
    {
        CheckUrls(request.PeerURLs);
        var id = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        var added = new ClusterMember(id, string.Empty, [.. request.PeerURLs], [], request.IsLearner);
        await editor.SetAsync(current =>
        {
            _rules.CheckAddition(current, added, FindConnected());
            return added;
        }).ConfigureAwait(false);
        await AwaitAsync(group => group.Voters.Contains(id) || group.Learners.Contains(id)).ConfigureAwait(false);
        return new MemberAddResponse { Header = Header(), Member = ToMessage(added), Members = { members.All.Select(ToMessage) } };
    }

    /// <summary>Removes a member permanently, after other members have the replicas that partitions need.</summary>
    public async ValueTask<MemberRemoveResponse> RemoveAsync(MemberRemoveRequest request)
    {
        var up = await responding.FindAsync().ConfigureAwait(false);
        if (options.StrictMemberChecks && !up.Contains(request.ID))
        {
            await CheckMajorityWithoutAsync(request.ID, up).ConfigureAwait(false);
        }

        var working = await FindWorkingAsync(request.ID, up).ConfigureAwait(false);
        var needing = await removal.RemoveAsync(
            request.ID, current => _rules.CheckRemoval(current, request.ID, working, up.Contains(request.ID)), up)
            .ConfigureAwait(false);
        await AwaitAsync(
            group => !group.Voters.Contains(request.ID) && !group.Learners.Contains(request.ID), request.ID,
            needing.Count == 0 ? EtcdErrors.TimedOut : EtcdErrors.StillDraining(needing)).ConfigureAwait(false);
        return new MemberRemoveResponse { Header = Header(), Members = { members.All.Select(ToMessage) } };
    }

    /// <summary>Changes the peer URLs of a member. Other members use them without a restart.</summary>
    public async ValueTask<MemberUpdateResponse> UpdateAsync(MemberUpdateRequest request)
    {
        CheckUrls(request.PeerURLs);
        await editor.SetAsync(current =>
        {
            var changed = MemberRules.Get(current, request.ID) with { PeerUrls = [.. request.PeerURLs] };
            MemberRules.CheckUrls(current, changed);
            return changed;
        }).ConfigureAwait(false);
        return new MemberUpdateResponse { Header = Header(), Members = { members.All.Select(ToMessage) } };
    }

    /// <summary>Gives a learner a vote.</summary>
    public async ValueTask<MemberPromoteResponse> PromoteAsync(MemberPromoteRequest request)
    {
        await partition.ReadAsync().ConfigureAwait(false);
        var learner = MemberRules.Get(members.All, request.ID);
        if (!learner.IsLearner)
        {
            throw EtcdErrors.Refuse(EtcdErrors.MemberNotLearner);
        }

        if (!await IsReadyAsync(request.ID).ConfigureAwait(false))
        {
            throw EtcdErrors.Refuse(EtcdErrors.LearnerNotReady);
        }

        await editor.SetAsync(current =>
        {
            var voter = MemberRules.Get(current, request.ID) with { IsLearner = false };
            MemberRules.CheckVoters([.. current.Where(member => member.Id != voter.Id), voter]);
            return voter;
        }).ConfigureAwait(false);
        await AwaitAsync(group => group.Voters.Contains(request.ID) || members.Find(request.ID) is { IsNonVoting: true })
            .ConfigureAwait(false);
        return new MemberPromoteResponse { Header = Header(), Members = { members.All.Select(ToMessage) } };
    }

    /// <summary>Checks that the URLs of a request have a scheme for members, a host and a port, and nothing else.</summary>
    private static void CheckUrls(RepeatedField<string> urls)
    {
        if (urls.Count == 0 || !urls.All(IsPeerUrl))
        {
            throw EtcdErrors.Refuse(EtcdErrors.MemberUrlsInvalid);
        }
    }

    private static bool IsPeerUrl(string text) => Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme switch
    {
        "unix" or "unixs" => true,
        "http" or "https" =>
            url is { PathAndQuery: "/", UserInfo: "" } && text.Contains($":{url.Port}", StringComparison.Ordinal),
        _ => false,
    };

    private Member ToMessage(ClusterMember known)
    {
        var member = new Member
        {
            ID = known.Id,
            Name = known.Name,
            IsLearner = known.IsLearner,
            IsWitness = known.IsWitness,
            Zone = known.Zone,

            // A marked member still votes until its successor does, and while an earlier release leads.
            IsNonVoting = known.IsNonVoting && !partition.Replica.GetMembers().Voters.Contains(known.Id),
        };
        member.PeerURLs.AddRange(known.PeerUrls);
        member.ClientURLs.AddRange(known.EndpointUrls);
        member.StatusURLs.AddRange(known.ClientUrls.Except(known.EndpointUrls));
        return member;
    }

    /// <summary>As in etcd, without a revision.</summary>
    private ResponseHeader Header() => partition.Header(revision: 0);

    private HashSet<ulong> FindConnected()
    {
        var since = time.GetUtcNow() - ConnectedFor;
        return
        [
            members.SelfId,
            .. peers.Network.GetStatus().Where(peer => peer.ConnectedSince <= since).Select(static peer => peer.Peer.Value),
        ];
    }

    /// <summary>
    /// Returns the members that help a group to commit after a removal. A connection does not show a slow link or a hung disk, so they must
    /// apply a new entry.
    /// </summary>
    private async Task<HashSet<ulong>> FindWorkingAsync(ulong removed, IReadOnlySet<ulong> up)
    {
        var connected = FindConnected().Where(partition.Replica.CanStore).ToArray();
        if (!options.StrictMemberChecks || !up.Contains(removed) || members.Find(removed) is not { IsVoter: true })
        {
            return [.. connected];
        }

        // After a cut link, the remaining voters may reach each other only through the removed member.
        var voters = connected.Where(member => up.Contains(member) && member != removed && members.Find(member) is { IsVoter: true });
        return [.. partition.Replica.FindWorking(await FindApplyingAsync([.. voters]).ConfigureAwait(false))];
    }

    /// <summary>A voter that does not respond to this member can be behind a cut link, and still be needed by the leader.</summary>
    private async Task CheckMajorityWithoutAsync(ulong removed, IReadOnlySet<ulong> up)
    {
        var voters = partition.Replica.GetMembers().Voters;

        // A busy member can miss one request for its report.
        if (voters.Contains(removed) && !await HasMajorityAsync(up).ConfigureAwait(false)
            && !await HasMajorityAsync(await responding.FindAsync().ConfigureAwait(false)).ConfigureAwait(false))
        {
            throw new RefusedException(MemberRefusals.Unhealthy with { Cause = "too few of the remaining voters apply new entries" });
        }

        async Task<bool> HasMajorityAsync(IReadOnlySet<ulong> asked)
        {
            var applying = await FindApplyingAsync([.. voters.Where(id => id != removed && asked.Contains(id))]).ConfigureAwait(false);
            return applying.Length >= Majority.Of(voters.Count - 1);
        }
    }

    /// <summary>Commits an empty entry, and returns the members that apply it soon.</summary>
    private async Task<ulong[]> FindApplyingAsync(ulong[] candidates)
    {
        await partition.ApplyAsync(new LeaseCheckpointCommand([])).ConfigureAwait(false);
        var index = partition.Replica.GetStatus().AppliedIndex;
        var applies = await Task.WhenAll(candidates.Select(member => AppliesAsync(member, index))).ConfigureAwait(false);
        return [.. candidates.Where((_, i) => applies[i])];
    }

    private async Task<bool> AppliesAsync(ulong member, ulong index)
    {
        var began = time.GetTimestamp();
        try
        {
            while ((await replicas.GetReportAsync(new ReplicaAddress(0, member)).ConfigureAwait(false)).AppliedIndex < index)
            {
                if (time.GetElapsedTime(began) > options.RequestTimeout / 2)
                {
                    return false;
                }

                await Task.Delay(LookInterval, time).ConfigureAwait(false);
            }

            return true;
        }
        catch (MemberUnreachableException)
        {
            return false;
        }
    }

    private async Task<bool> IsReadyAsync(ulong learner)
    {
        try
        {
            var report = await replicas.GetReportAsync(new ReplicaAddress(0, learner)).ConfigureAwait(false);
            return report.AppliedIndex >= ReadyPart * partition.Replica.GetStatus().CommittedIndex && partition.Replica.CanStore(learner)
                && await FindApplyingAsync([learner]).ConfigureAwait(false) is [_];
        }
        catch (MemberUnreachableException)
        {
            return false;
        }
    }

    /// <summary>Waits until this member knows that the group has changed.</summary>
    /// <param name="isDone">Returns whether the group is as requested.</param>
    /// <param name="removed">
    /// A member that leaves the group. If it is this one, the group does not send it the change, but the others reject its connections.
    /// </param>
    /// <param name="tooLong">The error after the timeout.</param>
    /// <exception cref="Grpc.Core.RpcException">That takes too long. It will still happen.</exception>
    private async Task AwaitAsync(Func<ReplicaMembers, bool> isDone, ulong removed = 0, Grpc.Core.Status? tooLong = null)
    {
        var began = time.GetTimestamp();
        while (partition.Replica.GetMembers() is var group && !(group is { IsCommitted: true, IsJoint: false } && isDone(group)))
        {
            if (removed == members.SelfId && members.HasLeft)
            {
                return;
            }

            if (time.GetElapsedTime(began) > options.RequestTimeout)
            {
                throw EtcdErrors.Refuse(tooLong ?? EtcdErrors.TimedOut);
            }

            await Task.Delay(LookInterval, time).ConfigureAwait(false);
        }
    }
}
