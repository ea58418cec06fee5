using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;

namespace Coordination.Api.Admission;

/// <summary>
/// Limits the rate of new calls while the thread pool lags, because heartbeats and renewals wait in the same pool. It measures the delay,
/// so it also covers work that has no cost estimate. Waiting clients take turns (fair queueing). Thread-safe.
/// </summary>
/// <remarks>
/// Each round measures how long a probe waits in the pool's queue. It admits a quota of calls. A late round lowers the quota in
/// proportion to its delay, and a timely round that uses up its quota raises it. No rounds run while the pool has no backlog.
/// </remarks>
/// <param name="quotaMin">The lowest quota. Calls must continue even if something else causes the delay.</param>
/// <param name="hasBacklog">Returns whether work is waiting in the pool.</param>
/// <param name="waitForRound">Waits for the end of a round.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Receives a note about long waits, at most once a minute.</param>
internal sealed partial class OverloadGate(int quotaMin, Func<bool> hasBacklog, Func<Task> waitForRound, TimeProvider time, ILogger logger)
{
    private const int Unlimited = int.MaxValue;

    /// <summary>The limit ends after this many rounds without a delay or a waiting call.</summary>
    private const int CalmRoundsMax = 100;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan RoundMax = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private readonly PriorityQueue<Waiter, long> _waiting = new();
    private readonly LinkedList<TaskCompletionSource> _handshakes = new();

    /// <summary>The turn of each client's last waiting call, by the client's hash.</summary>
    private readonly long[] _turns = new long[1024];

    private long _servedTurn;
    private long? _roundBegan;
    private long? _loggedAt;
    private int _quota = Unlimited;
    private int _admitted;
    private int _calmRounds;

    /// <summary>Creates a gate for the process's pool. It uses the system's clock, because tests can stop the injected one.</summary>
    public static OverloadGate ForThreadPool(ILogger logger) => new(
        quotaMin: 2 * Environment.ProcessorCount, static () => ThreadPool.PendingWorkItemCount > 0,
        static async () =>
        {
            // Timers overtake the queue.
            await Task.Delay(Pause, TimeProvider.System).ConfigureAwait(false);
            await Task.Yield();
        },
        TimeProvider.System, logger);

    /// <summary>Admits a call, or returns false if it must use <see cref="WaitAsync"/>.</summary>
    public bool TryEnter()
    {
        lock (_lock)
        {
            if (_roundBegan is { } began)
            {
                var isAdmitted = _admitted < _quota && time.GetElapsedTime(began) <= RoundMax;
                _admitted += isAdmitted ? 1 : 0;
                return isAdmitted;
            }

            if (hasBacklog())
            {
                // The rounds must not keep the context of this call alive.
                using var suppressed = ExecutionContext.SuppressFlow();
                _ = RunRoundsAsync();
            }

            return true;
        }
    }

    /// <summary>Waits for the turn of a call.</summary>
    /// <param name="client">A hash of the client.</param>
    /// <param name="priority">Each priority of a client has its own queue, and twice the turns of the next lower one.</param>
    /// <param name="aborted">Canceled if the client has ended the call.</param>
    /// <exception cref="RefusedException">The client has ended the call.</exception>
    public async Task WaitAsync(int client, Priority priority, CancellationToken aborted)
    {
        var waiter = new Waiter(new(TaskCreationOptions.RunContinuationsAsynchronously), time.GetTimestamp(), aborted);
        lock (_lock)
        {
            if (_roundBegan is null)
            {
                return;
            }

            var slot = unchecked((uint)(client + (int)priority)) % _turns.Length;
            _waiting.Enqueue(waiter, _turns[slot] = Math.Max(_turns[slot], _servedTurn) + (1 << (Priority.Urgent - priority)));
        }

        await waiter.Turn.Task.WaitAsync(aborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (aborted.IsCancellationRequested)
        {
            throw new RefusedException(Refusals.TooManyRequests);
        }
    }

    /// <summary>
    /// Waits for the turn of a TLS handshake. Handshakes alternate with calls, and the newest goes first. When thousands of clients fail
    /// over, the oldest are about to time out, so serving them in order would complete none.
    /// </summary>
    /// <exception cref="OperationCanceledException">The connection has ended.</exception>
    public async Task WaitForHandshakeAsync(CancellationToken closed)
    {
        LinkedListNode<TaskCompletionSource> turn;
        lock (_lock)
        {
            if (_roundBegan is null)
            {
                return;
            }

            turn = _handshakes.AddLast(new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        try
        {
            await turn.Value.Task.WaitAsync(closed).ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
            {
                turn.List?.Remove(turn);
            }
        }
    }

    private async Task RunRoundsAsync()
    {
        try
        {
            (_roundBegan, _calmRounds) = (time.GetTimestamp(), CalmRoundsMax);
            do
            {
                await waitForRound().ConfigureAwait(false);
            }
            while (BeginRound());
        }
        finally
        {
            // A failure must not leave the gate closed.
            lock (_lock)
            {
                (_roundBegan, _quota) = (null, Unlimited);
                AdmitWaiting();
            }
        }
    }

    /// <summary>Adjusts the quota. Returns whether a limit is needed.</summary>
    private bool BeginRound()
    {
        lock (_lock)
        {
            var took = time.GetElapsedTime(_roundBegan!.Value);
            if (took > RoundMax)
            {
                (_quota, _calmRounds) = (Math.Max(quotaMin, (int)(_admitted * (RoundMax / 2 / took))), 0);
            }
            else if (_admitted >= _quota)
            {
                (_quota, _calmRounds) = (_quota + (_quota / 4) + 1, 0);
            }

            _roundBegan = time.GetTimestamp();
            ReportLongWait();
            AdmitWaiting();
            return ++_calmRounds <= CalmRoundsMax;
        }
    }

    private void AdmitWaiting()
    {
        _admitted = 0;
        while (_admitted < _quota && _waiting.Count + _handshakes.Count > 0)
        {
            if (_handshakes.Last is { } newest && (_admitted % 2 == 0 || _waiting.Count == 0))
            {
                _admitted++;
                _handshakes.Remove(newest);
                newest.Value.SetResult();
            }
            else if (_waiting.TryDequeue(out var waiter, out _servedTurn))
            {
                _admitted += waiter.Aborted.IsCancellationRequested ? 0 : 1;
                waiter.Turn.SetResult();
            }
        }
    }

    private void ReportLongWait()
    {
        if (_waiting.TryPeek(out var next, out _) && time.GetElapsedTime(next.Since).TotalSeconds >= 1
            && (_loggedAt is not { } last || time.GetElapsedTime(last).TotalMinutes >= 1))
        {
            _loggedAt = time.GetTimestamp();
            LogOverloaded(logger, _waiting.Count);
        }
    }

    [LoggerMessage(3070, LogLevel.Information,
        "the CPU is overloaded: delaying {Calls} requests, so that heartbeats and renewals stay on time")]
    private static partial void LogOverloaded(ILogger logger, int calls);

    private readonly record struct Waiter(TaskCompletionSource Turn, long Since, CancellationToken Aborted);
}
