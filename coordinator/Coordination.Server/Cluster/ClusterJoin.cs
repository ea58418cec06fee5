using Coordination.Partitioning.Members;
using Coordination.Replication.Directories;

using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Server.Cluster;

/// <summary>
/// Finds out who a new member is in a running cluster (<c>--initial-cluster-state=existing</c>). An operator has added it there with its
/// peer URLs, and the cluster has given it an id.
/// </summary>
internal sealed class ClusterJoin(NodeOptions options, MemberListReader reader, TimeProvider time)
{
    /// <summary>The time for one of the other members to answer.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>The time for a member to learn that this one was added. A member that has just started can have an earlier list.</summary>
    private static readonly TimeSpan ListPatience = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Asks the members in <c>--initial-cluster</c>, and returns the identity for the data directory.</summary>
    /// <exception cref="NodeStartException">No member answers, the member was not added, or it has run before.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<StoredIdentity> FindIdentityAsync(CancellationToken cancellationToken)
    {
        string[] own = [.. options.InitialAdvertisePeerUrls.Select(static url => url.OriginalString)];
        string[] others =
        [
            .. options.InitialCluster.Where(member => member.Key != options.Name)
                .SelectMany(static member => member.Value).Select(static url => url.OriginalString),
        ];
        if (others.Length == 0)
        {
            throw new NodeStartException(
                "--initial-cluster-state=existing asks to join a running cluster, and --initial-cluster names no other member. Add the "
                + "members that run, with their peer URLs, or begin a new cluster with --initial-cluster-state=new.");
        }

        var began = time.GetTimestamp();
        while (true)
        {
            var problems = new List<string>();
            string? notAdded = null;
            foreach (var url in others)
            {
                var answer = await reader.ReadAsync(url, cancellationToken);
                if (answer.Problem is null)
                {
                    if (answer.Members.FirstOrDefault(member => member.PeerUrls.Intersect(own).Any()) is not { } self)
                    {
                        notAdded = $"The cluster of {url} has no member with the peer URL {string.Join(" or ", own)}. Add this member "
                            + $"first: etcdctl member add NAME --peer-urls={string.Join(',', own)}";
                        continue;
                    }

                    var identity = Identify(answer, self);
                    var problem = identity is { IsWitness: true, HasJoined: true }
                        ? await reader.RequestWitnessAsync(url, identity, cancellationToken)
                        : null;
                    if (problem is null)
                    {
                        return identity;
                    }

                    problems.Add(problem);
                    continue;
                }

                problems.Add(answer.Problem);
            }

            if (notAdded is not null && time.GetElapsedTime(began) > ListPatience)
            {
                throw new NodeStartException(notAdded);
            }

            if (time.GetElapsedTime(began) > Patience)
            {
                throw new NodeStartException(
                    $"No member of the cluster in --initial-cluster answers: {string.Join("; ", problems)}. Start this member when the "
                    + "cluster runs.");
            }

            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    private StoredIdentity Identify(MemberList cluster, ClusterMember self)
    {
        if (cluster.HasRun(self.Id))
        {
            throw BootstrapCheck.Refuse(self.Id);
        }

        if (self.IsWitness && !options.IsWitness)
        {
            throw new NodeStartException(
                $"Member {self.Id:x} is a witness since an earlier start. Start it with --witness={options.Name}, or remove it, and add it "
                + "again.");
        }

        return new StoredIdentity(
            cluster.ClusterId, self.Id,
            [
                .. cluster.Members.Select(member => new InitialMember(member.Id, member.Name, member.PeerUrls)
                {
                    IsWitness = member.Id == self.Id ? options.IsWitness : member.IsWitness,
                }),
            ])
        {
            // A cluster that has not begun lists only its initial members, and they must agree on the incarnation.
            HasJoined = cluster.Vote is null,
            Incarnation = cluster.Report?.Incarnation,
        };
    }
}
