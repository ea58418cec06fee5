using System.Net;
using System.Net.Sockets;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Tcp;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.Traffic;

public sealed class SuspectAddressTests(TestStore store) : IClassFixture<TestStore>
{
    private static readonly HostPort Main = new("10.0.0.1", 80);
    private static readonly ServiceInstance Web =
        new() { Service = "web", Id = "a", Address = Main.Host, Port = Main.Port, Lease = new LeaseId(1), Process = "p" };

    private readonly SuspectAddresses _suspects = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1, 2, "q", true)]
    [InlineData(1, 0, null, true)]
    [InlineData(1, 2, "p", false)]
    [InlineData(1, 1, null, false)]
    [InlineData(0, 2, "q", false)]
    public void Only_another_process_makes_a_leased_registration_suspect(long lease, long otherLease, string? process, bool isSuspect)
    {
        _suspects.Update("web", [Web with { Lease = new LeaseId(lease) }], areClaims: true, TimeSpan.Zero);
        _suspects.Update("admin", [Web with { Lease = new LeaseId(otherLease), Process = process }], areClaims: true, TimeSpan.Zero);

        Assert.Equal(isSuspect, _suspects.Find("web", Main) is not null);
        Assert.Null(_suspects.Find("admin", Main));
    }

    [Fact]
    public void An_edit_an_earlier_renewal_or_a_removal_proves_nothing_but_a_new_registration_does()
    {
        var now = TimeSpan.FromSeconds(10);
        _suspects.Update("web", [Web], areClaims: true, TimeSpan.Zero);
        _suspects.Suspect("web", Main, SuspicionCause.Refused, now);

        _suspects.Update("web", [Web with { Weight = 1, Revision = 9 }], areClaims: true, now);
        _suspects.Confirm(Web.Lease, now / 2, now);
        _suspects.Update("web", [], areClaims: true, now);
        Assert.NotNull(_suspects.Find("web", Main));

        _suspects.Update("web", [Web with { Lease = new LeaseId(2) }], areClaims: true, now);
        Assert.True(_suspects.IsEmpty);
    }

    [Fact]
    public void A_closed_named_port_does_not_block_the_main_one()
    {
        _suspects.Update("web", [Web with { Ports = new Dictionary<string, int> { ["grpc"] = 81 } }], areClaims: true, TimeSpan.Zero);
        _suspects.Suspect("web", Main with { Port = 81 }, SuspicionCause.Refused, TimeSpan.Zero);

        Assert.False(_suspects.IsEmpty);
        Assert.Null(_suspects.Find("web", Main));
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task The_only_instance_gets_nothing_after_a_refusal_until_it_renews_its_lease()
    {
        var port = ReservedPorts.Next();
        var lease = await store.Client.Leases.GrantAsync(TimeSpan.FromMinutes(10), cancellationToken: Token);
        await new ServiceRegistry(store.Client.Root)
            .RegisterForLeaseAsync(Web with { Address = "127.0.0.1", Port = port }, lease.Id, Token);
        await using var proxy = await TestProxy.StartAsync(
            store.Url, static settings => settings.Proxy.TcpRoutes.Add(new TcpRoute(new IPEndPoint(IPAddress.Loopback, 0), "web")));
        await using var application = FiveCommandSite.BuildCaller(store.Client);
        Task<string> Call() => application.GetRequiredService<HttpClient>().GetStringAsync(new Uri("http://web"), Token);
        await Assert.ThrowsAsync<HttpRequestException>(Call);
        Assert.Equal(502, await proxy.GetStatus("/web/"));

        await using var listener = await FaultyInstance.StartAsync("a", port);

        Assert.Equal(502, await proxy.GetStatus("/web/"));
        await Assert.ThrowsAsync<SuspectAddressException>(Call);
        Assert.True(await Record.ExceptionAsync(ReadTcp) is IOException or SocketException);
        await Eventually.Equal(200, async () =>
        {
            await store.Client.Leases.RenewAsync(lease.Id, Token);
            return await proxy.GetStatus("/web/");
        });
        await Eventually.Succeeds(
            () => Task.WhenAll(store.Client.Leases.RenewAsync(lease.Id, Token), Call()), WaitOptions.Despite<HttpRequestException>());

        async Task ReadTcp()
        {
            using var line = await TcpClientLine.ConnectAsync(proxy.Services.GetRequiredService<TcpRelays>().All.Single().EndPoint);
            await line.Read();
        }
    }
}
