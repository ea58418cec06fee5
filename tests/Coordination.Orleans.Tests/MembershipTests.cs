using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;
using Orleans.Messaging;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests;

/// <summary>What Orleans expects of a membership table, and of the list of gateways.</summary>
public sealed class MembershipTests(Stores stores)
{
    private static int _ports = 20_000;

    private static CancellationToken Token => Stores.Token;

    [Theory, EveryStore]
    public async Task New_membership_is_empty_and_has_version_zero(StoreKind kind)
    {
        using var silo = await stores.BuildSiloAsync(kind, stores.NewName());

        var read = await (await OpenAsync(silo)).ReadAllAsync(Token);

        Assert.Empty(read.Members);
        Assert.Equal(0, read.Version.Version);
        Assert.NotNull(read.Version.VersionEtag);
    }

    [Theory, EveryStore]
    public async Task Entry_is_inserted_once_and_only_with_the_current_version(StoreKind kind)
    {
        using var silo = await stores.BuildSiloAsync(kind, stores.NewName());
        var table = await OpenAsync(silo);
        var entry = NewEntry();
        var first = (await table.ReadAllAsync(Token)).Version.Next();

        Assert.True(await table.InsertRowAsync(entry, first, Token));
        Assert.False(await table.InsertRowAsync(entry, first, Token));
        Assert.False(await table.InsertRowAsync(NewEntry(), first, Token));

        var read = await table.ReadRowAsync(entry.SiloAddress, Token);
        Assert.False(await table.InsertRowAsync(entry, read.Version.Next(), Token));
        Assert.Equal(1, read.Version.Version);
        Assert.NotEqual(first.VersionEtag, read.Version.VersionEtag);
        Assert.Equal(entry.ToFullString(), Assert.Single(read.Members).Item1.ToFullString());
        Assert.Empty((await table.ReadRowAsync(NewEntry().SiloAddress, Token)).Members);
    }

    [Theory, EveryStore]
    public async Task Entry_is_updated_only_with_the_current_entry_and_version(StoreKind kind)
    {
        using var silo = await stores.BuildSiloAsync(kind, stores.NewName());
        var table = await OpenAsync(silo);
        var entry = NewEntry();
        await table.InsertRowAsync(entry, (await table.ReadAllAsync(Token)).Version.Next(), Token);
        var inserted = await table.ReadAllAsync(Token);
        var etag = inserted.Members[0].Item2;
        entry.Status = SiloStatus.Dead;
        entry.AddSuspector(NewEntry().SiloAddress, DateTime.UtcNow);

        Assert.True(await table.UpdateRowAsync(entry, etag, inserted.Version.Next(), Token));

        var updated = await table.ReadAllAsync(Token);
        Assert.Equal(2, updated.Version.Version);
        Assert.Equal(entry.ToFullString(), updated.Members[0].Item1.ToFullString());
        Assert.False(await table.UpdateRowAsync(entry, etag, updated.Version.Next(), Token));
        Assert.False(await table.UpdateRowAsync(entry, updated.Members[0].Item2, inserted.Version.Next(), Token));
        Assert.False(await table.UpdateRowAsync(NewEntry(), "0", updated.Version.Next(), Token));
        Assert.Equal(2, (await table.ReadAllAsync(Token)).Version.Version);
    }

