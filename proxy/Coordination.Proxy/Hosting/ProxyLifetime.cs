using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Connections.Features;

namespace Coordination.Proxy;

/// <summary>
/// Stops the program on a signal. It first reports that it is not ready, and keeps its ports open so that load balancers can notice. A
/// second signal ends the delay. Thread-safe.
/// </summary>
internal sealed partial class ProxyLifetime(
    ProxySettings settings, IHostApplicationLifetime application, TimeProvider time, ILogger<ProxyLifetime> logger)
    : IHostLifetime, IDisposable
{
    /// <summary>The delay is skipped if <c>/readyz</c> has had no request for this long.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(1);

    private PosixSignalRegistration[] _signals = [];
    private long _askedAt;
    private int _stops;
    private volatile bool _isReplaced;

    /// <summary>Gets a value that indicates whether the ports for requests have been opened.</summary>
    public bool IsListening => application.ApplicationStarted.IsCancellationRequested;

    /// <summary>Records a readiness request, and returns whether the program is stopping.</summary>
    public bool AskIsStopping()
    {
        Volatile.Write(ref _askedAt, time.GetTimestamp());
        return !_isReplaced && (Volatile.Read(ref _stops) > 0 || application.ApplicationStopping.IsCancellationRequested);
    }

    /// <summary>
    /// Stops the program after a new process has taken over the ports. Kestrel closes idle connections when it stops, also those whose
    /// request is still on the way. The delay lets their clients send that request, and move to the new process after the response.
    /// </summary>
    public async Task StopAfterTakeoverAsync()
    {
        _isReplaced = true;
        await Task.Delay(settings.StopDelay, time);
        application.StopApplication();
    }

    /// <summary>The middleware that ends a connection with its next response after a takeover.</summary>
    public Task CloseIfReplacedAsync(HttpContext context, RequestDelegate next)
    {
        if (_isReplaced)
        {
            context.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        }

        return next(context);
    }

    /// <inheritdoc/>
    public Task WaitForStartAsync(CancellationToken cancellationToken)
    {
        PosixSignal[] signals = [PosixSignal.SIGTERM, PosixSignal.SIGINT, PosixSignal.SIGQUIT];
        _signals = Array.ConvertAll(signals, signal => PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            _ = StopLaterAsync();
        }));
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public void Dispose() => Array.ForEach(_signals, static signal => signal.Dispose());

    private async Task StopLaterAsync()
    {
        if (Interlocked.Increment(ref _stops) == 1 && !_isReplaced && settings.StopDelay > TimeSpan.Zero
            && Volatile.Read(ref _askedAt) is > 0 and var asked && time.GetElapsedTime(asked) < SilenceMax)
        {
            Log.Stopping(logger, settings.StopDelay.TotalSeconds);
            await Task.Delay(settings.StopDelay, time);
        }

        application.StopApplication();
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7049, Level = LogLevel.Information,
            Message = "stopping; /readyz says so now, and the ports close in {Seconds} s (--stop-delay)")]
        public static partial void Stopping(ILogger logger, double seconds);
    }
}
