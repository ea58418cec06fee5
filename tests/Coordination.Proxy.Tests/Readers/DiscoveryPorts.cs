using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using Coordination.Fixtures.Dns;

namespace Coordination.Proxy.Tests.Readers;

/// <summary>The ports of DNS, lists and Consul's API at a member or a proxy. Queries return ports with weights.</summary>
internal sealed class DiscoveryPorts
{
    private static readonly HttpClient Http = new();

    public IPEndPoint Dns { get; } = new(IPAddress.Loopback, ReservedPorts.Next());

    public IPEndPoint Lists { get; } = new(IPAddress.Loopback, ReservedPorts.Next());

    public IPEndPoint Consul { get; } = new(IPAddress.Loopback, ReservedPorts.Next());

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async Task<IEnumerable<(int Port, int Weight)>> AskDnsAsync(string name) =>
        from answer in (await UdpClientSocket.AskAsync(Dns, Question.Of($"{name}.service.coordination", RecordType.Service))).Answers
        let fields = answer.Split(' ')
        select (Parse(fields[2]), Parse(fields[1]));

    public async Task<IEnumerable<(int Port, int Weight)>> AskListAsync(string query)
    {
        using var response = await Http.GetAsync(new Uri($"http://{Lists}/text?{query}"), Token);
        var text = response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync(Token) : string.Empty;
        return text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(static line => (Parse(line.Split(':')[1]), 1));
    }

    /// <summary>Returns the instances whose checks all pass, and the index of the response.</summary>
    public async Task<(IEnumerable<(int Port, int Weight)> Instances, string Index)> AskConsulAsync(string query)
    {
        using var response = await Http.GetAsync(new Uri($"http://{Consul}/v1/health/service/{query}"), Token);
        var entries = JsonNode.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Token))!.AsArray();
        return (
            from entry in entries
            where entry!["Checks"]!.AsArray().All(static check => (string?)check!["Status"] == "passing")
            select ((int)entry!["Service"]!["Port"]!, (int)entry["Service"]!["Weights"]!["Passing"]!),
            response.Headers.GetValues("X-Consul-Index").Single());
    }

    private static int Parse(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
