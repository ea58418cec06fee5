using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Tcp;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Yarp.ReverseProxy.Forwarder;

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
        _suspects.Update("web", [Web with { Lease = new LeaseId(lease) }], areNew: true, TimeSpan.Zero);
        _suspects.Update("admin", [Web with { Lease = new LeaseId(otherLease), Process = process }], areNew: true, TimeSpan.Zero);

        Assert.Equal(isSuspect, _suspects.Find("web", Main) is not null);
        Assert.Null(_suspects.Find("admin", Main));
    }

    [Theory]
    [InlineData(2, "q", true)]
    [InlineData(2, "p", false)]
    [InlineData(1, null, false)]
    [InlineData(0, null, false)]
    public void At_the_first_read_all_rivals_with_leases_are_suspect_until_they_renew(long lease, string? process, bool areSuspect)
    {
        var other = Web with { Lease = new LeaseId(lease), Process = process };
        _suspects.Update("first", [other], areNew: false, TimeSpan.Zero);
        _suspects.Update("web", [Web], areNew: false, TimeSpan.Zero);
        Assert.Equal((areSuspect, areSuspect), (_suspects.Find("web", Main) is not null, _suspects.Find("first", Main) is not null));

        _suspects.Confirm(other.Lease, TimeSpan.Zero, TimeSpan.Zero);

        Assert.Equal((areSuspect, false), (_suspects.Find("web", Main) is not null, _suspects.Find("first", Main) is not null));
    }

    [Theory]
    [InlineData("refusal", false)]
    [InlineData("claim", false)]
    [InlineData("refusal claim", true)]
    [InlineData("claim refusal", true)]
    [InlineData("claim renewal refusal", false)]
    [InlineData("refusal claim removal", false)]
    public void Only_a_refusal_together_with_a_claim_outlasts_the_time_limit(string events, bool staysSuspect)
    {
        _suspects.Update("web", [Web], areNew: true, TimeSpan.Zero);
        Dictionary<string, Action> actions = new()
        {
            ["refusal"] = () => _suspects.Suspect("web", Main, SuspicionCause.Refused, TimeSpan.Zero),
            ["claim"] = () => _suspects.Claim(Web with { Service = "admin", Lease = new LeaseId(2), Process = "q" }, TimeSpan.Zero),
            ["renewal"] = () => _suspects.Confirm(Web.Lease, TimeSpan.Zero, TimeSpan.Zero),
            ["removal"] = () => _suspects.Update("web", [], areNew: true, TimeSpan.Zero),
        };
        Array.ForEach(events.Split(' '), name => actions[name]());

        _suspects.Expire(SuspectAddresses.SuspicionMax);

        Assert.Equal(staysSuspect, !_suspects.IsEmpty);
    }

    [Theory]
    [InlineData("vm", "10.0.0.1", true, "web")]
    [InlineData("10.0.0.1", "vm", true, "web")]
    [InlineData("vm", "vm.example", true, "web")]
    [InlineData("vm", "10.0.0.2", true, "")]
    [InlineData("10.0.0.1", "vm", false, "web admin")]
    [InlineData("vm", "10.0.0.1", false, "web admin")]
    public void A_host_name_competes_at_its_IP_address(string host, string laterHost, bool areNew, string expected)
    {
        var later = Web with { Service = "admin", Address = laterHost, Lease = new LeaseId(2), Process = "q" };
        ServiceInstance[] both = [Web with { Address = host }, later];
        foreach (var instance in both)
        {
            _suspects.Update(instance.Service, [instance], areNew, TimeSpan.Zero);
            _suspects.TakeLookups().ForEach(lookup => _suspects.Resolve(lookup, [IPAddress.Parse(Main.Host)], TimeSpan.Zero));
        }

        var suspects = both.Where(one => _suspects.Find(one.Service, Main with { Host = one.Address }) is not null);

        Assert.Equal(expected, string.Join(' ', suspects.Select(static one => one.Service)));
    }

    [Fact]
    public async Task The_guard_resolves_the_host_name_of_a_claim()
    {
        var guard = new AddressGuard((_, _) => Task.FromResult((10L, 15L, 1UL)), new FakeTimeProvider());
        using var stop = new CancellationTokenSource();
        var running = guard.RunAsync(stop.Token);
        guard.Update("web", [Web with { Address = "127.0.0.1" }], areNew: true);

        guard.Claim(Web with { Service = "admin", Address = "localhost", Lease = new LeaseId(2), Process = "q" });

        await Eventually.Holds(() => guard.HasSuspects);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    [Fact]
    public void An_edit_an_earlier_renewal_or_a_removal_proves_nothing_but_a_new_registration_does()
    {
        var now = TimeSpan.FromSeconds(10);
        _suspects.Update("web", [Web], areNew: true, TimeSpan.Zero);
        _suspects.Suspect("web", Main, SuspicionCause.Refused, now);

        _suspects.Update("web", [Web with { Weight = 1, Revision = 9 }], areNew: true, now);
        _suspects.Confirm(Web.Lease, now / 2, now);
        _suspects.Update("web", [], areNew: true, now);
        Assert.NotNull(_suspects.Find("web", Main));

        _suspects.Update("web", [Web with { Lease = new LeaseId(2) }], areNew: true, now);
        Assert.True(_suspects.IsEmpty);
    }

    [Fact]
    public void A_closed_named_port_does_not_block_the_main_one()
    {
        _suspects.Update("web", [Web with { Ports = new Dictionary<string, int> { ["grpc"] = 81 } }], areNew: true, TimeSpan.Zero);
        _suspects.Suspect("web", Main with { Port = 81 }, SuspicionCause.Refused, TimeSpan.Zero);

        Assert.False(_suspects.IsEmpty);
        Assert.Null(_suspects.Find("web", Main));
    }

    [Fact]
    public async Task A_request_for_the_only_instance_fails_while_its_port_is_closed_and_waits_for_the_proof_when_it_is_open()
    {
        var (address, remaining) = (new HostPort("127.0.0.1", ReservedPorts.Next()), 10L);
        var guard = new AddressGuard((_, _) => Task.FromResult((remaining, 15L, 1UL)), new FakeTimeProvider());
        guard.Update("web", [Web with { Address = address.Host, Port = address.Port }], areNew: false);
        guard.Suspect("web", address, SuspicionCause.Refused);
        Assert.NotNull(await guard.CheckAsync("web", address, Token));

        using var listener = new TcpListener(IPAddress.Loopback, address.Port);
        listener.Start();
        var check = guard.CheckAsync("web", address, Token);
        using var probe = await listener.AcceptSocketAsync(Token);
        Assert.Equal(0, await probe.ReceiveAsync(new byte[1], Token));
        await guard.PollAsync();
        Assert.False(check.IsCompleted);
        remaining = 14;
        await guard.PollAsync();

        Assert.Null(await check);
    }

    [Fact]
    public async Task A_request_that_is_cancelled_while_it_waits_blames_the_claim_and_not_the_instance()
    {
        var guard = new AddressGuard(store.Client.Root.Leases.ReadRemainingAsync, new FakeTimeProvider());
        guard.Update("web", [Web], areNew: false);
        guard.Claim(Web with { Service = "admin", Lease = new LeaseId(2), Process = "q" });
        var context = new DefaultHttpContext();

        var failure = await Record.ExceptionAsync(() => guard.CheckAsync("web", Main, new CancellationToken(canceled: true)));
        context.Features.Set<IForwarderErrorFeature>(new Failure(ForwarderError.RequestCanceled, failure));

        Assert.Equal(CallOutcome.Unknown, AttemptOutcome.Of(context));
        Assert.EndsWith("another service has registered its address.", HiddenFailure.Find(context)!.Cause, StringComparison.Ordinal);
    }

    [Fact]
    public void A_pause_of_the_caller_does_not_time_out_a_connection()
    {
        var time = new FakeTimeProvider();
        using var limit = new ConnectLimit(TimeSpan.FromSeconds(2), time, Token);

        foreach (var seconds in new[] { 6, 0.5, 0.5, 0.5 })
        {
            Assert.False(limit.Token.IsCancellationRequested);
            time.Advance(TimeSpan.FromSeconds(seconds));
        }

        Assert.True(limit.Token.IsCancellationRequested);
    }

    [Fact]
    public async Task An_application_sees_new_addresses_but_no_edits_until_the_registry_is_too_large()
    {
        ConcurrentQueue<int> ports = [];
        var watch = new ClaimWatch(store.Client.Root, "claims/", one => ports.Enqueue(one.Port), TimeProvider.System);
        var (following, port) = (watch.FollowAsync(Token), 100);
        await Eventually.Holds(async () => await Put(++port, 1) is not null && !ports.IsEmpty);

        await Put(1, 1);
        await Put(1, 2);
        await Put(2, 2);
        foreach (var keys in Enumerable.Range(0, ClaimWatch.KeysMax).Chunk(100))
        {
            Assert.False(following.IsCompleted);
            await store.Client.KeyValues.When().Then([.. keys.Select(key => Operation.Put($"claims/{key}", ""))]).CommitAsync(Token);
        }

        await Task.WhenAll(following, watch.FollowAsync(Token));
        Assert.Equal([1, 2], ports.Where(static one => one < 100));

        async Task<object> Put(int number, int weight) => await store.Client.KeyValues.PutAsync(
            "claims/admin/a", $$"""{"address":"127.0.0.1","port":{{number}},"weight":{{weight}}}""", cancellationToken: Token);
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

    private sealed record Failure(ForwarderError Error, Exception? Exception) : IForwarderErrorFeature;
}
