using System.Net;

namespace Coordination.Proxy;

/// <summary>
/// Chooses a member of etcd for each connection, in turn. One that does not accept connections is left out for <c>--retry-delay</c>, unless
/// all have failed. Any thread.
/// </summary>
internal sealed partial class EtcdEndpoints : ITargetSource
{
    private readonly Lock _lock = new();
    private readonly EtcdEndpoint[] _all;
    private readonly TimeSpan _retryDelay;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private int _next;

    /// <param name="addresses">The addresses, as <c>HOST:PORT</c> or as URLs.</param>
    /// <param name="retryDelay">How long a failed endpoint is left out.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">The log.</param>
    /// <exception cref="FormatException">An address is invalid.</exception>
    public EtcdEndpoints(IEnumerable<string> addresses, TimeSpan retryDelay, TimeProvider time, ILogger logger)
    {
        _retryDelay = retryDelay;
        _time = time;
        _logger = logger;
        _all = [.. addresses.Select(Parse)];
    }

    /// <summary>Gets the endpoints.</summary>
    public IReadOnlyList<EtcdEndpoint> All => _all;

    /// <summary>Returns the addresses that the flags give, or that the DNS records of a domain have.</summary>
    /// <exception cref="FormatException">There are no records.</exception>
    public static async Task<IReadOnlyList<string>> FindAsync(EtcdProxyFlags flags, CancellationToken cancellationToken)
    {
        if (flags.Find("discovery-srv") is not { } domain)
        {
            return flags["endpoints"].Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        }

        var (urls, problems) = await SrvUrls.FindAsync(
            new DnsLookup(DnsConfiguration.ReadSystem()), domain, flags.Find("discovery-srv-name"),
            [("https", "_etcd-client-ssl"), ("http", "_etcd-client")], cancellationToken);
        return urls.Count > 0
            ? urls
            : throw new FormatException($"--discovery-srv={domain} has no members: {problems}");
    }

    /// <inheritdoc/>
    public IRelayTarget? Choose(IPAddress client, IReadOnlyList<IRelayTarget> tried)
    {
        lock (_lock)
        {
            var now = _time.GetUtcNow();
            EtcdEndpoint[] left = [.. _all.Where(endpoint => !tried.Contains(endpoint))];
            EtcdEndpoint[] active = [.. left.Where(endpoint => endpoint.FailedAt is not { } failed || now - failed >= _retryDelay)];
            var candidates = active.Length > 0 ? active : left;
            return candidates.Length == 0 ? null : candidates[_next++ % candidates.Length];
        }
    }

    private EtcdEndpoint Parse(string text)
    {
        // As in etcd, the scheme of a URL does not matter.
        var address = text.Contains("://", StringComparison.Ordinal) ? text : $"http://{text}";
        return Uri.TryCreate(address, UriKind.Absolute, out var url) && url.Port > 0
            ? new EtcdEndpoint(url.Host, url.Port, OnReported)
            : throw new FormatException($"--endpoints: '{text}' is not of the form HOST:PORT");
    }

    private void OnReported(EtcdEndpoint endpoint, bool isConnected)
    {
        lock (_lock)
        {
            var wasUsed = endpoint.FailedAt is null;
            endpoint.FailedAt = isConnected ? null : _time.GetUtcNow();
            if (wasUsed == isConnected)
            {
                return;
            }
        }

        if (isConnected)
        {
            LogActivated(_logger, endpoint.Name);
        }
        else
        {
            LogDeactivated(_logger, endpoint.Name, _retryDelay);
        }
    }

    [LoggerMessage(
        EventId = 7126, Level = LogLevel.Warning,
        Message = "deactivated endpoint {Address} for {Delay}: it does not accept connections")]
    private static partial void LogDeactivated(ILogger logger, string address, TimeSpan delay);

    [LoggerMessage(EventId = 7127, Level = LogLevel.Information, Message = "activated endpoint {Address}")]
    private static partial void LogActivated(ILogger logger, string address);
}
