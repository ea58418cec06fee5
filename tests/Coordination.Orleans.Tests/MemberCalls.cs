using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text.Json;

namespace Coordination.Orleans.Tests;

/// <summary>Administers a store in an application, over the unix socket of a process.</summary>
internal sealed class MemberCalls(string socket) : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        ConnectCallback = async (_, cancellationToken) =>
        {
            var connection = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await connection.ConnectAsync(new UnixDomainSocketEndPoint(socket), cancellationToken);
            return new NetworkStream(connection, ownsSocket: true);
        },
    });

    /// <summary>Returns the ids of the members that vote, by their addresses.</summary>
    public async Task<Dictionary<string, string>> ListVotersAsync() =>
        (await CallAsync("cluster/member/list", new { linearizable = true })).GetProperty("members").EnumerateArray()
        .Where(static member => !member.TryGetProperty("isLearner", out _))
        .ToDictionary(static member => member.GetProperty("peerURLs")[0].GetString()!, static member => $"{member.GetProperty("ID")}");

    /// <summary>Returns whether every replica of every partition responds and votes, and all partitions have the same number.</summary>
    public async Task<bool> AreReplicasSettledAsync()
    {
        var list = await _http.GetFromJsonAsync<JsonElement>(new Uri("http://store/v1/partitions"), Stores.Token);
        var partitions = list.GetProperty("partitions").EnumerateArray().Select(static one => one.GetProperty("replicas")).ToList();
        return partitions.All(replicas => replicas.GetArrayLength() == partitions[0].GetArrayLength() && replicas.EnumerateArray()
            .All(static replica => replica.GetProperty("role").GetString() is "ROLE_LEADER" or "ROLE_FOLLOWER"));
    }

    /// <summary>Returns whether the member refuses a lease because its disk is full, while the others continue.</summary>
    public async Task<bool> IsLeftBehindAsync()
    {
        using var response = await _http.PostAsJsonAsync("http://store/v3/lease/grant", new { TTL = 5 }, JsonSerializerOptions.Default);
        return (await response.Content.ReadAsStringAsync(Stores.Token)).Contains("lags behind because its disk", StringComparison.Ordinal);
    }

    /// <summary>Removes the member with one address, and adds a member with another.</summary>
    public async Task ReplaceAsync(string lost, string added)
    {
        var members = (await CallAsync("cluster/member/list", new { })).GetProperty("members").EnumerateArray();
        var id = members.Single(member => member.GetProperty("peerURLs")[0].GetString() == lost).GetProperty("ID").GetString();
        await CallAsync("cluster/member/remove", new { ID = id });
        await CallAsync("cluster/member/add", new { peerURLs = new[] { added } });
    }

    /// <summary>Enables users. Afterwards, the other calls of this class are refused.</summary>
    public async Task EnableUsersAsync()
    {
        await CallAsync("auth/user/add", new { name = "root", password = "a password for tests" });
        await CallAsync("auth/role/add", new { name = "root" });
        await CallAsync("auth/user/grant", new { user = "root", role = "root" });
        await CallAsync("auth/enable", new { });
    }

    public void Dispose() => _http.Dispose();

    /// <summary>Repeats a refused call: the store allows no change until its members have been connected for some seconds.</summary>
    private async Task<JsonElement> CallAsync(string method, object request)
    {
        using var response = await Eventually.Returns(
            () => _http.PostAsJsonAsync($"http://store/v3/{method}", request, JsonSerializerOptions.Default, Stores.Token),
            static answer => answer.StatusCode != HttpStatusCode.ServiceUnavailable);
        var text = await response.Content.ReadAsStringAsync(Stores.Token);
        Assert.True(response.IsSuccessStatusCode, text);
        return JsonElement.Parse(text);
    }
}
