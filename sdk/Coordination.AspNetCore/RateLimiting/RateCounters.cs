using Coordination.Caching;

namespace Coordination.AspNetCore;

/// <summary>Counts the permits of one policy, with a key for each partition. Thread-safe.</summary>
internal sealed class RateCounters
{
    private readonly string _prefix;
    private readonly ExpiringKeys _keys;
    private readonly StoreBreaker _breaker;

    public RateCounters(CoordinationNamespace store, string name, CoordinationRateLimiterOptions options, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(options);
        Options = options.IsValid ? options : throw new ArgumentException(CoordinationRateLimiterOptions.Rule, nameof(options));
        Time = time;
        _prefix = $"{options.Prefix}{EscapedName.Escape(name)}/";
        _keys = new ExpiringKeys(store, options.Window, new SizeLimit(store, options.Prefix, options.StoreBytesMax, time, Log.Of(store)));
        _breaker = new StoreBreaker(store, _prefix, options.Timeout, $"The rate limiter '{name}'");
    }

    public CoordinationRateLimiterOptions Options { get; }

    public TimeProvider Time { get; }

    /// <summary>Gets the time in milliseconds since 1970.</summary>
    public long Now => Time.GetUtcNow().ToUnixTimeMilliseconds();

    public Key KeyOf(string partition) => _prefix + EscapedName.Escape(partition);

    /// <summary>Decides several requests with one write, or without the store if it is away.</summary>
    /// <param name="key">The key of the partition.</param>
    /// <param name="known">The last known state of the key.</param>
    /// <param name="permits">The number of permits of each request.</param>
    public async Task<Decision> CountAsync(Key key, RateWindow known, int[] permits) =>
        await _breaker.TryCallAsync(token => CountInStoreAsync(key, known, permits, token), CancellationToken.None).ConfigureAwait(false)
        ?? (Options.RejectsWithoutStore ? new Decision(known, new bool[permits.Length]) : Decide(known, permits));

    /// <summary>Repeats the decision while other instances change the key first. The breaker's timeout limits this.</summary>
    private async Task<Decision> CountInStoreAsync(Key key, RateWindow known, int[] permits, CancellationToken cancellationToken)
    {
        while (true)
        {
            var decision = Decide(known, permits);
            if (!decision.IsGranted.Contains(true))
            {
                return decision;
            }

            var (isWritten, value, revision) = await _keys.TryPutAsync(key, decision.Window.Write(), known.Revision, cancellationToken)
                .ConfigureAwait(false);
            known = RateWindow.Read(value, revision);
            if (isWritten)
            {
                return decision with { Window = known };
            }
        }
    }

    private Decision Decide(RateWindow known, int[] permits)
    {
        var window = known.At(Now, Options.Window);
        var isGranted = new bool[permits.Length];
        for (var i = 0; i < permits.Length; i++)
        {
            isGranted[i] = permits[i] <= Options.PermitLimit - window.Used;
            window = isGranted[i] ? window with { Used = window.Used + permits[i] } : window;
        }

        return new Decision(window, isGranted);
    }

    /// <summary>The window after some requests, and the result of each.</summary>
    public sealed record Decision(RateWindow Window, bool[] IsGranted);
}
