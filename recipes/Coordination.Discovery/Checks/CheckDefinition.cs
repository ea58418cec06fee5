namespace Coordination.Discovery;

/// <summary>A check that an instance declares in its metadata. Members and proxies read it; see docs/guides/health-checks.md.</summary>
internal sealed record CheckDefinition
{
    public const string Key = "check";
    public const string ByKey = "check.by";
    public const string AddressKey = "check.address";
    public const string PortKey = "check.port";
    public const string IntervalKey = "check.interval";
    public const string TimeoutKey = "check.timeout";
    public const string FailuresKey = "check.failures";
    public const string SuccessesKey = "check.successes";
    public const string HostKey = "check.host";
    public const string MethodKey = "check.method";
    public const string HeaderPrefix = "check.header.";
    public const string StatusKey = "check.status";
    public const string RedirectsKey = "check.redirects";
    public const string VerifyKey = "check.verify";
    public const int ChecksMax = 8;
    public const int ThresholdMax = 100;

    public static readonly TimeSpan IntervalMin = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan IntervalMax = TimeSpan.FromDays(1);
    public static readonly TimeSpan TimeoutMin = TimeSpan.FromMilliseconds(100);
    public static readonly TimeSpan TimeoutMax = TimeSpan.FromMinutes(1);

    public Probe Probe { get; init; } = Probe.Tcp;

    public bool IsForMembers { get; init; } = true;

    public bool IsForProxies { get; init; }

    /// <summary>Gets the scheme of HTTP and gRPC; null for the one with which a proxy sends requests to the instance.</summary>
    public string? Scheme { get; init; } = Uri.UriSchemeHttp;

    /// <summary>Gets a value that indicates whether members verify the certificate of the instance.</summary>
    public bool VerifiesCertificate { get; init; } = true;

    /// <summary>Gets the host to connect to; null for that of the instance.</summary>
    public string? Address { get; init; }

    /// <summary>Gets the port to connect to; null for that of the instance.</summary>
    public int? Port { get; init; }

    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(10);

    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Gets the number of failures in a row after which the instance is critical.</summary>
    public int Failures { get; init; } = 3;

    /// <summary>Gets the number of successes in a row after which the instance is healthy.</summary>
    public int Successes { get; init; } = 1;

    /// <summary>Gets the mistake in the declaration, which the registration then shows; null for a valid one.</summary>
    public string? Problem { get; init; }

    /// <summary>Returns whether a key of the metadata belongs to a check.</summary>
    public static bool IsKey(string key) => key == Key || key.StartsWith(Key + ".", StringComparison.Ordinal);

    /// <summary>Returns a key for another check than the first: <c>check.port</c> is <c>check.2.port</c> for the second.</summary>
    public static string KeyOf(string key, int number) => number == 1 ? key : key.Insert(Key.Length, $".{number}");

    /// <summary>Reads one check of an instance; null if it is not declared.</summary>
    public static CheckDefinition? Find(IReadOnlyDictionary<string, string> metadata, int number = 1) =>
        metadata.ContainsKey(KeyOf(Key, number)) ? new CheckDefinitionReader(metadata, number).Read() : null;

    /// <summary>Reads all checks of an instance. Their numbers have no gaps.</summary>
    public static IEnumerable<CheckDefinition> FindAll(IReadOnlyDictionary<string, string> metadata)
    {
        for (var number = 1; number <= ChecksMax && Find(metadata, number) is { } check; number++)
        {
            yield return check;
        }
    }
}
