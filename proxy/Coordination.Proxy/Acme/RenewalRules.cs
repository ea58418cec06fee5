using System.Security.Cryptography;
using System.Text;

namespace Coordination.Proxy;

/// <summary>Decides when certificates are ordered. The results depend only on stored times, so restarts do not change them.</summary>
internal static class RenewalRules
{
    /// <summary>Doubled after each failure, this allows five failed validations in an hour, the limit of Let's Encrypt.</summary>
    private static readonly TimeSpan RejectedPause = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan RejectedPauseMax = TimeSpan.FromHours(6);
    private static readonly TimeSpan OutagePause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan OutagePauseMax = TimeSpan.FromHours(1);

    /// <summary>The limit for <c>Retry-After</c>. The longest window of Let's Encrypt is a week.</summary>
    private static readonly TimeSpan DemandedPauseMax = TimeSpan.FromDays(8);

    /// <summary>Returns whether an order must be created or continued.</summary>
    public static bool IsOrderDue(StoredCertificate record, CertificateSettings settings, DateTimeOffset now) =>
        !(FindFailure(record, settings)?.RetryAt > now)
        && (record.Order is not null || record.Certificate is not { } current || current.Authority != settings.Authority
            || current.RenewAt <= now);

    /// <summary>Returns whether the renewal information must be read.</summary>
    public static bool IsCheckDue(StoredCertificate record, CertificateSettings settings, DateTimeOffset now) =>
        record.Certificate is { } current && current.Authority == settings.Authority && current.CheckAt <= now && now < current.RenewAt;

    /// <summary>Returns whether the record of a host that is no longer allowed has neither a valid certificate nor a pause.</summary>
    public static bool IsObsolete(StoredCertificate record, DateTimeOffset now) =>
        !(record.Certificate?.Expires > now) && !(record.Failure?.RetryAt + RejectedPauseMax > now);

    /// <summary>Returns the time at which a third of the lifetime remains.</summary>
    public static DateTimeOffset GetRenewalTime(DateTimeOffset issued, DateTimeOffset expires) => expires - ((expires - issued) / 3);

    /// <summary>Applies the authority's renewal information (RFC 9773, section 4.2).</summary>
    /// <param name="current">The certificate.</param>
    /// <param name="window">The suggested window; null if there is none.</param>
    /// <param name="retryAfter">When to read the information again; null for the default.</param>
    /// <param name="now">The current time.</param>
    public static IssuedCertificate Reschedule(IssuedCertificate current, AcmeWindow? window, TimeSpan? retryAfter, DateTimeOffset now)
    {
        var renewAt = current.RenewAt;
        if (window is not null && window.Start < window.End && (renewAt < window.Start || renewAt > window.End))
        {
            // A wrong window must neither cause a loop of orders nor let the certificate expire.
            var earliest = current.Issued + Min(current.Lifetime / 10, TimeSpan.FromHours(1));
            var latest = current.Expires - (current.Lifetime / 5);
            var chosen = window.Start + ((window.End - window.Start) * Random.Shared.NextDouble());
            renewAt = chosen < earliest ? earliest : chosen > latest ? latest : chosen;
        }

        var pause = Max(Min(retryAfter ?? TimeSpan.FromHours(6), TimeSpan.FromDays(1)), TimeSpan.FromMinutes(1));
        return current with { RenewAt = renewAt, CheckAt = now + pause };
    }

    /// <summary>Returns the record after a failed attempt.</summary>
    public static StoredCertificate Fail(StoredCertificate record, CertificateSettings settings, AcmeException failure, DateTimeOffset now)
    {
        var earlier = Math.Max(0, FindFailure(record, settings)?.Count ?? 0);
        var pause = failure.IsTransient
            ? Backoff.GetLimit(OutagePause, OutagePauseMax, earlier)
            : Backoff.GetLimit(RejectedPause, RejectedPauseMax, earlier);
        if (record.Certificate is { } current && current.Authority == settings.Authority && now < current.Expires + current.Lifetime)
        {
            // A certificate that lives for minutes or hours needs several attempts in its last third, too.
            pause = Min(pause, Max(current.Lifetime / 20, TimeSpan.FromSeconds(1)));
        }

        pause = Max(pause, Min(failure.RetryAfter ?? TimeSpan.Zero, DemandedPauseMax));
        return record with
        {
            Order = failure.IsTransient ? record.Order : null,
            Failure = new OrderFailure(earlier + 1, failure.Reason, failure.Message, now + pause, Hash(settings)),
            Challenge = failure.Challenge is { } failed ? settings.Challenges.FirstOrDefault(type => type != failed) : record.Challenge,
        };
    }

    private static OrderFailure? FindFailure(StoredCertificate record, CertificateSettings settings) =>
        record.Failure is { } failure && failure.Settings == Hash(settings) ? failure : null;

    /// <summary>Leaves out the hosts, so that a new host does not end the pauses of the others.</summary>
    private static string Hash(CertificateSettings settings)
    {
        string?[] parts =
        [
            settings.Authority, settings.AcceptsTerms.ToString(), settings.Email, settings.Profile, settings.ExternalAccount?.Id,
            settings.ExternalAccount?.Key, .. settings.Challenges,
        ];
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', parts))).AsSpan(0, 8));
    }

    private static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;

    private static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;
}
