using System.Diagnostics.Metrics;
using System.Security.Cryptography.X509Certificates;
using Coordination.Formats;

namespace Coordination.Server.Tls;

/// <summary>
/// Logs reloaded and invalid files, and certificates and authorities that expire soon. Handshakes reload the files themselves. One loop
/// from <see cref="Start"/> to disposal.
/// </summary>
internal sealed partial class CertificateWatch : IAsyncDisposable
{
    private readonly IReadOnlyList<PortCertificates> _ports;
    private readonly WatchedFiles[] _files;
    private readonly TimeProvider _time;
    private readonly ILogger<CertificateWatch> _logger;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _running;
    private DateTimeOffset _warned = DateTimeOffset.MinValue;

    private CertificateWatch(IReadOnlyList<PortCertificates> ports, TimeProvider time, ILogger<CertificateWatch> logger)
    {
        _ports = ports;
        _files = [.. ports.SelectMany(static port => port.Files).Select(static files => new WatchedFiles(files))];
        _time = time;
        _logger = logger;
        _running = _files.Length == 0 ? Task.CompletedTask : RunAsync();
    }

    /// <summary>Gets the time between two checks.</summary>
    public static TimeSpan Interval { get; } = TimeSpan.FromSeconds(5);

    /// <summary>Gets the time between two warnings about certificates that expire.</summary>
    public static TimeSpan WarningInterval { get; } = TimeSpan.FromDays(1);

    /// <summary>Gets the files of this node's certificates, and when they expire.</summary>
    public IEnumerable<(string File, DateTimeOffset Until)> Expiries =>
        Own(_ports).Select(static own => (own.File, new DateTimeOffset(own.Certificate.NotAfter).ToUniversalTime()));

    /// <summary>Starts to watch.</summary>
    /// <param name="ports">The files of all ports.</param>
    /// <param name="meter">Gets the metric of the certificates' expiry.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">The logger.</param>
    public static CertificateWatch Start(
        IReadOnlyList<PortCertificates> ports, Meter meter, TimeProvider time, ILogger<CertificateWatch> logger)
    {
        if (ports.Count > 0)
        {
            meter.CreateObservableGauge(
                "coordination_certificate_expiry_seconds",
                () => Own(ports).Select(static own => new Measurement<long>(
                    new DateTimeOffset(own.Certificate.NotAfter).ToUnixTimeSeconds(), new KeyValuePair<string, object?>("file", own.File))),
                null, "When a certificate of this node expires, in seconds since 1970.");
            meter.CreateObservableGauge(
                "coordination_authority_expiry_seconds",
                () => Authorities(ports).Select(static trusted => new Measurement<long>(
                    new DateTimeOffset(trusted.Certificate.NotAfter).ToUnixTimeSeconds(), new("file", trusted.File),
                    new("subject", trusted.Certificate.Subject))),
                null, "When a trusted CA certificate expires, in seconds since 1970.");
        }

        var watch = new CertificateWatch(ports, time, logger);
        if (ports.Count > 0)
        {
            meter.CreateObservableGauge(
                "coordination_unusable_certificate_files", () => watch._files.Count(static files => files.LoggedProblem is not null), null,
                "Changed certificate files that cannot be used. The previous content stays in use until a restart.");
        }

        return watch;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
    }

    /// <summary>Two ports can have one certificate.</summary>
    private static IEnumerable<(string File, X509Certificate2 Certificate)> Own(IReadOnlyList<PortCertificates> ports) =>
        ports.SelectMany(static port => port.Own).DistinctBy(static own => own.File);

    private static IEnumerable<(string File, X509Certificate2 Certificate)> Authorities(IReadOnlyList<PortCertificates> ports) =>
        ports.SelectMany(static port => port.Authorities).DistinctBy(static trusted => (trusted.File, trusted.Certificate.Subject));

    private async Task RunAsync()
    {
        using var timer = new PeriodicTimer(Interval, _time);
        do
        {
            foreach (var files in _files)
            {
                LogChange(files);
            }

            if (_time.GetUtcNow() - _warned >= WarningInterval)
            {
                _warned = _time.GetUtcNow();
                WarnOfExpiry();
            }
        }
        while (await timer.WaitForNextTickAsync(_stopping.Token));
    }

    private void LogChange(WatchedFiles watched)
    {
        watched.Files.Reload();
        var problem = watched.Files.Problem;
        if (watched.Files.Version != watched.LoggedVersion)
        {
            watched.LoggedVersion = watched.Files.Version;
            LogReloaded(watched.Files.Subject);
        }

        // Two files are seldom replaced at the same moment, so that a problem is only reported if it stays.
        if (problem is not null && problem == watched.SeenProblem && problem != watched.LoggedProblem)
        {
            LogKept(watched.Files.Subject, problem);
            watched.LoggedProblem = problem;
        }

        watched.SeenProblem = problem;
        watched.LoggedProblem = problem is null ? null : watched.LoggedProblem;
    }

    private void WarnOfExpiry()
    {
        var now = _time.GetUtcNow();
        foreach ((var file, var certificate) in Own(_ports))
        {
            DateTimeOffset end = certificate.NotAfter;
            if (end - now < AttentionLimits.UntilCertificateExpires)
            {
                LogExpiry(file, end <= now ? "has expired" : "expires soon", end.ToUniversalTime());
            }
        }

        foreach ((var file, var authority) in Authorities(_ports))
        {
            DateTimeOffset end = authority.NotAfter;
            if (end - now < AttentionLimits.UntilAuthorityExpires)
            {
                LogAuthorityExpiry(authority.Subject, file, end <= now ? "has expired" : "expires soon", end.ToUniversalTime());
            }
        }
    }

    [LoggerMessage(EventId = 5022, Level = LogLevel.Information, Message = "{Setting}: the changed files are used for new connections")]
    private partial void LogReloaded(string setting);

    [LoggerMessage(
        EventId = 5023, Level = LogLevel.Error,
        Message = "{Setting}: the changed files cannot be used, and the previous content stays in use: {Error}")]
    private partial void LogKept(string setting, string error);

    [LoggerMessage(
        EventId = 5024, Level = LogLevel.Warning,
        Message = "the certificate {File} {State} ({NotAfter:u}); replace the file, which needs no restart")]
    private partial void LogExpiry(string file, string state, DateTimeOffset notAfter);

    [LoggerMessage(
        EventId = 5025, Level = LogLevel.Warning,
        Message = "the trusted authority {Subject} in {File} {State} ({NotAfter:u}); see docs/runbooks/new-authority.md")]
    private partial void LogAuthorityExpiry(string subject, string file, string state, DateTimeOffset notAfter);

    /// <summary>Watched files, with their last logged state.</summary>
    private sealed class WatchedFiles(IReloadable files)
    {
        public IReloadable Files { get; } = files;

        public int LoggedVersion { get; set; } = files.Version;

        public string? SeenProblem { get; set; }

        public string? LoggedProblem { get; set; }
    }
}
