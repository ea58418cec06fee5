using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Coordination.Replication.Space;
using Coordination.Server.Compaction;
using Coordination.StateMachine.Commands;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using RequestedAction = Coordination.Protocol.Etcd.AlarmRequest.Types.AlarmAction;

namespace Coordination.Server.Tests.Compaction;

/// <summary>Tests that only a client can disarm the NOSPACE alarms that a client has activated.</summary>
[Trait("Tier", "System")]
public sealed class ManualAlarmTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("new")]
    [InlineData("compacted")]
    [InlineData("full earlier")]
    [InlineData("unknown")]
    public async Task A_manual_alarm_stays_until_a_client_disarms_it(string member)
    {
        await using var node = await SingleNode.StartAsync();
        var replica = node.Node.Foundation.Store.Default;
        var id = member == "unknown" ? 99 : replica.Id;
        if (member == "compacted")
        {
            await replica.ProposeAsync(new CompactCommand(replica.View.Revision));
        }
        else if (member == "full earlier")
        {
            await replica.RaiseNoSpaceAsync();
            await RequestAsync(node, RequestedAction.Deactivate, id);
        }

        await RequestAsync(node, RequestedAction.Activate, id);
        await RunNewKeeperAsync(replica);

        Assert.Equal([new Alarm(id, AlarmKind.NoSpace)], replica.GetStatus().Alarms);
        await RequestAsync(node, RequestedAction.Deactivate, member: 0);
        Assert.Empty(replica.GetStatus().Alarms);
        Assert.False(ManualAlarms.IsMarked(replica.Metadata.Current, id));
    }

    [Fact]
    public async Task A_leftover_mark_does_not_keep_an_automatic_alarm()
    {
        await using var node = await SingleNode.StartAsync();
        var replica = node.Node.Foundation.Store.Default;
        await RequestAsync(node, RequestedAction.Activate, replica.Id);

        // Earlier releases disarm an alarm without removing its mark.
        await replica.ProposeAsync(new AlarmCommand(AlarmAction.Deactivate, replica.Id, AlarmKind.NoSpace));
        Assert.Single((await replica.RaiseNoSpaceAsync()).Result.Alarms!);
        await RunNewKeeperAsync(replica);

        Assert.Empty(replica.GetStatus().Alarms);
    }

    private static async Task RequestAsync(SingleNode node, RequestedAction action, ulong member)
    {
        using var channel = GrpcChannel.ForAddress(node.Node.ClientUrl);
        var request = new AlarmRequest { Action = action, MemberID = member, Alarm = AlarmType.Nospace };
        await new Maintenance.MaintenanceClient(channel).AlarmAsync(request, cancellationToken: Token);
    }

    /// <summary>Simulates the first ten minutes after a restart.</summary>
    private static async Task RunNewKeeperAsync(PartitionReplica replica)
    {
        var time = new FakeTimeProvider();
        var space = new PartitionSpace(replica, NodeOptions.Default, time, NullLogger.Instance);
        for (var minute = 0; minute < 10; minute++)
        {
            await space.KeepAsync(static () => new(), Token);
            time.Advance(TimeSpan.FromMinutes(1));
        }
    }
}
