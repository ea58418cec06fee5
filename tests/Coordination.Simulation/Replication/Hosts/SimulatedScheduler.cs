using Coordination.Replication;
using Coordination.Simulation.Events;
using Coordination.Simulation.Nodes;
using Coordination.Simulation.Worlds;

namespace Coordination.Simulation.Replication.Hosts;

/// <summary>
/// Runs the replicas of one start of a machine on the world's only thread. Each piece of work is an event, and continuations run in the
/// event that completes their task.
/// </summary>
internal sealed class SimulatedScheduler(WorldServices world, Machine machine) : IReplicaScheduler
{
    private readonly int _incarnation = machine.Incarnation;

    public TaskCreationOptions Continuations => TaskCreationOptions.None;

    public Task<T> ShareAsync<T>(Task<T> shared) =>
        shared.ContinueWith(static ended => ended, default, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default).Unwrap();

    public void Cancel(CancellationTokenSource source) => source.Cancel();

    /// <inheritdoc/>
    public void Schedule(IThreadPoolWorkItem item, bool canRunHere = false)
    {
        world.CheckThread();
        After(1 + world.HostRandom.Next(world.Options.PassDelay), item);
    }

    /// <inheritdoc/>
    public Task<T> RunAsync<T>(Func<T> work)
    {
        world.CheckThread();
        var job = new Job<T>(work);
        long delay = 1 + world.HostRandom.Next(world.Options.SyncDelay);
        After(machine.HasSlowDisk ? delay * NodeLog.SlowFactor : delay, job);
        return job.Task;
    }

    /// <summary>Runs an action after a delay, unless the machine stops before.</summary>
    public void After(long delay, Action action) => After(delay, new Step(action));

    private void After(long delay, IThreadPoolWorkItem item) =>
        world.Schedule(delay, EventKind.Run, machine.Index, -1, _incarnation, item);

    private sealed class Step(Action action) : IThreadPoolWorkItem
    {
        public void Execute() => action();
    }

    private sealed class Job<T>(Func<T> work) : TaskCompletionSource<T>, IThreadPoolWorkItem
    {
        public void Execute()
        {
            T result;
            try
            {
                result = work();
            }
            catch (Exception failure)
            {
                // Like the thread pool, report the failure to the awaiting code.
                SetException(failure);
                return;
            }

            SetResult(result);
        }
    }
}
