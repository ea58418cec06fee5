using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coordination.Recipes;

/// <summary>
/// Measures the delays of a queue without comparing the clocks of machines, which can differ and be set. Each queue has its own time: the
/// key <c>clock</c> has the queue's time at which a lease was granted, and the remaining time of that lease shows how long ago that was.
/// Each process reads it once, and then counts with its monotonic clock.
/// <para>
/// The queue's time starts as the wall clock of the machine that first delays a message. So releases that compare wall clocks can use the
/// same queue. Thread-safe.
/// </para>
/// </summary>
internal sealed class QueueClock(CoordinationNamespace store, Key key, TimeProvider time)
{
    /// <summary>
    /// The shortest life of a lease. A lease outlives the delays that it was granted for, so its end means that they are over.
    /// </summary>
    private static readonly TimeSpan LifeMin = TimeSpan.FromHours(1);

    private static readonly TimeSpan LifeMax = TimeSpan.FromDays(100 * 365);

    /// <summary>
    /// A clock is started again after this share of its lease. After a change of leader etcd gives leases their whole time again; processes
    /// that start later then measure too little, by this share at most.
    /// </summary>
    private const int StartsPerLife = 30;

    /// <summary>Stores count the time of leases in whole seconds. Wall clocks are taken as correct within that.</summary>
    private static readonly TimeSpan Precision = TimeSpan.FromSeconds(1);

    /// <summary>How many clocks are remembered.</summary>
    private const int ReadingsMax = 1_000;

    /// <summary>The clocks that this process has read, shared by all objects of a queue.</summary>
    private static readonly ConcurrentDictionary<(LeaseId Lease, TimeProvider Time), Reading> Readings = new();

    /// <summary>Returns when a message is due that is delayed from now on.</summary>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<DateTimeOffset> GetDueAsync(TimeSpan delay, CancellationToken cancellationToken)
    {
        var clock = (await store.KeyValues.GetAsync(key, cancellationToken: cancellationToken).ConfigureAwait(false)).KeyValue;
        var now = await GetNowAsync(clock, cancellationToken).ConfigureAwait(false);
        await RestartIfOldAsync(clock, now, delay, cancellationToken).ConfigureAwait(false);
        return delay < DateTimeOffset.MaxValue - now ? now + delay : DateTimeOffset.MaxValue;
    }

    /// <summary>Returns the queue's time.</summary>
    /// <param name="clock">The clock's key as it was just read.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async ValueTask<DateTimeOffset> GetNowAsync(KeyValue? clock, CancellationToken cancellationToken)
    {
        if (Parse(clock) is not { } start)
        {
            return time.GetUtcNow();
        }

        var known = Readings.GetValueOrDefault((start.LeaseId, time));
        if (known?.IsSteady(time) is true)
        {
            return known.Now(time);
        }

        // This lease continues the time of the previous one.
        known ??= Readings.GetValueOrDefault((new LeaseId(start.Previous), time));

        // The process is new, its wall clock was set, or the machine was suspended, which stops the monotonic clock of Linux.
        var measured = await MeasureAsync(start, cancellationToken).ConfigureAwait(false);
        return Remember(start.LeaseId, known?.Now(time) is { } counted && counted > measured ? counted : measured);
    }

    /// <summary>Starts the clock again if its lease is old, or ends before a message is due.</summary>
    /// <returns>The time until the next call is necessary.</returns>
    public async Task<TimeSpan> RestartIfOldAsync(KeyValue? clock, DateTimeOffset now, TimeSpan delay, CancellationToken cancellationToken)
    {
        var start = Parse(clock);
        if (start is not null && delay < start.End - now && now < start.Begin + (start.Life / StartsPerLife))
        {
            return start.Begin + (start.Life / StartsPerLife) - now;
        }

        var life = delay < LifeMin / 2 ? LifeMin : delay < LifeMax / 2 ? delay * 2 : LifeMax;
        try
        {
            await StartAsync(clock, start, now, life, cancellationToken).ConfigureAwait(false);
        }
        catch (CoordinationException)
        {
            // The present clock stays in use. The next process that uses it tries again.
        }

        return life / StartsPerLife;
    }

