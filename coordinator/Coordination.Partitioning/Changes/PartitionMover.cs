using System.Diagnostics.CodeAnalysis;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Requests;
using Coordination.Replication.Hosting;

namespace Coordination.Partitioning.Changes;

/// <summary>
/// Chooses and runs the steps of creating, changing and dropping partitions, for the keeper of the replica that leads the partition
/// concerned. No progress is stored here: the map and the partitions contain it. Thread-safe.
/// </summary>
internal sealed partial class PartitionMover(
    PartitionHost host, PartitionCreation creation, PartitionRemoval removal, PartitionJoin join, PartitionRepair repair,
    GroupChange groups, TimeProvider time, ILogger<PartitionMover> logger) : IAsyncDisposable
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly HashSet<Task> _running = [];
    private volatile bool _isStopping;

    /// <summary>Returns the steps that a replica has to run now, by the partition that they change.</summary>
    public Dictionary<uint, Func<Task>> FindSteps(uint partition, PartitionMap map, bool isLeader)
    {
        Dictionary<uint, Func<Task>> steps = [];
        if (_isStopping)
        {
            return steps;
        }

        if (map.Find(partition) is { } entry && FindOwnStep(entry) is { } step)
        {
            steps[partition] = step;
        }

        foreach (var inner in isLeader ? map.WaitingForParent[partition] : [])
        {
            steps[inner.Id] = () => inner.Stage == PartitionStage.Creating ? creation.RunAsync(inner.Id) : removal.AdoptAsync(inner.Id);
        }

        return steps;
    }

    /// <summary>Runs a step, and logs its failure.</summary>
    public async Task RunAsync(uint partition, Func<Task> step)
    {
        Task running;
        lock (_gate)
        {
            running = _isStopping ? Task.CompletedTask : TryAsync(partition, step);
            _running.Add(running);
        }

        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        lock (_gate)
        {
            _running.Remove(running);
        }
    }

    /// <summary>
    /// Stops. Waits for steps in progress, unless they wait for other members. Those end later and change nothing, because the replicas
    /// here have stopped by then.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        Task[] running;
        lock (_gate)
        {
            running = _isStopping ? [] : [.. _running];
            _isStopping = true;
        }

        await Task.WhenAll(running).WaitAsync(StopTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private Func<Task>? FindOwnStep(PartitionEntry entry) => entry.Stage switch
    {
        // A repair opens, reads and deletes files in most of its steps.
        PartitionStage.Creating when entry.Repair is { } lost =>
            lost.Member == host.MemberId ? () => Task.Run(() => repair.RunAsync(entry.Id)) : null,
        PartitionStage.Serving or PartitionStage.Dropping
            when host.Find(entry.Id) is { IsLeader: true } giver && !giver.View.Ownership.Copies.IsEmpty =>
                () => creation.FinishAsync(giver),
        PartitionStage.Joining when join.IsToRun(entry.Id) => () => join.RunAsync(entry.Id),
        _ when removal.IsToRetire(entry) => () => removal.RetireAsync(entry.Id),
        PartitionStage.Serving when entry.IsChanging && host.Find(entry.Id) is { IsLeader: true } => () => groups.RunAsync(entry.Id),
        _ => null,
    };

    [SuppressMessage(
        "Design", "CA1031:Do not catch general exception types",
        Justification = "The root of a move: it is logged, and begun again from where the partitions are.")]
    private async Task TryAsync(uint partition, Func<Task> step)
    {
        try
        {
            // The caller holds the lock.
            await Task.Yield();
            await step();
        }
        catch (Exception) when (_isStopping || host.Failed.IsCompleted)
        {
            // Another member continues, or this one after its next start.
        }
        catch (RefusedException refusal)
        {
            LogPostponed(partition, refusal.Message);
        }
        catch (Exception failure)
        {
            LogFailed(failure, partition);
        }
    }

    [LoggerMessage(3034, LogLevel.Debug, "partition {Partition}: a step of its move is to be tried again ({Reason})")]
    private partial void LogPostponed(uint partition, string reason);

    [LoggerMessage(3035, LogLevel.Error, "partition {Partition}: a step of its move failed, and is tried again")]
    private partial void LogFailed(Exception failure, uint partition);
}
