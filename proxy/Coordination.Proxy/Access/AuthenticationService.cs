namespace Coordination.Proxy;

/// <summary>Sends requests to one authentication service, and limits the number of pending ones. Any thread.</summary>
/// <param name="name">The name of a registered service, or scheme, host and port of a URL.</param>
/// <param name="urlClient">The client for a URL; null for a registered service.</param>
/// <param name="instances">Sends to a registered service.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Receives the failures.</param>
internal sealed partial class AuthenticationService(
    string name, HttpMessageInvoker? urlClient, AuthenticationInstances instances, TimeProvider time, ILogger logger)
{
    public const int PendingMax = 512;

    private readonly LogThrottle _throttle = new(logger, time);

    /// <summary>Gets the limit for pending requests.</summary>
    public ConnectionPlaces Places { get; } = new(PendingMax);

    /// <summary>Sends a request. If an instance fails without a response, another one is tried.</summary>
    /// <param name="context">The client's request.</param>
    /// <param name="create">Creates the request for a scheme, host and port.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="HttpRequestException">No instance responded.</exception>
    public Task<HttpResponseMessage> SendAsync(
        HttpContext context, Func<string, HttpRequestMessage> create, CancellationToken cancellationToken) =>
        urlClient?.SendAsync(create(name), cancellationToken) ?? instances.SendAsync(name, context, create, cancellationToken);

    public void ReportFailure(string reason)
    {
        if (_throttle.Allows())
        {
            Log.Failed(logger, name, reason);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7551, Level = LogLevel.Warning,
            Message = "refused a request because the authentication service {Service} failed: {Reason}")]
        public static partial void Failed(ILogger logger, string service, string reason);
    }
}
