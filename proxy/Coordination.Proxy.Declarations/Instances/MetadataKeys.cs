namespace Coordination.Proxy;

/// <summary>The metadata keys by which instances configure the proxy; see docs/reference/proxy.md.</summary>
internal static class MetadataKeys
{
    /// <summary>The prefix of all keys.</summary>
    public const string Prefix = "proxy.";

    public const string Path = "proxy.path";
    public const string Strip = "proxy.strip";
    public const string Host = "proxy.host";
    public const string Header = "proxy.header";
    public const string Grpc = InstanceSettings.Grpc;
    public const string Order = "proxy.order";
    public const string Expose = "proxy.expose";
    public const string Http = InstanceSettings.Http;
    public const string Balancing = "proxy.balancing";
    public const string Hash = "proxy.hash";
    public const string Sticky = "proxy.sticky";
    public const string SlowStart = "proxy.slow-start";
    public const string Panic = "proxy.panic";
    public const string HealthPath = "proxy.health.path";
    public const string HealthInterval = "proxy.health.interval";
    public const string HealthTimeout = "proxy.health.timeout";
    public const string EjectAfter = "proxy.eject-after";
    public const string Retries = "proxy.retries";
    public const string TryTimeout = "proxy.try-timeout";
    public const string Timeout = "proxy.timeout";
    public const string IdleTimeout = "proxy.idle-timeout";

    public const string HealthTcp = "proxy.health.tcp";
    public const string HealthGrpc = "proxy.health.grpc";
    public const string Hedge = "proxy.hedge";
    public const string Breaker = "proxy.breaker";
    public const string BreakerWindow = "proxy.breaker.window";
    public const string BreakerRequests = "proxy.breaker.requests";
    public const string BreakerTime = "proxy.breaker.time";
    public const string Concurrency = "proxy.concurrency";
    public const string InstanceConcurrency = "proxy.concurrency.instance";
    public const string Queue = "proxy.queue";
    public const string QueueTime = "proxy.queue.time";
    public const string Rate = "proxy.rate";
    public const string RateBurst = "proxy.rate.burst";
    public const string RateBy = "proxy.rate.by";
    public const string Mirror = "proxy.mirror";
    public const string MirrorVersion = "proxy.mirror.version";
    public const string MirrorShare = "proxy.mirror.share";
    public const string MirrorBody = "proxy.mirror.body";
    public const string TlsName = "proxy.tls.name";
    public const string KeepHost = "proxy.keep-host";
    public const string Rewrite = "proxy.rewrite";
    public const string RequestSet = "proxy.request.set";
    public const string RequestAppend = "proxy.request.append";
    public const string RequestRemove = "proxy.request.remove";
    public const string ResponseSet = "proxy.response.set";
    public const string ResponseAppend = "proxy.response.append";
    public const string ResponseRemove = "proxy.response.remove";
    public const string Port = "proxy.port";
    public const string GrpcPort = InstanceSettings.GrpcPort;
    public const string Role = "proxy.role";
    public const string Reads = "proxy.reads";
    public const string LeaderWait = "proxy.leader-wait";
    public const string CloseFormerLeader = "proxy.close.former-leader";
    public const string CloseCritical = "proxy.close.critical";
    public const string ProxyProtocol = "proxy.proxy-protocol";

    public const string Scheme = InstanceSettings.Scheme;
    public const string PathBase = InstanceSettings.PathBase;

    public static IReadOnlySet<string> All { get; } = new HashSet<string>(StringComparer.Ordinal)
    {
        Path, Strip, Host, Header, Grpc, Order, Expose, Http, Balancing, Hash, Sticky, SlowStart, Panic, HealthPath, HealthInterval,
        HealthTimeout, EjectAfter, Retries, TryTimeout, Timeout, IdleTimeout, Scheme, HealthTcp, HealthGrpc, Hedge, Breaker,
        BreakerWindow, BreakerRequests, BreakerTime, Concurrency, InstanceConcurrency, Queue, QueueTime, Rate, RateBurst, RateBy, Mirror,
        MirrorVersion, MirrorShare, MirrorBody,
        ProxyProtocol,
        TlsName, KeepHost, Rewrite, RequestSet, RequestAppend, RequestRemove, ResponseSet, ResponseAppend, ResponseRemove,
        Port, GrpcPort, Role, Reads, LeaderWait, CloseFormerLeader, CloseCritical, PathBase,
    };

    /// <summary>Returns whether a key applies to a single instance, so that it may differ within a service.</summary>
    public static bool IsOfInstance(string key) => key is Scheme or Http or PathBase;

    /// <summary>Returns the proxy's metadata with keys in lower case. Of several spellings, the lower-case one applies.</summary>
    public static SortedDictionary<string, string> Normalize(IEnumerable<KeyValuePair<string, string>> metadata)
    {
        SortedDictionary<string, string> own = new(StringComparer.Ordinal);
        foreach (var (key, value) in metadata.Where(static pair => pair.Key.Trim().StartsWith(Prefix, StringComparison.OrdinalIgnoreCase))
            .OrderBy(static pair => pair.Key, StringComparer.Ordinal))
        {
            own[key.Trim().ToLowerInvariant()] = value;
        }

        return own;
    }
}
