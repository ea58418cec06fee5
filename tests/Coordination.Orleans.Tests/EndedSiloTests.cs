using System.Net;
using System.Net.Sockets;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;
using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;
using Orleans.Runtime;

namespace Coordination.Orleans.Tests;

/// <summary>A real silo, and the entries of two silos whose ports refuse connections.</summary>
[Trait("Tier", "System")]
public sealed class EndedSiloTests(Stores stores)
{
    private const string Questions = "orleans/ended/clusters/blue/membership/questions/";

    [Fact]
    public async Task A_silo_whose_port_refuses_connections_is_declared_dead_unless_it_answers_in_the_store()
    {
        var port = ReservedPorts.Next();
        using var host = stores.BuildSilo(ServerKind.Coordinator, "ended", configure: silo => silo
            .ConfigureEndpoints(IPAddress.Loopback, port, gatewayPort: 0)
            .Configure<ClusterMembershipOptions>(static membership => membership.ProbeTimeout = TimeSpan.FromMinutes(1)));
        await host.StartAsync(Stores.Token);
        var keys = host.Services.GetRequiredService<CoordinationClient>().KeyValues;
        var membership = host.Services.GetRequiredService<IClusterMembershipService>();
        var table = host.Services.GetRequiredService<IMembershipTable>();
        var (ended, behindFirewall) = (await AddSiloAsync(table), await AddSiloAsync(table));
        await Eventually.Holds(() => membership.CurrentSnapshot.GetSiloStatus(behindFirewall) == SiloStatus.Active);

        await AnswerNextQuestionAsync(behindFirewall);
        await Eventually.Holds(() => membership.CurrentSnapshot.GetSiloStatus(ended) == SiloStatus.Dead);

        // Only active silos are asked.
        await AnswerNextQuestionAsync(behindFirewall);
        Assert.Equal(SiloStatus.Active, (await table.ReadAllAsync(Stores.Token)).TryGet(behindFirewall)!.Item1.Status);

        // The real silo answers, too.
        var own = Questions + host.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress.ToParsableString();
        await keys.PutAsync(own, "", cancellationToken: Stores.Token);
        await Eventually.Holds(async () => (await keys.GetAsync(own)).KeyValue is null, options: Stores.WhileSilosChange);

        async Task AnswerNextQuestionAsync(SiloAddress silo)
        {
            using (var connection = new Socket(SocketType.Stream, ProtocolType.Tcp))
            {
                await connection.ConnectAsync(IPAddress.Loopback, port, Stores.Token);
                await connection.SendAsync(new byte[1], Stores.Token);

                // Orleans has the connection when it sends its greeting.
                Assert.Equal(1, await connection.ReceiveAsync(new byte[1], Stores.Token));
            }

            await Eventually.Holds(
                async () => (await keys.DeleteAsync(Questions + silo.ToParsableString())).Deleted == 1, options: Stores.WhileSilosChange);
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_new_silo_that_reaches_no_other_waits_for_a_late_answer()
    {
        using var host = stores.BuildSilo(ServerKind.Coordinator, "isolated", configure: static silo =>
            silo.ConfigureEndpoints(IPAddress.Loopback, ReservedPorts.Next(), gatewayPort: 0));
        var keys = host.Services.GetRequiredService<CoordinationClient>().KeyValues;
        var table = host.Services.GetRequiredService<IMembershipTable>();
        var running = await AddSiloAsync(table);
        var question = $"orleans/isolated/clusters/blue/membership/questions/{running.ToParsableString()}";
        using var stop = new CancellationTokenSource();
        var joining = host.StartAsync(stop.Token);

        // The running silo needs this long to leave a frozen server.
        await Eventually.Holds(async () => (await keys.GetAsync(question)).KeyValue is not null);
        await Task.Delay(TimeSpan.FromSeconds(3), Stores.Token);
        await keys.DeleteAsync(question, cancellationToken: Stores.Token);

        var membership = await Eventually.Returns(() => table.ReadAllAsync(Stores.Token), static read => read.Members.Count == 2);
        await stop.CancelAsync();
        await joining.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.Equal(SiloStatus.Active, membership.TryGet(running)?.Item1.Status);
    }

    [Fact]
    public async Task A_new_silo_declares_an_ended_one_dead_before_it_joins_although_a_response_of_the_store_is_lost()
    {
        var responses = new LostResponses();
        using var channel = GrpcChannel.ForAddress(stores[ServerKind.Coordinator]);
        var settings = stores.NewClientOptions(ServerKind.Coordinator);
        settings.CallInvokers = _ => channel.Intercept(responses);
        await using var client = new CoordinationClient(settings);
        using var host = stores.BuildSilo(ServerKind.Coordinator, stores.NewName(), configure: silo =>
            silo.ConfigureEndpoints(IPAddress.Loopback, ReservedPorts.Next(), gatewayPort: 0).Services.AddSingleton(client));
        var table = host.Services.GetRequiredService<IMembershipTable>();
        var ended = await AddSiloAsync(table);

        responses.IsNextLost = true;
        var joining = host.StartAsync(Stores.Token);

        var membership = await Eventually.Returns(
            () => table.ReadAllAsync(Stores.Token), read => read.Members.Any(row => !row.Item1.SiloAddress.Equals(ended)));
        Assert.Equal(SiloStatus.Dead, membership.TryGet(ended)?.Item1.Status);
        await joining;
        await host.StopAsync(Stores.Token);
    }

    private static async Task<SiloAddress> AddSiloAsync(IMembershipTable table)
    {
        var entry = new MembershipEntry
        {
            SiloAddress = SiloAddress.New(IPAddress.Loopback, ReservedPorts.Next(), generation: 1),
            Status = SiloStatus.Active,
            SiloName = "other",
            HostName = "localhost",
            StartTime = DateTime.UtcNow,
            IAmAliveTime = DateTime.UtcNow,
        };
        Assert.True(await table.InsertRowAsync(entry, (await table.ReadAllAsync(Stores.Token)).Version.Next(), Stores.Token));
        return entry.SiloAddress;
    }
}
