using System.Diagnostics.Metrics;

namespace Coordination.Proxy;

/// <summary>Reports the state of automatic certificates, also as metrics. Thread-safe.</summary>
internal sealed class CertificateStatus(
    CertificateStore store, ServedCertificates served, AllowedHosts allowed, AcmeFiles files, TimeProvider time)
{
    /// <summary>Returns the state of all allowed hosts: first those with failures, then by the remaining share of the lifetime.</summary>
    public IReadOnlyList<AutomaticCertificate> Report()
    {
        var (accountError, now) = (FindAccountError(), time.GetUtcNow());
        return
        [
            .. allowed.Current.Select(host => Describe(host, accountError)).OrderBy(static state => state.Failures == 0)
                .ThenBy(state => state.GetShareLeft(now)).ThenBy(static state => state.Host, StringComparer.Ordinal),
        ];
    }

    public void AddMetrics(Meter meter)
    {
        meter.CreateObservableGauge(
            "coordination_proxy_acme_lifetime_left_ratio",
            () => Report().Select(state => new Measurement<double>(state.GetShareLeft(time.GetUtcNow()), Tag("host", state.Host))),
            null,
            "The remaining share of the lifetime of an automatic certificate; 0 if the host has no valid one.");
        meter.CreateObservableGauge(
            "coordination_proxy_acme_failures",
            () => Report().Where(static state => state.Failures > 0)
                .Select(static state => new Measurement<long>(state.Failures, Tag("host", state.Host), Tag("reason", state.Reason))),
            null,
            "Failed attempts in a row to get or use an automatic certificate.");
    }

    private static KeyValuePair<string, object?> Tag(string name, string? value) => new(name, value);

    private string? FindAccountError() =>
        store.Account is { } account ? PemFiles.FindError(() => files.Secrets.Decrypt(account, AcmeFiles.AccountPurpose)) : null;

    private AutomaticCertificate Describe(string host, string? accountError)
    {
        var (used, record) = (served.Find(host)?.Issued, store.Records?.GetValueOrDefault(host));
        var state = new AutomaticCertificate(
            host, used?.Issued, used?.Expires, used?.RenewAt, SecretKeys.FindKeyId(record?.Certificate?.Key));
        var orderError = record?.Order is { } order
            ? PemFiles.FindError(() => files.Secrets.Decrypt(order.Key, AcmeFiles.KeyPurpose(host)))
            : null;
        if ((served.FindError(host) ?? accountError ?? orderError) is { } error)
        {
            var advice = $"Give all proxies the same --secret-key-file. If the key is lost, delete the prefix {store.Prefix}.";
            return state with { Failures = 1, Reason = "secretKey", Error = $"A stored private key cannot be used. {error} {advice}" };
        }

        return record?.Failure is { } failure
            ? state with { Failures = failure.Count, Reason = failure.Reason, Error = failure.Message, RetryAt = failure.RetryAt }
            : state;
    }
}
