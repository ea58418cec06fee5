using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Client;

/// <summary>The logs, metrics and traces of a client. They never include keys, values or passwords. Thread-safe.</summary>
internal sealed partial class Telemetry(CoordinationClientOptions options)
{
    private static readonly ActivitySource Source = new(ClientTelemetry.Name);

    private readonly ILogger _logger = (options.LoggerFactory ?? NullLoggerFactory.Instance).CreateLogger(ClientTelemetry.Name);

    public ILogger Logger => _logger;

    public Instruments Instruments { get; } = new(options.MeterFactory);

    /// <summary>Gets a value that indicates whether an <see cref="OperationTrace"/> would have a listener.</summary>
    public bool IsObserved => Source.HasListeners() || Instruments.Duration.Enabled || Instruments.Retries.Enabled;

    public TimeProvider Time { get; } = options.TimeProvider;

    /// <summary>Starts the trace of an operation; disposing it ends the trace.</summary>
    public OperationTrace Begin(Rpc rpc) => new(this, rpc, Source.StartActivity(rpc.Name, ActivityKind.Client));

    /// <summary>Counts an active watch until the result is disposed.</summary>
    public IDisposable BeginWatch() => new ActiveWatch(Instruments);

    /// <param name="endpoint">The endpoint.</param>
    /// <param name="reason">The reason of the failure.</param>
    /// <param name="isFirstFailure">Whether the failure starts an outage that is logged.</param>
    /// <param name="backoff">The time for which the client prefers other endpoints.</param>
    public void EndpointFailed(Uri endpoint, string reason, bool isFirstFailure, TimeSpan backoff)
    {
        Instruments.EndpointFailures.Add(1, new("server.address", EndpointAddress.NameOf(endpoint)), new("server.port", endpoint.Port));
        if (isFirstFailure)
        {
            LogEndpointFailed(_logger, endpoint, reason);
        }
        else
        {
            LogEndpointFailedAgain(_logger, endpoint, reason, backoff);
        }
    }

    public void EndpointRespondsAgain(Uri endpoint, TimeSpan outage) =>
        LogEndpointRespondsAgain(_logger, endpoint, Math.Round(outage.TotalSeconds, 1));

    public void TokenGot(Uri endpoint)
    {
        Instruments.Tokens.Add(1);
        LogTokenGot(_logger, endpoint);
    }

    public void EndpointsChanged(IReadOnlyList<Uri> members) => LogEndpointsChanged(_logger, members);

    public void ClusterChanged(string former, string cluster, Uri endpoint) => LogClusterChanged(_logger, former, cluster, endpoint);

    public void LeaderChanged(Uri endpoint) => LogLeaderChanged(_logger, endpoint);

    public void WatchBroke(Uri endpoint, long nextRevision)
    {
        Instruments.WatchReconnects.Add(1);
        LogWatchBroke(_logger, endpoint, nextRevision);
    }

    public void SessionEnded(LeaseId lease, LeaseLossCause cause)
    {
        Instruments.Sessions.Add(-1);
        if (cause != LeaseLossCause.Disposed)
        {
            Instruments.SessionLosses.Add(1, new KeyValuePair<string, object?>("coordination.loss.cause", cause.ToString()));
            LogSessionLost(_logger, lease, cause);
        }
    }

    public void RevocationPostponed(LeaseId lease) => LogRevocationPostponed(_logger, lease);

    public void RevocationRefused(LeaseId lease, CoordinationError error) => LogRevocationRefused(_logger, lease, error);

    public void CacheReloaded(long revision)
    {
        Instruments.CacheReloads.Add(1);
        LogCacheReloaded(_logger, revision);
    }

    private sealed class ActiveWatch : IDisposable
    {
        private readonly Instruments _instruments;

        public ActiveWatch(Instruments instruments)
        {
            _instruments = instruments;
            instruments.Watches.Add(1);
        }

        public void Dispose() => _instruments.Watches.Add(-1);
    }

    [LoggerMessage(
        1, LogLevel.Warning,
        "Endpoint {Endpoint} failed: {Reason}. Until it responds again, further failures are logged at debug level.")]
    private static partial void LogEndpointFailed(ILogger logger, Uri endpoint, string reason);

    [LoggerMessage(2, LogLevel.Information, "Endpoint {Endpoint} responds again, {Seconds} s after it failed.")]
    private static partial void LogEndpointRespondsAgain(ILogger logger, Uri endpoint, double seconds);

    [LoggerMessage(9, LogLevel.Debug, "Endpoint {Endpoint} failed again: {Reason}. The client prefers others for {Backoff}.")]
    private static partial void LogEndpointFailedAgain(ILogger logger, Uri endpoint, string reason, TimeSpan backoff);

    [LoggerMessage(15, LogLevel.Information, "The members of the cluster are at {Endpoints}.")]
    private static partial void LogEndpointsChanged(ILogger logger, IReadOnlyList<Uri> endpoints);

    [LoggerMessage(16, LogLevel.Warning, "Cluster {Former} was restored or replaced. Using cluster {Cluster} at {Endpoint}.")]
    private static partial void LogClusterChanged(ILogger logger, string former, string cluster, Uri endpoint);

    [LoggerMessage(3, LogLevel.Debug, "Endpoint {Endpoint} issued a token.")]
    private static partial void LogTokenGot(ILogger logger, Uri endpoint);

    [LoggerMessage(4, LogLevel.Information, "Sending writes to endpoint {Endpoint}, the leader.")]
    private static partial void LogLeaderChanged(ILogger logger, Uri endpoint);

    [LoggerMessage(5, LogLevel.Debug, "A watch lost endpoint {Endpoint}; resuming at revision {Revision}.")]
    private static partial void LogWatchBroke(ILogger logger, Uri endpoint, long revision);

    [LoggerMessage(6, LogLevel.Warning, "The session of lease {Lease} is lost ({Cause}); its keys expire.")]
    private static partial void LogSessionLost(ILogger logger, LeaseId lease, LeaseLossCause cause);

    [LoggerMessage(11, LogLevel.Information, "No server responded to the revocation of lease {Lease}; retrying in the background.")]
    private static partial void LogRevocationPostponed(ILogger logger, LeaseId lease);

    [LoggerMessage(12, LogLevel.Warning, "The server refused to revoke lease {Lease} ({Error}); its keys stay until it expires.")]
    private static partial void LogRevocationRefused(ILogger logger, LeaseId lease, CoordinationError error);

    [LoggerMessage(7, LogLevel.Information, "A cache missed compacted changes and was reloaded at revision {Revision}.")]
    private static partial void LogCacheReloaded(ILogger logger, long revision);
}
