using Coordination.Replication;

namespace Coordination.Server.Trust;

/// <summary>
/// Issues this member's certificate from the CA on its own disk: at every start, and after a third of its lifetime. So a member needs no
/// valid certificate and no quorum to start. The ports reload the files by themselves. Thread-safe.
/// </summary>
internal sealed partial class MemberCertificate : IAsyncDisposable
{
    private static readonly TimeSpan CheckIntervalMax = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly TrustFolder _folder;
    private readonly string[] _hosts;
    private readonly TimeSpan _lifetime;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly BackgroundTask _renewal;
    private volatile Authority _authority;
    private volatile string? _clusterUrl;
    private (long Version, string? ClusterUrl, DateTimeOffset Time) _issued;
    private bool _hasFailed;

    /// <exception cref="NodeStartException">The CA cannot be read.</exception>
    public MemberCertificate(NodeOptions options, TrustOptions trust, ILogger<MemberCertificate> logger)
    {
        (_folder, _lifetime, _time, _logger) = (new(options.DataDirectory), trust.CertificateLifetime, options.TimeProvider, logger);
        var urls = options.AdvertiseClientUrls.Concat(options.InitialAdvertisePeerUrls).Concat(trust.Pod is { } pod ? [pod.Service] : []);
        _hosts = [.. urls.Select(static url => url.IdnHost).Union([.. trust.Hosts, "localhost", "127.0.0.1"])];
        _authority = _folder.ReadAuthority();
        _clusterUrl = _folder.FindClusterUrl();
        TryRenew();
        _renewal = BackgroundTask.Start("renewing the certificate", RenewLaterAsync, _time, logger);
    }

    /// <summary>Gets the CA on this member's disk.</summary>
    public Authority Authority => _authority;

    /// <summary>Gets the cluster's URL on this member's disk; null for none.</summary>
    public string? ClusterUrl => _clusterUrl;

    /// <summary>Stores the cluster's CA and URL, and renews the certificate when due. Returns whether the files are current.</summary>
    /// <remarks>A member with a full disk starts and runs with its previous certificate.</remarks>
    public bool TryRenew((Authority Authority, string? Url)? cluster = null)
    {
        try
        {
            lock (_lock)
            {
                RenewLocked(cluster?.Authority, cluster is { } given ? given.Url : _clusterUrl);
            }

            Volatile.Write(ref _hasFailed, false);
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            if (!Interlocked.Exchange(ref _hasFailed, true))
            {
                LogNotRenewed(_folder.MemberFile, failure.Message);
            }

            return false;
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _renewal.DisposeAsync();

    private async Task RenewLaterAsync(CancellationToken stopping)
    {
        await Task.Delay(_lifetime / 10 < CheckIntervalMax ? _lifetime / 10 : CheckIntervalMax, _time, stopping);
        TryRenew();
    }

    private void RenewLocked(Authority? authority, string? url)
    {
        if (authority?.Version > _authority.Version)
        {
            _folder.Write(authority);
            _authority = authority;
        }

        if (url != _clusterUrl)
        {
            _folder.WriteClusterUrl(url);
            _clusterUrl = url;
        }

        // A clock that was set back also needs a new certificate.
        var now = _time.GetUtcNow();
        if (_issued.Version != _authority.Version || _issued.ClusterUrl != url
            || now < _issued.Time || now >= _issued.Time + (_lifetime / 3))
        {
            var hosts = url is null ? _hosts : _hosts.Union([new Uri(url).IdnHost]);
            _folder.Write(_folder.TrustedFile, _authority.TrustedPem);
            _folder.Write(_folder.MemberFile, _authority.Issue(hosts, now, _lifetime));
            _issued = (_authority.Version, url, now);
        }
    }

    [LoggerMessage(8700, LogLevel.Error, "could not renew the certificate {File}; retrying until it can be written: {Reason}")]
    private partial void LogNotRenewed(string file, string reason);
}
