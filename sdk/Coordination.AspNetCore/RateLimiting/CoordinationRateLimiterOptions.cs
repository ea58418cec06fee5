using Coordination.Caching;

namespace Coordination.AspNetCore;

/// <summary>The options of a <see cref="CoordinationRateLimiter"/>. All instances should have the same limit and window.</summary>
public sealed class CoordinationRateLimiterOptions
{
    internal const string Rule =
        $"PermitLimit must be above zero, Window between a millisecond and 366 days, and Timeout {TimeLimits.Rule}. {StoredSize.Rule}.";

    /// <summary>Gets or sets the number of permits in each window, for all instances together.</summary>
    public int PermitLimit { get; set; }

    /// <summary>Gets or sets the length of a window. It begins with the first permit after the previous window.</summary>
    public TimeSpan Window { get; set; }

    /// <summary>Gets or sets the beginning of all keys.</summary>
    /// <value>The default is <c>rate-limits/</c>.</value>
    public string Prefix { get; set; } = "rate-limits/";

    /// <summary>Gets or sets the time for counting in the store. After it, the limiter decides without the store.</summary>
    /// <value>The default is 1 second.</value>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets or sets a value that indicates whether all requests are rejected while the store cannot count them.</summary>
    /// <value>The default is false: each instance then applies the limit to its own requests.</value>
    public bool RejectsWithoutStore { get; set; }

    /// <summary>
    /// Gets or sets the size that the keys with the prefix and their history may take in the store, for all instances together.
    /// Beyond it, the limiter decides without the store.
    /// </summary>
    /// <value>The default is 128 MiB. With this value, the size is at most a sixteenth of the store's quota.</value>
    public long StoreBytesMax { get; set; } = StoredSize.LimitDefault;

    internal bool IsValid => PermitLimit > 0 && Window >= TimeSpan.FromMilliseconds(1) && Window <= TimeSpan.FromDays(366)
        && TimeLimits.IsValid(Timeout) && StoreBytesMax >= StoredSize.LimitMin;
}
