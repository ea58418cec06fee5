using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>
/// Logs a warning when an asynchronous flow waits for a lock that it holds. A flow is the method that acquired the lock, and everything
/// that this method calls or starts afterwards. Thread-safe.
/// </summary>
/// <param name="store">The namespace of the lock.</param>
/// <param name="name">The name of the lock.</param>
/// <param name="permits">The number of holders that make a further one wait.</param>
internal sealed partial class SelfWaitCheck(CoordinationNamespace store, Key name, int permits = 1)
{
    /// <summary>A flow remembers only its last acquisitions, so that thousands of locks do not slow it down.</summary>
    private const int AcquisitionsMax = 16;

    private static readonly AsyncLocal<Acquisition[]> Flow = new();

    private CoordinationNamespace Store => store;

    private Key Name => name;

    /// <summary>Returns the full keys that the current flow holds, with their fencing tokens; null if there are none.</summary>
    public static IReadOnlyDictionary<string, string>? FindHolds()
    {
        Dictionary<string, string>? holds = null;
        foreach (var acquisition in Flow.Value ?? [])
        {
            if (acquisition.Held is { } handle)
            {
                (holds ??= [])[acquisition.Check.Store.Prefix.Append(handle.Key).ToString()] = handle.FencingToken.ToString();
            }
        }

        return holds;
    }

    /// <summary>
    /// Checks an acquisition, adds it to the flow and returns it. The caller must not be an async method, whose changes of the flow end
    /// when it returns.
    /// </summary>
    /// <param name="acquired">The result of the acquisition.</param>
    /// <param name="canWait">False if it returns immediately when the lock is held.</param>
    /// <param name="isReader">Whether it shares the lock with other readers.</param>
    public Task<T> TrackAsync<T>(Task<T> acquired, bool canWait = true, bool isReader = false)
        where T : class?
    {
        var open = Flow.Value is { } flow && !Array.TrueForAll(flow, static earlier => earlier.TryEnd())
            ? Array.FindAll(flow, static earlier => !earlier.TryEnd())
            : [];
        if (canWait && open.Length >= permits && CountHolds(open, isReader) >= permits)
        {
            LogSelfWait(store.LoggerFactory.CreateLogger<DistributedMutex>(), store.Prefix.Append(name));
        }

        if (open.Length == AcquisitionsMax)
        {
            open[0].Forget();
        }

        Flow.Value = [.. open.AsSpan(open.Length < AcquisitionsMax ? 0 : 1), new Acquisition(this, acquired, isReader)];
        return acquired;
    }

    [LoggerMessage(
        7651, LogLevel.Warning,
        "this flow waits for the lock {Lock}, which it already holds, and so can wait forever; release the lock first, or use a "
        + "ReentrantMutex")]
    private static partial void LogSelfWait(ILogger logger, Key @lock);

    private int CountHolds(Acquisition[] open, bool isReader) =>
        open.Count(earlier => earlier.IsHeld && !(isReader && earlier.IsReader) && IsSameLock(earlier.Check));

    private bool IsSameLock(SelfWaitCheck other) =>
        other.Store.ClientIdentity == store.ClientIdentity && other.Store.Prefix.Append(other.Name) == store.Prefix.Append(name);

    private sealed class Acquisition(SelfWaitCheck check, Task result, bool isReader)
    {
        private Task _result = result;

        public SelfWaitCheck Check => check;

        public bool IsReader => isReader;

        public LockHandle? Held =>
            _result is Task<LockHandle?> { IsCompletedSuccessfully: true, Result: { BlocksWaiters: true } handle } ? handle : null;

        public bool IsHeld => Held is not null;

        /// <summary>
        /// Drops a result that holds no lock, and returns whether it has. A handle refers to the flow before its acquisition, so a loop
        /// would keep all its handles in memory.
        /// </summary>
        public bool TryEnd()
        {
            var hasEnded = _result.IsCompleted && !IsHeld;
            if (hasEnded)
            {
                Forget();
            }

            return hasEnded;
        }

        public void Forget() => _result = Task.CompletedTask;
    }
}
