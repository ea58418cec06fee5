using System.Net;

namespace Coordination.Proxy;

/// <summary>A member of the store's cluster: its health and its connections. Any thread.</summary>
internal sealed class StoreMember(Uri url, bool isListed) : IRelayTarget, IDisposable
{
    /// <summary>The number of failed probes in a row after which connections are closed.</summary>
    public const int FailuresMax = 2;

    private readonly Lock _lock = new();
    private CancellationTokenSource _failed = new();
    private int _failures;
    private bool _isReachable = true;
    private string? _problem;

    /// <summary>Gets the client URL.</summary>
    public Uri Url => url;

    /// <summary>
    /// Gets a value that indicates whether it comes from the cluster's member list; otherwise it comes from the settings.
    /// </summary>
    public bool IsListed => isListed;

    /// <inheritdoc/>
    public string Name => url.GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped);

    /// <inheritdoc/>
    public EndPoint Address { get; } = IPAddress.TryParse(url.Host.Trim('[', ']'), out var address)
        ? new IPEndPoint(address, url.Port)
        : new DnsEndPoint(url.Host, url.Port);

    /// <inheritdoc/>
    public ConnectionCount Connections { get; } = new();

    /// <inheritdoc/>
    public CancellationToken FailureToken
    {
        get
        {
            lock (_lock)
            {
                return _failed.Token;
            }
        }
    }

    /// <summary>
    /// Gets a value that indicates whether it is healthy. Unhealthy members only get connections if no member is healthy.
    /// </summary>
    public bool IsHealthy
    {
        get
        {
            lock (_lock)
            {
                return _isReachable && _failures < FailuresMax;
            }
        }
    }

    /// <summary>Gets the current error, or null.</summary>
    public string? Problem
    {
        get
        {
            lock (_lock)
            {
                return _problem;
            }
        }
    }

    /// <inheritdoc/>
    public void Report(bool isConnected)
    {
        lock (_lock)
        {
            if (isConnected)
            {
                return;
            }

            // The next successful probe resets this.
            _isReachable = false;
            _problem = "it does not accept connections.";
        }
    }

    /// <summary>Records the result of a probe.</summary>
    /// <param name="problem">The error; null for success.</param>
    /// <returns>Whether the member's health changed.</returns>
    public bool RecordProbe(string? problem)
    {
        lock (_lock)
        {
            var before = _isReachable && _failures < FailuresMax;
            _failures = problem is null ? 0 : _failures + 1;
            _isReachable |= problem is null;
            _problem = problem;
            return before != (_isReachable && _failures < FailuresMax);
        }
    }

    /// <summary>Closes the current connections. New ones are not affected.</summary>
    public void CloseConnections()
    {
        CancellationTokenSource failed;
        lock (_lock)
        {
            failed = _failed;
            _failed = new CancellationTokenSource();
        }

        failed.Cancel();
        failed.Dispose();
    }

    /// <inheritdoc/>
    public void Dispose() => _failed.Dispose();
}
