using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace OrleansCluster;

/// <summary>Calls the HTTP API at the unix socket in a member's data directory, as <c>coordctl</c> does.</summary>
internal sealed class StoreAdministrator(CancellationToken token)
{
    private string? _rootPassword;

    /// <summary>Enables users. The user <c>bank</c> of the front ends can use only the keys below <c>bank/</c>.</summary>
    public async Task EnableUsersAsync(string dataDirectory, string password)
    {
        using var http = Connect(dataDirectory);
        var rootPassword = RandomNumberGenerator.GetHexString(32);
        foreach (var (name, secret) in new[] { ("root", rootPassword), ("bank", password) })
        {
            await PostAsync("user/add", new { name, password = secret });
            await PostAsync("role/add", new { name });
            await PostAsync("user/grant", new { user = name, role = name });
        }

        var perm = new { permType = "READWRITE", key = "bank/"u8.ToArray(), range_end = "bank0"u8.ToArray() };
        await PostAsync("role/grant", new { name = "bank", perm });
        await PostAsync("enable", new { });
        _rootPassword = rootPassword;

        async Task PostAsync(string method, object request)
        {
            using var response = await http.PostAsJsonAsync($"v3/auth/{method}", request, token);
            response.EnsureSuccessStatusCode();
        }
    }

    /// <summary>
    /// Returns the names of the members that vote. Returns none if the silo is no member, or while a replica is being copied or is lost.
    /// Until then, the loss of another member could take the majority of a partition.
    /// </summary>
    public async Task<string[]> FindSettledVotersAsync(string dataDirectory)
    {
        using var http = Connect(dataDirectory);
        try
        {
            var list = await http.GetFromJsonAsync<JsonElement>("v1/partitions", token);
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

    private HttpClient Connect(string dataDirectory)
    {
        var handler = new SocketsHttpHandler { UseProxy = false, ConnectCallback = (_, stop) => ConnectAsync(dataDirectory, stop) };
        var http = new HttpClient(handler) { BaseAddress = new Uri("http://store") };
        if (_rootPassword is not null)
        {
            var credentials = Encoding.UTF8.GetBytes($"root:{_rootPassword}");
            http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(credentials));
        }

        return http;
    }
}
