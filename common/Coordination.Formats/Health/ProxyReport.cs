using System.Text.Json;

namespace Coordination.Formats;

/// <summary>
/// The problems that one proxy sees; see docs/reference/registry-layout.md. Empty lists are null, so a healthy proxy reports <c>{}</c>.
/// Earlier releases publish only a summary, which uses the same fields for refusals and certificates.
/// </summary>
internal sealed record ProxyReport
{
    /// <summary>Limits each list, and thus the size of the value.</summary>
    public const int ItemsMax = 20;

    public IReadOnlyList<FailingService>? Failing { get; init; }

    /// <summary>Gets the registered instances that fail for this proxy.</summary>
    public IReadOnlyList<EjectedInstance>? Ejected { get; init; }

    /// <summary>Gets the number of rejected declarations, including those that are not listed.</summary>
    public int? Refused { get; init; }

    public IReadOnlyList<ReportedRefusal>? Refusals { get; init; }

    public IReadOnlyList<FailingIssuer>? Issuers { get; init; }

    /// <summary>Gets the other sites whose registries do not respond.</summary>
    public IReadOnlyList<string>? StaleSites { get; init; }

    /// <summary>Gets the number of instances that the proxy still uses although a registry has lost them.</summary>
    public long? LostInstances { get; init; }

    /// <summary>Gets the certificate file that expires first.</summary>
    public ReportedCertificate? Certificate { get; init; }

    public IReadOnlyList<ReportedHost>? AutomaticCertificates { get; init; }

    /// <summary>Returns the prefix of the reports in a registry.</summary>
    public static string PrefixOf(string registryPrefix) => $"{registryPrefix.TrimEnd('/')}-proxies-problems/";

    /// <summary>Returns null if the value is not a report.</summary>
    public static ProxyReport? Find(byte[] value) => StoredJson.Find(value, StoredJson.Default.ProxyReport);

    public string Write() => JsonSerializer.Serialize(this, StoredJson.Default.ProxyReport);
}

/// <summary>The recent requests for a service, of which some got a status of 500 or above.</summary>
/// <param name="Service">The name of the service.</param>
/// <param name="Requests">The number of requests.</param>
/// <param name="Errors">The number of failed requests.</param>
/// <param name="Cause">The status and the reason of the last failure; null if it is unknown.</param>
internal sealed record FailingService(string Service, long Requests, long Errors, string? Cause);

/// <summary>An instance that a proxy uses only as a last resort. The reason is a clause, such as "it does not respond".</summary>
internal sealed record EjectedInstance(string Service, string Id, string Reason);

/// <summary>A rejected declaration. The service is null unless it has lost a route.</summary>
internal sealed record ReportedRefusal(string Subject, string Source, string Reason, string? Service);

/// <summary>An issuer whose tokens the proxy cannot accept.</summary>
internal sealed record FailingIssuer(string Issuer, string Reason);

/// <summary>A certificate from a file.</summary>
internal sealed record ReportedCertificate(string File, DateTimeOffset Until);

/// <summary>A host with an automatic certificate. The times are null if it has none yet; the error is that of the last order.</summary>
internal sealed record ReportedHost(string Host, DateTimeOffset? From, DateTimeOffset? Until, string? Error);
