namespace Coordination.Client.Tests.Connections;

public sealed class MemberDiscoveryTests
{
    /// <summary>Members are separated by spaces, and the URLs of one member by commas. Nothing listens on these ports.</summary>
    [Theory]
    [InlineData("http://127.0.0.1:1", "http://127.0.0.1:1 http://127.0.0.1:2", "http://127.0.0.1:2")]
    [InlineData("http://127.0.0.1:9", "http://127.0.0.1:1 http://127.0.0.1:2", "")]
    [InlineData("https://127.0.0.1:1", "https://127.0.0.1:1 http://127.0.0.1:2,https://127.0.0.1:3", "https://127.0.0.1:3")]
    [InlineData("https://127.0.0.1:1", "https://127.0.0.1:1 http://127.0.0.1:2", "")]
    [InlineData("http://127.0.0.1:1", "http://127.0.0.1:1 http://0.0.0.0:2 unix:///run/member.sock not-a-url://", "")]
    [InlineData("http://127.0.0.1:1", "http://127.0.0.1:1,http://one.invalid:1 http://127.0.0.1:1,http://two.invalid:1", "")]
    [InlineData("http://one.invalid:1", "http://one.invalid:1 http://localhost:2", "")]
    public async Task A_client_uses_the_members_that_it_can_reach_like_its_own_endpoint(string seed, string members, string discovered)
    {
        await using var client = new CoordinationClient(seed);

        Learn(client, members);

        Assert.Equal(discovered, string.Join(' ', client.Connections.Endpoints.All.Skip(1).Select(Describe)));
        Assert.Equal([new Uri(seed)], client.Endpoints);
        Assert.Equal(discovered.Length > 0 ? "2a" : null, client.PinnedCluster);
    }

    [Fact]
    public async Task The_configured_address_of_a_former_member_is_used_when_all_members_have_failed()
    {
        await using var client = new CoordinationClient("http://127.0.0.1:1");
        var endpoints = client.Connections.Endpoints;
        Learn(client, "http://127.0.0.1:1 http://127.0.0.1:2");

        Learn(client, "http://127.0.0.1:3");

        Assert.Equal(["http://127.0.0.1:1", "http://127.0.0.1:3"], endpoints.All.Select(Describe));
        Assert.Equal(3, endpoints.Choose().Address.Port);
        endpoints.ReportFailure(endpoints.Choose(), "refused");
        Assert.Equal(1, endpoints.Choose().Address.Port);
    }

    private static string Describe(Endpoint endpoint) => endpoint.Address.GetLeftPart(UriPartial.Authority);

    private static void Learn(CoordinationClient client, string members) =>
        client.Connections.LearnMembers(
            client.Endpoints[0], clusterId: 42,
            [.. members.Split(' ').Select(static urls => new Protocol.V1.SessionMember { Id = urls, ClientUrls = { urls.Split(',') } })]);
}
