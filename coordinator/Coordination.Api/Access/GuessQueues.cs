using Coordination.Partitioning.Requests;

namespace Coordination.Api.Access;

/// <summary>
/// Limits the rate of failed password checks for each key. Checks take turns, and a failure is counted before the next turn begins. So a
/// client learns nothing from sending guesses in parallel, or from leaving early. Thread-safe.
/// </summary>
/// <param name="interval">The time after which one failure is forgotten.</param>
/// <param name="concurrency">The number of checks for one key that can run together.</param>
/// <param name="time">The clock.</param>
internal sealed class GuessQueues(TimeSpan interval, int concurrency, TimeProvider time)
{
    /// <summary>The number of checks that can wait for a key that is over its limit.</summary>
    private const int WaitingMax = 64;

    private const int RemovalMin = 1024;

    /// <summary>Failures cause no delay while they will all be forgotten within this time.</summary>
    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(3);

    /// <summary>The longest delay. Released clients wait 3 seconds for a sign-in.</summary>
    private static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Dictionary<Guid, KeyState> _queues = [];
    private int _removalCount = RemovalMin;

    private TimeSpan Now => time.GetElapsedTime(0);

    /// <summary>Runs a check in its turn. It counts as a failure unless it returns true.</summary>
    /// <param name="key">The key.</param>
    /// <param name="arrived">The timestamp at which the sign-in arrived.</param>
    /// <param name="isRepeated">Returns whether the same check has failed before. It then fails again, and is not counted.</param>
    /// <param name="check">The check.</param>
    /// <exception cref="Grpc.Core.RpcException">The check would be delayed for too long, and has not run.</exception>
    public async Task<bool> CheckAsync(Guid key, long arrived, Func<bool> isRepeated, Func<Task<bool>> check)
    {
        var queue = Enter(key);
        var hasFailed = false;
        await queue.Turns.WaitAsync().ConfigureAwait(false);
        try
        {
            if (isRepeated())
            {
                return false;
            }

            if (GetDelay(queue) is { Ticks: > 0 } delay)
            {
                await (time.GetElapsedTime(arrived) + delay <= DelayMax
                    ? Task.Delay(delay, time)
                    : throw EtcdErrors.Refuse(EtcdErrors.TooManySignIns)).ConfigureAwait(false);
            }

            // An exception counts, too: it shows that the password is not one that is known to be right.
            hasFailed = true;
            hasFailed = !await check().ConfigureAwait(false);
            return !hasFailed;
        }
        finally
        {
            Leave(queue, hasFailed);
            queue.Turns.Release();
        }
    }

    private KeyState Enter(Guid key)
    {
        lock (_lock)
        {
            if (_queues.Count >= _removalCount)
            {
                foreach (var (idle, _) in _queues.Where(pair => pair.Value.Checks == 0 && pair.Value.ForgottenAt <= Now))
                {
                    _queues.Remove(idle);
                }

                _removalCount = RemovalMin + (2 * _queues.Count);
            }

            if (!_queues.TryGetValue(key, out var queue))
            {
                _queues[key] = queue = new KeyState(new SemaphoreSlim(concurrency));
            }

            if (queue.Checks >= WaitingMax && GetDelay(queue) > TimeSpan.Zero)
            {
                throw EtcdErrors.Refuse(EtcdErrors.TooManySignIns);
            }

            queue.Checks++;
            return queue;
        }
    }

    private TimeSpan GetDelay(KeyState queue)
    {
        lock (_lock)
        {
            return queue.ForgottenAt - Burst - Now;
        }
    }

    private void Leave(KeyState queue, bool hasFailed)
    {
        lock (_lock)
        {
            queue.Checks--;
            if (hasFailed)
            {
                queue.ForgottenAt = (queue.ForgottenAt > Now ? queue.ForgottenAt : Now) + interval;
            }
        }
    }

    private sealed class KeyState(SemaphoreSlim turns)
    {
        public SemaphoreSlim Turns => turns;

        /// <summary>Gets or sets the number of checks that wait or run.</summary>
        public int Checks { get; set; }

        /// <summary>Gets or sets the time at which all failures are forgotten.</summary>
        public TimeSpan ForgottenAt { get; set; }
    }
}
