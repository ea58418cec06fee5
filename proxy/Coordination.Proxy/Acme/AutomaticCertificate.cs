namespace Coordination.Proxy;

/// <summary>The state of an allowed host, in <c>/admin</c> and in the state that the proxy publishes.</summary>
/// <param name="Host">The host.</param>
/// <param name="From">When the certificate in use was received; null if the proxy has none.</param>
/// <param name="Until">When it expires.</param>
/// <param name="RenewAt">When it is renewed.</param>
/// <param name="KeyId">The id of the secret key with which the stored private key is encrypted.</param>
internal sealed record AutomaticCertificate(
    string Host, DateTimeOffset? From, DateTimeOffset? Until, DateTimeOffset? RenewAt, string? KeyId)
{
    /// <summary>Gets the number of failed attempts in a row; 1 if this proxy cannot use the stored keys.</summary>
    public int Failures { get; init; }

    /// <summary>Gets one word for the failure; null for none.</summary>
    public string? Reason { get; init; }

    /// <summary>Gets the message of the failure.</summary>
    public string? Error { get; init; }

    /// <summary>Gets the time of the next attempt after a failure.</summary>
    public DateTimeOffset? RetryAt { get; init; }

    /// <summary>Returns the remaining share of the lifetime; 0 without a valid certificate.</summary>
    public double GetShareLeft(DateTimeOffset now) =>
        (From, Until) is ({ } from, { } until) && from < until ? Math.Clamp((until - now) / (until - from), 0, 1) : 0;
}
