using System.Diagnostics.Metrics;

namespace Coordination.Proxy;

/// <summary>Reloads changed TLS files every <see cref="Interval"/> and logs the result. One loop.</summary>
internal sealed partial class TlsReloader : BackgroundService
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly IReloadable[] _files;
    private readonly TimeProvider _time;
    private readonly ILogger<TlsReloader> _logger;

    /// <param name="outgoing">TLS settings for connections to servers.</param>
    /// <param name="incoming">TLS settings of the proxy's own ports; null in an application that embeds the proxy.</param>
    /// <param name="meters">Creates the metric of certificate expiry.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">The logger.</param>
    /// <param name="acme">The files for automatic certificates; null without them.</param>
    public TlsReloader(
        OutgoingTls outgoing, IMeterFactory meters, TimeProvider time, ILogger<TlsReloader> logger, ServerTls? incoming = null,
        AcmeFiles? acme = null)
    {
        _files = [.. outgoing.Files, .. incoming?.Files ?? [], .. acme?.Files ?? []];
        _time = time;
        _logger = logger;
        if (incoming is not null)
        {
            meters.Create(ProxyMetrics.MeterName).CreateObservableGauge(
                "coordination_proxy_certificate_expiry_seconds",
                () => incoming.Certificates.Select(shown => new Measurement<long>(
                    new DateTimeOffset(shown.Certificate.Leaf.NotAfter).ToUnixTimeSeconds(),
                    new KeyValuePair<string, object?>("certificate", shown.Certificate.Names[0]))),
                null,
                "When a certificate for clients expires, in seconds since 1970.");
        }
    }

    /// <summary>Checks all files once.</summary>
    public void Reload()
    {
        foreach (var files in _files.Where(files => files.Reload()))
        {
            if (files.Problem is { } problem)
            {
                Log.Kept(_logger, files.Subject, problem);
            }
            else
            {
                Log.Reloaded(_logger, files.Subject);
            }
        }
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (_files.Length == 0)
        {
            return;
        }

        using var timer = new PeriodicTimer(Interval, _time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            Reload();
        }
    }

    private static partial class Log
    {
        [LoggerMessage(EventId = 7120, Level = LogLevel.Information, Message = "{Subject}: reloaded for new connections")]
        public static partial void Reloaded(ILogger logger, string subject);

        [LoggerMessage(
            EventId = 7121, Level = LogLevel.Error,
            Message = "{Subject}: the changed files are invalid, the previous ones stay in use: {Reason}")]
        public static partial void Kept(ILogger logger, string subject, string reason);
    }
}
