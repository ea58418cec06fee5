using System.Net;
using Coordination.Server;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests.Embedded;

/// <summary>Silos on several machines, which are addresses of the loopback network.</summary>
[Trait("Tier", "System")]
public sealed class AddressTests
{
    [Fact]
    [Trait("Tier", "Long")]
    public async Task All_members_start_again_at_other_addresses_even_at_those_of_each_other()
    {
        await using var silos = new LocalSilos();
        Uri[] before = [silos.AddSeed("127.0.0.11"), silos.AddSeed("127.0.0.12"), silos.AddSeed("127.0.0.13")];
        var hosts = await StartAllAsync(silos, before);
        var ids = await silos.WaitForVotersAsync(0, before);
        await hosts[0].GetGrain<IBlobGrain>("1").Write(100);
        await silos.StopAsync();

        silos.Seeds.Remove(before[2]);
        Uri[] after = [before[1], before[0], silos.AddSeed("127.0.0.14")];
        hosts = await StartAllAsync(silos, after);

        Assert.Equal(1, await hosts[2].GetGrain<IBlobGrain>("1").CountWrites());
        Assert.Equal(ids, await silos.WaitForVotersAsync(0, after));

        // Three silos are one set of replicas, so further Raft groups would only cost time.
        Assert.Single(await hosts[0].Get<CoordinationClient>().Partitions.ListPrefixesAsync(Stores.Token));
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Fixed_members_start_again_at_other_addresses_if_each_lists_only_the_other_members()
    {
        await using var silos = new LocalSilos();
        Uri[] before = [silos.AddSeed("127.0.0.11"), silos.AddSeed("127.0.0.12"), silos.AddSeed("127.0.0.13")];
        Uri[] after = [before[1], silos.AddSeed("127.0.0.14"), silos.AddSeed("127.0.0.15")];
        silos.Seeds.Clear();
        var hosts = await Task.WhenAll(before.Select((address, i) => StartAsync(i, address, before)));
        var ids = await silos.WaitForVotersAsync(0, before);
        await hosts[0].GetGrain<IBlobGrain>("1").Write(100);
        await silos.StopAsync();

        // With its own address, the list describes a new cluster, to which the directory does not belong.
        var refusal = await Assert.ThrowsAsync<NodeStartException>(() => StartAsync(0, after[0], after));
        Assert.Contains("If this member has moved", refusal.Message, StringComparison.Ordinal);
        hosts = await Task.WhenAll(after.Select((address, i) => StartAsync(i, address, [.. after.Except([address])])));

        Assert.Equal(1, await hosts[2].GetGrain<IBlobGrain>("1").CountWrites());
        Assert.Equal(ids, await silos.WaitForVotersAsync(0, after));

        Task<IHost> StartAsync(int directory, Uri address, Uri[] members) =>
            LocalSilos.StartAsync(silos.BuildMember(directory, address, store => Array.ForEach(members, store.InitialMembers.Add)));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    [Trait("Tier", "Long")]
    public async Task Of_a_member_and_its_copy_only_the_first_one_starts(int first, int second)
    {
        await using var silos = new LocalSilos();
        Uri[] addresses = [silos.AddSeed(), silos.AddSeed()];
        await StartAllAsync(silos, addresses[..1]);
        await silos.StopAsync();
        foreach (var file in Directory.EnumerateFiles(silos.PathOf(0), "*", SearchOption.AllDirectories))
        {
            var copy = new FileInfo(Path.Combine(silos.PathOf(1), Path.GetRelativePath(silos.PathOf(0), file)));
            copy.Directory!.Create();
            File.Copy(file, copy.FullName);
        }

        await LocalSilos.StartAsync(silos.BuildMember(first, addresses[first]));

        var refusal = await Assert.ThrowsAsync<NodeStartException>(
            () => LocalSilos.StartAsync(silos.BuildMember(second, addresses[second])));
        Assert.Contains($"which runs at {addresses[first].OriginalString}", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_silo_does_not_declare_a_silo_dead_whose_port_a_firewall_rejects()
    {
        await using var silos = new LocalSilos();

        // The silo does not listen at the address that it advertises.
        var member = await LocalSilos.StartAsync(silos.BuildMember(0, silos.AddSeed(), after: static silo =>
            silo.Configure<EndpointOptions>(static endpoints => endpoints.AdvertisedIPAddress = IPAddress.Parse("127.0.0.21"))));
        var table = member.Get<IMembershipTable>();
        using var stop = new CancellationTokenSource();
        var joining = silos.BuildWithoutData().StartAsync(stop.Token);

        var membership = await Eventually.Returns(() => table.ReadAllAsync(Stores.Token), static read => read.Members.Count == 2);
        await stop.CancelAsync();
        await joining.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Assert.Equal(SiloStatus.Active, membership.TryGet(member.Get<ILocalSiloDetails>().SiloAddress)?.Item1.Status);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_silo_in_another_zone_takes_the_vote_of_a_member_that_shares_its_zone()
    {
        await using var silos = new LocalSilos();
        Uri[] addresses = [silos.AddSeed(), silos.AddSeed(), silos.AddSeed(), silos.AddSeed()];
        string[] zones = ["a", "a", "b", "c"];
        await Task.WhenAll(Enumerable.Range(0, 3).Select(StartAsync));
        await silos.WaitForVotersAsync(2, addresses[..3]);

        await StartAsync(3);

        using var calls = new MemberCalls(silos.SocketOf(2));
        await Eventually.Returns(
            calls.ListVotersAsync, voters => voters.Count == 3 && addresses[2..].All(url => voters.ContainsKey(url.OriginalString)),
            options: Stores.WhileSilosChange);
        Assert.Empty(silos.FatalErrors);

        Task StartAsync(int i) => LocalSilos.StartAsync(
            silos.BuildMember(i, addresses[i], store => store.Zone = zones[i]));
    }

    private static Task<IHost[]> StartAllAsync(LocalSilos silos, Uri[] addresses) =>
        Task.WhenAll(addresses.Select((address, i) => LocalSilos.StartAsync(silos.BuildMember(i, address))));
}
