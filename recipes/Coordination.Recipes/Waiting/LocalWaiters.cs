namespace Coordination.Recipes;

/// <summary>
/// The waiters of one client for one semaphore, in the order of the store. A waiter cannot get a permit while an earlier one cannot, so
/// only the first of them read and watch the store. As many do that as there are permits, so that they can proceed together. Thread-safe.
/// </summary>
internal sealed class LocalWaiters
{
    private static readonly Lock Gate = new();

    /// <summary>The queues that have waiters, by their clients and rules.</summary>
    private static readonly Dictionary<(object Client, object Rules), LocalWaiters> All = [];

    private readonly List<Position> _positions = [];

    /// <summary>Adds a waiter until the result is disposed.</summary>
    /// <param name="client">The identity of the client.</param>
    /// <param name="rules">A value that is equal for waiters that wait for the same keys.</param>
    /// <param name="permits">The number of permits.</param>
    /// <param name="revision">The create revision of the waiter's key. Responses can arrive in another order.</param>
    public static Position Enter(object client, object rules, int permits, long revision)
    {
        var position = new Position((client, rules), permits, revision);
        lock (Gate)
        {
            if (!All.TryGetValue(position.Queue, out var waiters))
            {
                All[position.Queue] = waiters = new LocalWaiters();
            }

            var index = waiters._positions.FindLastIndex(other => other.Revision <= revision) + 1;
            waiters._positions.Insert(index, position);
            if (index < permits)
            {
                position.Start();
            }
        }

        return position;
    }

    private static void Leave(Position position, int permits)
    {
        lock (Gate)
        {
            var positions = All[position.Queue]._positions;
            positions.Remove(position);
            if (positions.Count == 0)
            {
                All.Remove(position.Queue);
            }
            else if (positions.Count >= permits)
            {
                positions[permits - 1].Start();
            }
        }
    }

    /// <summary>One waiter. Dispose it once.</summary>
    internal sealed class Position((object Client, object Rules) queue, int permits, long revision) : IDisposable
    {
        private readonly TaskCompletionSource _turn = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public (object Client, object Rules) Queue => queue;

        public long Revision => revision;

        /// <summary>Gets a task that completes when the waiter must watch the store.</summary>
        public Task Turn => _turn.Task;

        public void Start() => _turn.TrySetResult();

        public void Dispose() => Leave(this, permits);
    }
}
