using System.Globalization;
using System.Text.Json.Nodes;
using Coordination.Api.Requests;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Stores;
using Coordination.Replication.Network;
using Coordination.Transport.Links;

namespace Coordination.Api.V2;

/// <summary>Serves <c>/v2/stats</c>. Thread-safe.</summary>
internal sealed class StatisticsEndpoint(
    LocalPartition partition, ClusterMembers members, ReplicaNetwork peers, LeaderTenure tenure, NodeStatistics statistics,
    V2Response response, TimeProvider time)
{
    /// <summary>Answers a request for statistics of this member, of the leader's followers, or of the store.</summary>
    public Task AnswerAsync(HttpContext http, string name) => name switch
    {
        "self" => response.SendAsync(http, DescribeSelf()),
        "leader" when !partition.Replica.GetStatus().IsLeader =>
            response.SendAsync(http, StatusCodes.Status403Forbidden, "not current leader"),
        "leader" => response.SendAsync(http, DescribeFollowers()),
        "store" => response.SendAsync(http, new JsonObject(statistics.All.Select(static counter => Field(counter.Name, counter.Count)))),
        _ => response.SendAsync(http, StatusCodes.Status404NotFound, "Not found"),
    };

    private static string Text(ulong id) => id.ToString("x", CultureInfo.InvariantCulture);

    private static KeyValuePair<string, JsonNode?> Field(string name, JsonNode value) => new(name, value);

    private static JsonObject Describe(LinkStatus peer) => new()
    {
        ["latency"] = new JsonObject
        {
            ["current"] = peer.RoundTrips.Latest,
            ["average"] = peer.RoundTrips.Average,
            ["standardDeviation"] = peer.RoundTrips.StandardDeviation,
            ["minimum"] = peer.RoundTrips.Shortest,
            ["maximum"] = peer.RoundTrips.Longest,
        },
        ["counts"] = new JsonObject { ["fail"] = peer.SendFailures, ["success"] = peer.MessagesSent },
    };

    private JsonObject DescribeSelf()
    {
        var (leader, since) = tenure.Get();
        var links = peers.Network.GetStatus();
        var uptime = string.Create(CultureInfo.InvariantCulture, $"{(time.GetUtcNow() - since).TotalSeconds:0.###}s");
        return new JsonObject
        {
            ["name"] = members.Find(members.SelfId)?.Name ?? string.Empty,
            ["id"] = Text(members.SelfId),
            ["state"] = partition.Replica.GetStatus().IsLeader ? "StateLeader" : leader == 0 ? "StateCandidate" : "StateFollower",
            ["startTime"] = tenure.Started.UtcDateTime,
            ["leaderInfo"] = new JsonObject { ["leader"] = Text(leader), ["uptime"] = uptime, ["startTime"] = since.UtcDateTime },
            ["recvAppendRequestCnt"] = links.Sum(static link => link.MessagesReceived),
            ["sendAppendRequestCnt"] = links.Sum(static link => link.MessagesSent),
        };
    }

    private JsonObject DescribeFollowers() => new()
    {
        ["leader"] = Text(members.SelfId),
        ["followers"] = new JsonObject(peers.Network.GetStatus().Select(static peer => Field(Text(peer.Peer.Value), Describe(peer)))),
    };
}