    private async Task StartAsync(
        KeyValue? clock, QueueClockStart? before, DateTimeOffset now, TimeSpan life, CancellationToken cancellationToken)
    {
        var sentAt = time.GetTimestamp();
        var lease = await store.Leases.GrantAsync(life, cancellationToken: cancellationToken).ConfigureAwait(false);
        now += time.GetElapsedTime(sentAt);
        now = (time.GetUtcNow() - now).Duration() < Precision ? time.GetUtcNow() : now;
        Value text = JsonSerializer.SerializeToUtf8Bytes(
            new QueueClockStart(
                now.ToUnixTimeMilliseconds(), lease.Id.Value, (long)lease.TimeToLive.TotalSeconds, before?.Lease ?? 0),
            RecipesJson.Default.QueueClockStart);
        Remember(lease.Id, now);

        // If another process was faster, its clock is used, and this lease expires.
        var write = store.KeyValues.When(Condition.ModRevision(key, Comparison.Equal, clock?.ModRevision ?? 0))
            .Then(Operation.Put(key, text)).CommitAsync(cancellationToken);
        await store.Leases.RevokeIfRefusedAsync(write, [lease.Id], cancellationToken).ConfigureAwait(false);
    }

    private static QueueClockStart? Parse(KeyValue? clock)
    {
        try
        {
            return clock is not null && RecipesJson.Reader.Read<QueueClockStart>(clock.Value.Bytes) is { IsPossible: true } start
                ? start
                : null;
        }
        catch (JsonException)
        {
            // The key was overwritten by hand. The next delayed message starts a new clock.
            return null;
        }
    }

    private async Task<DateTimeOffset> MeasureAsync(QueueClockStart start, CancellationToken cancellationToken)
    {
        var lease = await store.Leases.FindAsync(start.LeaseId, cancellationToken).ConfigureAwait(false);
        var wall = time.GetUtcNow();
        if (lease is null)
        {
            return wall > start.End ? wall : start.End;
        }

        var latest = start.End - lease.Remaining;
        return (wall - latest).Duration() <= Precision ? wall : latest - Precision;
    }

    private DateTimeOffset Remember(LeaseId lease, DateTimeOffset now)
    {
        if (Readings.Count >= ReadingsMax)
        {
            Readings.Clear();
        }

        Readings[(lease, time)] = new Reading(now, time.GetTimestamp(), time.GetUtcNow());
        return now;
    }

    /// <summary>The queue's time at a moment of this process.</summary>
    private sealed record Reading(DateTimeOffset Time, long Timestamp, DateTimeOffset WallClock)
    {
        public DateTimeOffset Now(TimeProvider time) => Time + Elapsed(time);

        /// <summary>Returns whether the wall clock and the monotonic clock have advanced equally.</summary>
        public bool IsSteady(TimeProvider time) => (time.GetUtcNow() - WallClock - Elapsed(time)).Duration() < Precision;

        /// <summary>The fake clocks of tests can set monotonic time back, too.</summary>
        private TimeSpan Elapsed(TimeProvider time) =>
            time.GetElapsedTime(Timestamp) is var elapsed && elapsed > TimeSpan.Zero ? elapsed : TimeSpan.Zero;
    }
}

/// <summary>The start of a queue's clock.</summary>
/// <param name="Time">The queue's time, in milliseconds since 1970.</param>
/// <param name="Lease">The lease that was granted at that time.</param>
/// <param name="Seconds">The lease's time to live.</param>
/// <param name="Previous">The lease of the previous clock; 0 for none.</param>
internal sealed record QueueClockStart(long Time, long Lease, long Seconds, long Previous)
{
    [JsonIgnore]
    public bool IsPossible => Time is >= 0 and < 100_000_000_000_000 && Seconds is > 0 and < 10_000_000_000;

    [JsonIgnore]
    public LeaseId LeaseId => new(Lease);

    [JsonIgnore]
    public DateTimeOffset Begin => DateTimeOffset.FromUnixTimeMilliseconds(Time);

    [JsonIgnore]
    public TimeSpan Life => TimeSpan.FromSeconds(Seconds);

    [JsonIgnore]
    public DateTimeOffset End => Begin + Life;
}
