using System.Diagnostics.CodeAnalysis;
using Coordination.Applications;
using Coordination.Partitioning.Requests;
using Coordination.StateMachine.Applications;

namespace Coordination.Api.Applications;

/// <summary>What one application has open on this member, and what it was refused. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer, and streams can outlive it.")]
internal sealed partial class ApplicationAccount(string name, ILogger logger)
{
    private const int WarningIntervalMilliseconds = 60_000;

    private readonly long[] _refusals = new long[Enum.GetValues<BudgetKind>().Length];
    private readonly long[] _open = new long[Enum.GetValues<Pool>().Length];
    private CancellationTokenSource _ended = new();
    private long _requests;
    private long _watchBytes;
    private long _warnAt;

    /// <summary>The things that are counted while they are open.</summary>
    public enum Pool
    {
        Streams,

        /// <summary>Keep-alive streams have the same limit as other streams, but their own count, so that leaks end no lock.</summary>
        RenewalStreams,
        Watches,
    }

    public string Name => name;

    /// <summary>Gets the pace of its large writes. It uses the system's clock, because tests can stop the injected one.</summary>
    public BulkWrites Bulk { get; } = new(TimeProvider.System);

    public LeakThrottle NewLeases { get; } = new(budgetMin: 10_000, perSecond: 500, TimeProvider.System);

    public LeakThrottle NewStreams { get; } = new(budgetMin: 1000, perSecond: 500, TimeProvider.System);

    public LeakThrottle NewWatches { get; } = new(budgetMin: 10_000, perSecond: 2000, TimeProvider.System);

    public CredentialClients Clients { get; } = new(TimeProvider.System);

    public long Requests => Volatile.Read(ref _requests);

    /// <summary>Gets a token that ends the streams which are open now.</summary>
    public CancellationToken Ended => Volatile.Read(ref _ended).Token;

    /// <summary>Gets the memory of its watches and waiting calls.</summary>
    public long WatchBytes => Volatile.Read(ref _watchBytes);

    public void AddWatchBytes(long bytes) => Interlocked.Add(ref _watchBytes, bytes);

    public long CountOpen(Pool pool) => Volatile.Read(ref _open[(int)pool]);

    public long CountRefusals(BudgetKind kind) => Volatile.Read(ref _refusals[(int)kind]);

    public void OnRequest() => Interlocked.Increment(ref _requests);

    /// <summary>Counts something until <see cref="Close"/> is called. Returns the refusal if the budget is used up.</summary>
    /// <param name="pool">The counter to increment.</param>
    /// <param name="application">The current budgets; null if the application was removed.</param>
    public Refusal? Open(Pool pool, StoredApplication? application)
    {
        var kind = pool == Pool.Watches ? BudgetKind.Watches : BudgetKind.Streams;
        var limit = application?.FindLimit(kind) ?? long.MaxValue;
        if (Interlocked.Increment(ref _open[(int)pool]) <= limit)
        {
            return null;
        }

        Close(pool);
        return Refuse(new Budget(kind, limit), "close some");
    }

    public void Close(Pool pool) => Interlocked.Decrement(ref _open[(int)pool]);

    /// <summary>Ends the streams that are open now.</summary>
    public Task EndStreamsAsync() => Interlocked.Exchange(ref _ended, new CancellationTokenSource()).CancelAsync();

    /// <summary>Counts a refusal, logs it at most once a minute, and returns it.</summary>
    /// <param name="budget">The budget that is used up.</param>
    /// <param name="remedy">What the application itself can do.</param>
    public Refusal Refuse(Budget budget, string remedy)
    {
        Interlocked.Increment(ref _refusals[(int)budget.Kind]);
        var (now, due) = (Environment.TickCount64, Volatile.Read(ref _warnAt));
        if (now >= due && Interlocked.CompareExchange(ref _warnAt, now + WarningIntervalMilliseconds, due) == due)
        {
            LogRefused(logger, name, budget);
        }

        var least = Budget.IsSize(budget.Kind) ? 1 << 20 : 1;
        var raised = budget with { Limit = Math.Clamp(budget.Limit, least, long.MaxValue / 2) * 2 };
        return new Refusal(
            RefusalKind.ResourceExhausted,
            $"{EtcdErrors.UserLimitBegin}{budget} in the budget of the application '{name}' is reached; {remedy}, or raise it with "
            + $"'coordctl app budget {name} {raised}'");
    }

    [LoggerMessage(3040, LogLevel.Warning,
        "refusing requests of the application {Application}, which has used up its budget {Budget}; see 'coordctl app list'")]
    private static partial void LogRefused(ILogger logger, string application, Budget budget);
}
