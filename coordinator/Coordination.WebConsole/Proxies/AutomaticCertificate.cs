namespace Coordination.WebConsole.Proxies;

/// <summary>The state of a host's automatic certificate at one proxy; see docs/reference/registry-layout.md.</summary>
public sealed class AutomaticCertificate
{
    public string Host { get; set; } = string.Empty;

    public DateTimeOffset? From { get; set; }

    public DateTimeOffset? Until { get; set; }

    public DateTimeOffset? RenewAt { get; set; }

    public DateTimeOffset? RetryAt { get; set; }

    public string? Error { get; set; }

    /// <summary>Returns the worst state of each host among several proxies, the most urgent host first.</summary>
    internal static IReadOnlyList<AutomaticCertificate> Merge(IEnumerable<AutomaticCertificate?> all, DateTimeOffset now) =>
    [
        .. all.OfType<AutomaticCertificate>().OrderBy(one => one.Rate(now).Kind switch { "bad" => 0, "warning" => 1, "" => 2, _ => 3 })
            .ThenBy(static one => one.Host, StringComparer.Ordinal).DistinctBy(static one => one.Host),
    ];

    /// <summary>Returns the kind and the text of a <see cref="StateChip"/>.</summary>
    internal (string Kind, string Text) Rate(DateTimeOffset now) => this switch
    {
        { Until: null, Error: null } => (string.Empty, "being ordered"),
        { Until: null } => ("bad", "missing"),
        _ when Until <= now => ("bad", "expired"),
        _ when Until - now < (Until - From) * AttentionLimits.LifetimeLeftShare => ("bad", "about to expire"),
        { Error: not null } => ("warning", "not being renewed"),
        _ => ("good", "valid"),
    };
}
