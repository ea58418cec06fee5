using Coordination.Api.Access;
using Coordination.Api.Requests;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Space;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Metadata;
using AlarmAction = Coordination.Protocol.Etcd.AlarmRequest.Types.AlarmAction;

namespace Coordination.Api.Etcd;

/// <summary>
/// The alarms of etcd's Maintenance service: those of partition 0, and the alarms NOSPACE of the other partitions. Thread-safe.
/// </summary>
internal sealed class AlarmService(LocalPartition partition, PartitionAlarms others)
{
    public ValueTask<AlarmResponse> AlarmAsync(AlarmRequest request, Caller caller) => request.Action switch
    {
        AlarmAction.Get => GetAsync(request.Alarm, caller),
        AlarmAction.Activate when request.Alarm is AlarmType.Nospace or AlarmType.Corrupt =>
            ActivateAsync(new Alarm(request.MemberID, (AlarmKind)request.Alarm), caller),
        AlarmAction.Deactivate when request.Alarm is AlarmType.Nospace or AlarmType.Corrupt =>
            DeactivateAsync(new Alarm(request.MemberID, (AlarmKind)request.Alarm), caller),

        // Like etcd, ignores unknown kinds of alarms.
        _ => IgnoreAsync(caller),
    };

    /// <summary>What Status says of an alarm: etcd's text, blank at the end included.</summary>
    public static string Describe(Alarm alarm) => string.Create(
        System.Globalization.CultureInfo.InvariantCulture, $"memberID:{alarm.Member} alarm:{NameOf(alarm.Kind)} ");

    private ValueTask<AlarmResponse> IgnoreAsync(Caller caller)
    {
        caller.CheckRoot();
        return ValueTask.FromResult(ToResponse([], partition.Header(partition.Replica.View.Revision)));
    }

    private async ValueTask<AlarmResponse> GetAsync(AlarmType type, Caller caller)
    {
        caller.Identify();
        var view = await partition.ReadAsync().ConfigureAwait(false);
        var alarms = await partition.QueryAsync(static state => state.Alarms).ConfigureAwait(false);
        var all = alarms.Union(await others.ReadAllAsync().ConfigureAwait(false));
        return ToResponse(
            all.Where(alarm => type == AlarmType.None || alarm.Kind == (AlarmKind)type), partition.Header(view.Revision));
    }

    private async ValueTask<AlarmResponse> ActivateAsync(Alarm alarm, Caller caller)
    {
        await MarkAsync(alarm, caller).ConfigureAwait(false);
        var command = new AlarmCommand(StateMachine.Commands.AlarmAction.Activate, alarm.Member, alarm.Kind);
        var outcome = await partition.ExecuteAsync(command, caller).ConfigureAwait(false);

        // A full member may have raised its own alarm in between, which removes the mark.
        await MarkAsync(alarm, caller).ConfigureAwait(false);
        return ToResponse(outcome.Result.Alarms ?? [], partition.Header(outcome));
    }

    private async ValueTask MarkAsync(Alarm alarm, Caller caller)
    {
        if (alarm.Kind != AlarmKind.NoSpace)
        {
            return;
        }

        try
        {
            await partition.ExecuteAsync(new MetadataWriteCommand([ManualAlarms.Mark(alarm.Member)]), caller).ConfigureAwait(false);
        }
        catch (RefusedException refusal) when (refusal.Refusal == Refusals.Corrupt)
        {
            // A corrupt store refuses metadata writes, but must still accept alarms.
        }
    }

    private async ValueTask<AlarmResponse> DeactivateAsync(Alarm alarm, Caller caller)
    {
        var command = new AlarmCommand(StateMachine.Commands.AlarmAction.Deactivate, alarm.Member, alarm.Kind);
        var outcome = await partition.ExecuteAsync(command, caller).ConfigureAwait(false);
        var cleared = outcome.Result.Alarms ?? [];
        foreach (var (member, _) in cleared.Where(static each => each.Kind == AlarmKind.NoSpace))
        {
            // If this fails, the member removes the mark before its next automatic alarm.
            await ManualAlarms.UnmarkAsync(partition.Replica, member).ConfigureAwait(false);
        }

        return ToResponse(cleared.Union(await others.ClearAsync(alarm).ConfigureAwait(false)), partition.Header(outcome));
    }

    private static AlarmResponse ToResponse(IEnumerable<Alarm> alarms, ResponseHeader header)
    {
        var response = new AlarmResponse { Header = header };
        response.Alarms.AddRange(alarms.Select(static alarm => new AlarmMember { MemberID = alarm.Member, Alarm = (AlarmType)alarm.Kind }));
        return response;
    }

    private static string NameOf(AlarmKind kind) => kind switch
    {
        AlarmKind.NoSpace => "NOSPACE",
        AlarmKind.Corrupt => "CORRUPT",
        _ => "NONE",
    };
}
