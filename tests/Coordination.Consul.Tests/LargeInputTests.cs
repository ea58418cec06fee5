using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Coordination.Consul.Tests;

public sealed class LargeInputTests(SharedCluster shared)
{
    private readonly Agent _agent = shared.Cluster.Agents[0];

    [Theory, InlineData("kv/large"), InlineData("txn"), InlineData("agent/service/register"), InlineData("session/create")]
    public async Task A_body_of_100_MB_is_refused_before_it_is_sent(string path) => Assert.StartsWith(
        "HTTP/1.1 413", await SendAsync($"PUT /v1/{path} HTTP/1.1\r\nHost: a\r\nContent-Length: 100000000\r\n\r\n"),
        StringComparison.Ordinal);

    [Fact]
    public async Task A_value_has_at_most_512_KiB()
    {
        var value = new string('a', 512 * 1024);
        await _agent.PutAsync("kv/large", value);
        var chunked = await SendAsync(
            $"PUT /v1/kv/large HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n80001\r\n{value}b\r\n0\r\n\r\n");

        Assert.StartsWith("HTTP/1.1 413", chunked, StringComparison.Ordinal);
        Assert.Equal(value, (await _agent.GetAsync("kv/large?raw")).Text);
    }

    [Fact]
    public async Task Deep_documents_and_filters_are_refused()
    {
        Assert.Equal(400, (await _agent.SendAsync("PUT", "txn", new string('[', 100_000) + new string(']', 100_000))).Status);
        Assert.Equal(400, (await _agent.GetAsync($"catalog/services?filter={new string('(', 8_000)}")).Status);
        Assert.Equal(400, (await _agent.GetAsync($"catalog/services?filter=ServiceName=={new string('a', 20_000)}")).Status);
    }

    [Fact]
    public async Task A_long_filter_is_refused_before_its_end() => Assert.StartsWith(
        "HTTP/1.1 414", await SendAsync($"GET /v1/catalog/services?filter={new string('a', 33_000)}"), StringComparison.Ordinal);

    [Theory, InlineData(128, 0, 200), InlineData(129, 0, 413), InlineData(64, 1, 200), InlineData(65, 1, 413)]
    public async Task A_transaction_has_128_operations_and_flags_count_twice(int count, int flags, int status)
    {
        var operations = Enumerable.Range(0, count)
            .Select(number => $$$"""{"KV":{"Verb":"set","Key":"many/{{{count}}}/{{{number}}}","Flags":{{{flags}}}}}""");

        Assert.Equal(status, (await _agent.SendAsync("PUT", "txn", $"[{string.Join(',', operations)}]")).Status);
    }

    /// <summary>Returns the status line.</summary>
    private async Task<string?> SendAsync(string request)
    {
        using var connection = new TcpClient();
        await connection.ConnectAsync(IPAddress.Loopback, _agent.Port, Cancelled);
        await connection.GetStream().WriteAsync(Encoding.ASCII.GetBytes(request), Cancelled);
        using var reader = new StreamReader(connection.GetStream());
        return await reader.ReadLineAsync(Cancelled);
    }
}
