using System.Net;
using Coordination.Fixtures.Dns;

namespace Coordination.Programs.Tests.Dns;

public sealed class DnsLookupTests
{
    private const int ServerFailure = 2;
    private const int Refused = 5;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Long_response_is_requested_again_by_tcp()
    {
        int[] ports = [.. Enumerable.Range(1000, 100)];
        await using var dns = new SrvServer(new() { ["many.test"] = ports });

        var found = await FindAsync("many.test", new DnsConfiguration([dns.EndPoint]));

        Assert.Equal(ports.Select(static port => new DnsRecord("localhost", (ushort)port)), found);
    }

    [Theory]
    [InlineData(ServerFailure)]
    [InlineData(Refused)]
    public async Task The_next_server_is_asked_if_one_fails(int error)
    {
        await using var failing = new SrvServer([], error: error);
        await using var dns = new SrvServer(new() { ["a.test"] = [1] });

        Assert.Single(await FindAsync("a.test", new DnsConfiguration([failing.EndPoint, dns.EndPoint])));
        var problem = await Assert.ThrowsAsync<FormatException>(
            () => FindAsync("a.test", new DnsConfiguration([failing.EndPoint])));
        Assert.Equal($"the DNS server reports error {error}", problem.Message);
    }

    [Fact]
    public async Task Names_are_completed_by_the_search_list()
    {
        await using var dns = new SrvServer(new() { ["_etcd-server._tcp.etcd.shop.svc.test"] = [1] });
        var system = DnsConfiguration.Parse(
            ["# Kubernetes", "search old.test", "nameserver 10.0.0.10", "search\tshop.svc.test svc.test.", "options timeout:1 ndots:5"]);

        Assert.Equal([new IPEndPoint(IPAddress.Parse("10.0.0.10"), 53)], system.Servers);
        Assert.Equal(["a.b.shop.svc.test", "a.b.svc.test", "a.b"], system.FindCandidates("a.b"));
        Assert.Equal(["a.b."], system.FindCandidates("a.b."));
        Assert.Equal("1.2.3.4.5.6", system.FindCandidates("1.2.3.4.5.6").First());
        Assert.Single(await FindAsync("_etcd-server._tcp.etcd", system with { Servers = [dns.EndPoint] }));
    }

    [Fact]
    public void Every_cut_response_is_refused()
    {
        byte[] response =
        [
            0, 7, 0x81, 0x80, 0, 1, 0, 1, 0, 0, 0, 0, 1, 97, 0, 0, 33, 0, 1,
            0xC0, 12, 0, 33, 0, 1, 0, 0, 0, 60, 0, 9, 0, 0, 0, 0, 0, 80, 1, 98, 0,
        ];

        Assert.Equal([new DnsRecord("b", 80)], DnsResponseReader.Read(response, DnsRecordType.Service).Records);
        Assert.Empty(DnsResponseReader.Read(response, DnsRecordType.Pointer).Records);
        Assert.All(
            Enumerable.Range(0, response.Length),
            length => Assert.Throws<FormatException>(() => DnsResponseReader.Read(response[..length], DnsRecordType.Service)));
    }

    [Fact]
    public void Name_that_refers_to_itself_is_refused()
    {
        byte[] response = [0, 7, 0x81, 0x80, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 33, 0, 1, 0, 0, 0, 60, 0, 8, 0, 0, 0, 0, 0, 80, 0xC0, 29];

        Assert.Throws<FormatException>(() => DnsResponseReader.Read(response, DnsRecordType.Service));
    }

    private static Task<IReadOnlyList<DnsRecord>> FindAsync(string name, DnsConfiguration configuration) =>
        new DnsLookup(configuration).FindAsync(name, DnsRecordType.Service, Token);
}