    [Theory, EveryStore]
    public async Task Parallel_updates_each_count_once(StoreKind kind)
    {
        using var silo = await stores.BuildSiloAsync(kind, stores.NewName());
        var table = await OpenAsync(silo);
        var entry = NewEntry();
        await table.InsertRowAsync(entry, (await table.ReadAllAsync(Token)).Version.Next(), Token);

        async Task UpdateAsync()
        {
            MembershipTableData read;
            do
            {
                read = await table.ReadAllAsync(Token);
            }
            while (!await table.UpdateRowAsync(read.Members[0].Item1, read.Members[0].Item2, read.Version.Next(), Token));
        }

        await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => UpdateAsync()));

        Assert.Equal(11, (await table.ReadAllAsync(Token)).Version.Version);
    }

    [Theory, EveryStore]
    public async Task Sign_of_life_changes_neither_version_nor_entry(StoreKind kind)
    {
        using var silo = await stores.BuildSiloAsync(kind, stores.NewName());
        var table = await OpenAsync(silo);
        var entry = NewEntry();
        await table.InsertRowAsync(entry, (await table.ReadAllAsync(Token)).Version.Next(), Token);
        var before = await table.ReadAllAsync(Token);
        entry.IAmAliveTime += TimeSpan.FromMinutes(1);

        await table.UpdateIAmAliveAsync(entry, Token);
        await table.UpdateIAmAliveAsync(NewEntry(), Token);

        var after = await table.ReadAllAsync(Token);
        Assert.Equal(before.Version.VersionEtag, after.Version.VersionEtag);
        Assert.Equal(before.Members[0].Item2, Assert.Single(after.Members).Item2);
        Assert.Equal(entry.IAmAliveTime, after.Members[0].Item1.IAmAliveTime);
    }

    [Theory, EveryStore]
    public async Task Cleanup_removes_old_dead_silos_and_nothing_else(StoreKind kind)
    {
        using var silo = await stores.BuildSiloAsync(kind, stores.NewName());
        var table = await OpenAsync(silo);
        var (old, recent, active) = (NewEntry(SiloStatus.Dead), NewEntry(SiloStatus.Dead), NewEntry(SiloStatus.Active));
        old.StartTime = old.IAmAliveTime = active.StartTime = active.IAmAliveTime = DateTime.UtcNow.AddDays(-2);
        foreach (var entry in (MembershipEntry[])[old, recent, active])
        {
            Assert.True(await table.InsertRowAsync(entry, (await table.ReadAllAsync(Token)).Version.Next(), Token));
        }

        await table.CleanupDefunctSiloEntriesAsync(DateTimeOffset.UtcNow.AddDays(-1), Token);

        var left = (await table.ReadAllAsync(Token)).Members.Select(static member => member.Item1.SiloAddress.Endpoint.Port).Order();
        Assert.Equal([recent.ProxyPort, active.ProxyPort], left);
    }

    [Theory, EveryStore]
    public async Task Clusters_and_services_are_separate(StoreKind kind)
    {
        var service = stores.NewName();
        using var blue = await stores.BuildSiloAsync(kind, service);
        using var green = await stores.BuildSiloAsync(kind, service, "green");
        using var other = await stores.BuildSiloAsync(kind, stores.NewName());
        var (blueTable, greenTable, otherTable) = (await OpenAsync(blue), await OpenAsync(green), await OpenAsync(other));
        await blueTable.InsertRowAsync(NewEntry(), (await blueTable.ReadAllAsync(Token)).Version.Next(), Token);

        await greenTable.DeleteMembershipTableEntriesAsync("green", Token);
        await greenTable.DeleteMembershipTableEntriesAsync("blue", Token);

        Assert.Empty((await greenTable.ReadAllAsync(Token)).Members);
        Assert.Empty((await otherTable.ReadAllAsync(Token)).Members);
        Assert.Single((await blueTable.ReadAllAsync(Token)).Members);
        await blueTable.DeleteMembershipTableEntriesAsync("blue", Token);
        Assert.Empty((await blueTable.ReadAllAsync(Token)).Members);
    }

    [Theory, EveryStore]
    public async Task Gateways_are_the_active_silos_that_accept_clients(StoreKind kind)
    {
        var service = stores.NewName();
        using var silo = await stores.BuildSiloAsync(kind, service);
        var table = await OpenAsync(silo);
        var (active, closed) = (NewEntry(SiloStatus.Active), NewEntry(SiloStatus.Active));
        closed.ProxyPort = 0;
        foreach (var entry in (MembershipEntry[])[active, closed, NewEntry(SiloStatus.Joining), NewEntry(SiloStatus.Dead)])
        {
            await table.InsertRowAsync(entry, (await table.ReadAllAsync(Token)).Version.Next(), Token);
        }

        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleansClient(client =>
        {
            client.Services.AddSingleton(silo.Services.GetRequiredService<CoordinationClient>());
            client.Configure<ClusterOptions>(options => (options.ServiceId, options.ClusterId) = (service, "blue"));
            client.Configure<GatewayOptions>(static options => options.GatewayListRefreshPeriod = TimeSpan.FromSeconds(2));
            client.UseCoordinationClustering();
        });
        using var host = builder.Build();
        var list = host.Services.GetRequiredService<IGatewayListProvider>();
        var gateways = await list.GetGatewaysAsync(Token);

        Assert.Equal(new IPEndPoint(IPAddress.Loopback, active.ProxyPort), Assert.Single(gateways).ToIPEndPoint());

        // Clients avoid the address of a stopping silo for long, unless it has restarted.
        Assert.Equal(TimeSpan.FromSeconds(30), list.MaxStaleness);
        active.SiloAddress = SiloAddress.New(active.SiloAddress.Endpoint, active.SiloAddress.Generation + 1);
        await table.InsertRowAsync(active, (await table.ReadAllAsync(Token)).Version.Next(), Token);
        await list.GetGatewaysAsync(Token);
        Assert.Equal(TimeSpan.FromSeconds(2), list.MaxStaleness);
    }

    private static async Task<IMembershipTable> OpenAsync(IHost silo)
    {
        var table = silo.Services.GetRequiredService<IMembershipTable>();
        await table.InitializeMembershipTableAsync(true, Token);
        return table;
    }

    internal static MembershipEntry NewEntry(SiloStatus status = SiloStatus.Created)
    {
        var port = Interlocked.Increment(ref _ports);
        return new MembershipEntry
        {
            SiloAddress = SiloAddress.New(IPAddress.Loopback, port, 7),
            Status = status,
            SiloName = $"silo {port}",
            HostName = "host",
            RoleName = "role",
            ProxyPort = port,
            StartTime = DateTime.UtcNow,
            IAmAliveTime = DateTime.UtcNow,
            SuspectTimes = [],
        };
    }
}
