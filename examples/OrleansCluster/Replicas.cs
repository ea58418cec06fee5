using System.Net.Sockets;
using System.Text.Json;

namespace OrleansCluster;

/// <summary>Reads the replicas of all partitions from the unix socket of a member, as <c>coordctl partitions</c> does.</summary>
internal static class Replicas
{
    /// <summary>
    /// Returns the names of the members that vote. Returns none if the silo is no member, or while a replica is being copied or is lost.
    /// Until then, the loss of another member could take the majority of a partition.
    /// </summary>
    public static async Task<string[]> FindSettledVotersAsync(string dataDirectory, CancellationToken token)
    {
        using var handler = new SocketsHttpHandler { UseProxy = false, ConnectCallback = (_, stop) => ConnectAsync(dataDirectory, stop) };
        using var http = new HttpClient(handler);
        try
        {
            var list = await http.GetFromJsonAsync<JsonElement>(new Uri("http://store/v1/partitions"), token);
            var partitions = list.GetProperty("partitions").EnumerateArray().Select(NamesOf).ToList();
            return partitions.All(names => !names.Contains(null) && names.SetEquals(partitions[0])) ? [.. partitions[0]!] : [];
        }
        catch (HttpRequestException)
        {
            return [];
        }
    }

    /// <summary>Returns the members with a replica of a partition, and null for each replica that does not vote.</summary>
    private static HashSet<string?> NamesOf(JsonElement partition) =>
    [
        .. from replica in partition.GetProperty("replicas").EnumerateArray()
           let isVoter = replica.GetProperty("role").GetString() is "ROLE_LEADER" or "ROLE_FOLLOWER"
           select isVoter ? replica.GetProperty("member_name").GetString() : null,
    ];

    private static async ValueTask<Stream> ConnectAsync(string dataDirectory, CancellationToken token)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(Path.Combine(dataDirectory, "client.sock")), token);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
