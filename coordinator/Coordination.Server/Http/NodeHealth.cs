using Coordination.Partitioning.Members;
using Coordination.Replication;
using Coordination.Replication.Reads;
using Coordination.StateMachine.Commands;

namespace Coordination.Server.Http;

/// <summary>The health checks of a node. Each returns a description of the problem, or null.</summary>
internal sealed class NodeHealth(PartitionReplica replica)
{
    private const string DiskStalled = "the disk is stalled; the member's log names the folder";
    private const string DiskFull = "the disk is full, and the other members continue without this one";

    /// <summary>An alarm that is on, whose name is not among <paramref name="excluded"/>.</summary>
    public AlarmKind? FindAlarm(IReadOnlyCollection<string?> excluded)
    {
        foreach (var alarm in replica.GetStatus().Alarms)
        {
            if (!excluded.Contains(NameOf(alarm.Kind)))
            {
                return alarm.Kind;
            }
        }

        return null;
    }

    public static string NameOf(AlarmKind kind) => kind switch
    {
        AlarmKind.NoSpace => "NOSPACE",
        AlarmKind.Corrupt => "CORRUPT",
        _ => "UNKNOWN",
    };

    public bool HasLeader => replica.GetStatus().Leader != 0;

    /// <summary>Whether the member's own state can be read, however old, and its disk does not hang.</summary>
    public ValueTask<string?> CheckSerializableReadAsync() =>
        ValueTask.FromResult(replica.Started.IsCompletedSuccessfully ? FindHungDisk() : "the member has not applied its log yet");

    /// <summary>Whether the cluster confirms a read.</summary>
    public async ValueTask<string?> CheckLinearizableReadAsync() => FindStalledDisk() ?? (await replica.ReadAsync()).End switch
    {
        ReadEnd.Confirmed => null,
        ReadEnd.TooManyRequests => "etcdserver: too many requests",
        ReadEnd.TimedOut => FindStalledDisk() ?? "etcdserver: request timed out",
        _ => "etcdserver: server stopped",
    };

    public ValueTask<string?> CheckDataCorruptionAsync() =>
        ValueTask.FromResult(replica.GetStatus().Alarms.Any(alarm => alarm.Kind == AlarmKind.Corrupt) ? "alarm activated: CORRUPT" : null);

    public ValueTask<string?> CheckNonLearnerAsync() => ValueTask.FromResult(VoterKeeper.IsLearner(replica) ? "not a voter" : null);

    private string? FindHungDisk() => replica.DiskStall is { IsHung: true } ? DiskStalled : null;

    private string? FindStalledDisk() =>
        replica.IsBypassedForStall ? DiskStalled : replica.IsBypassed ? DiskFull : FindHungDisk();
}
