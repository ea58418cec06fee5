using System.Collections.Concurrent;
using Coordination.Tokens;

namespace Coordination.Proxy;

/// <summary>The keys of all issuers. Routes share them, and they outlast changes of the document. Any thread.</summary>
internal sealed class Issuers(TimeProvider time, ILogger<Issuers> logger)
{
    private readonly ConcurrentDictionary<(string Issuer, string? Url), IssuerKeys> _keys = [];

    public IssuerKeys GetKeys(string issuer, string? url) => _keys.GetOrAdd(
        (issuer, url),
        source => new IssuerKeys(source.Issuer, token => KeyDownload.GetAsync(source.Issuer, source.Url, token), time, logger));

    public IEnumerable<(string Issuer, string? Url, string Reason)> FindFailures() =>
        from source in _keys
        let reason = source.Value.FindFailure()
        where reason is not null
        select (source.Key.Issuer, source.Key.Url, reason);
}
