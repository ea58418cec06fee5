using System.Globalization;
using System.Net;

namespace Coordination.Consul;

/// <summary>Translates an HTTP, TCP or gRPC check into the metadata with which the members run it.</summary>
internal static class ProbeReader
{
    /// <summary>What the members cannot do. A check without it could report the wrong status, so it is refused.</summary>
    private static readonly string[] Unsupported =
    [
        "Args", "ScriptArgs", "Script", "DockerContainerID", "OSService", "UDP", "H2PING", "AliasService", "AliasNode", "TCPUseTLS", "Body",
    ];

    private static readonly TimeSpan TimeoutDefault = TimeSpan.FromSeconds(10);

    /// <summary>Returns the metadata; null if the check connects to nothing.</summary>
    /// <exception cref="ConsulException">The check is invalid, or the members cannot run it.</exception>
    public static Dictionary<string, string>? Find(Fields check)
    {
        if (Array.Find(Unsupported, check.Has) is { } field)
        {
            throw CheckReader.Invalid($"{field} is not supported. Use a TTL check, or an HTTP, TCP or gRPC check.");
        }

        if (FindTarget(check) is not var (kind, url))
        {
            return null;
        }

        if (check.FindDuration("Interval") is not { Ticks: > 0 } interval)
        {
            throw CheckReader.Invalid("Interval must be > 0 for HTTP, TCP or gRPC checks");
        }

        var timeout = check.FindDuration("Timeout") is { Ticks: > 0 } given ? given : TimeoutDefault;
        Dictionary<string, string> probe = new()
        {
            [CheckDefinition.Key] = kind,
            [CheckDefinition.PortKey] = url.Port.ToString(CultureInfo.InvariantCulture),
            [CheckDefinition.IntervalKey] = Clamp(interval, CheckDefinition.IntervalMin, CheckDefinition.IntervalMax),
            [CheckDefinition.TimeoutKey] = Clamp(timeout, CheckDefinition.TimeoutMin, CheckDefinition.TimeoutMax),
            [CheckDefinition.FailuresKey] = ReadCount(check, "FailuresBeforeCritical"),
            [CheckDefinition.SuccessesKey] = ReadCount(check, "SuccessBeforePassing"),
        };

        // A member finds the machine of the service by the address of the instance.
        if (FindLoopback(url) is null)
        {
            probe[CheckDefinition.AddressKey] = url.IdnHost;
        }

        AddRequest(check, kind, url, probe);
        return CheckDefinition.Find(probe)?.Problem is { } problem ? throw CheckReader.Invalid(problem) : probe;
    }

    /// <summary>Returns the host of a check that connects to its own machine; otherwise null.</summary>
    public static string? FindLoopback(Fields check) => FindTarget(check) is var (_, url) ? FindLoopback(url) : null;

    private static string? FindLoopback(Uri url) => url.IsLoopback ? url.IdnHost
        : IPAddress.TryParse(url.IdnHost, out var address) && RegistrationReader.IsAny(address) ? "localhost"
        : null;

    private static void AddRequest(Fields check, string kind, Uri url, Dictionary<string, string> probe)
    {
        if (kind.Split(':')[0] is "https" or "grpcs")
        {
            probe[CheckDefinition.VerifyKey] = check.Switch("TLSSkipVerify") ? "false" : "true";
            if ((check.FindText("TLSServerName") ?? (url.HostNameType == UriHostNameType.Dns ? url.IdnHost : null)) is { } name)
            {
                probe[CheckDefinition.HostKey] = name;
            }
        }

        if (check.Has("HTTP"))
        {
            probe[CheckDefinition.MethodKey] = check.FindText("Method")?.ToUpperInvariant() ?? "GET";
            probe[CheckDefinition.RedirectsKey] = check.Switch("DisableRedirects") ? "false" : "true";
            foreach (var (name, values) in check.Object("Header").Pairs())
            {
                var isHost = name.Equals("Host", StringComparison.OrdinalIgnoreCase);
                var key = isHost ? CheckDefinition.HostKey : CheckDefinition.HeaderPrefix + name;
                probe[key] = string.Join(", ", values.Items("Header").Select(static value => value.AsText()));
            }
        }
    }

    private static (string Kind, Uri Url)? FindTarget(Fields check)
    {
        switch (check.FindText("HTTP"), check.FindText("TCP"), check.FindText("GRPC"))
        {
            case (null, null, null):
                return null;
            case ({ } http, null, null):
                var url = Parse(http);
                return url.UserInfo.Length > 0
                    ? throw CheckReader.Invalid("a password in the URL is not supported. Use the header Authorization.")
                    : url.Scheme is "http" or "https" ? ($"{url.Scheme}:{url.PathAndQuery}", url)
                    : throw CheckReader.Invalid("HTTP must begin with http:// or https://");
            case (null, { } tcp, null):
                return ("tcp", ParseEndPoint(tcp));
            case (null, null, { } grpc):
                var parts = grpc.Split('/', 2);
                var kind = check.Switch("GRPCUseTLS") ? "grpcs" : "grpc";
                return (parts is [_, { Length: > 0 } service] ? $"{kind}:{service}" : kind, ParseEndPoint(parts[0]));
            default:
                throw CheckReader.Invalid("give only one of HTTP, TCP and GRPC");
        }
    }

    private static Uri ParseEndPoint(string text) => Parse(text.StartsWith(':') ? $"tcp://localhost{text}" : $"tcp://{text}");

    private static Uri Parse(string text) => Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Port > 0
        ? url
        : throw CheckReader.Invalid("HTTP must be a URL, and TCP and GRPC must be HOST:PORT");

    private static string Clamp(TimeSpan time, TimeSpan min, TimeSpan max) =>
        FormattableString.Invariant($"{(long)Math.Clamp(time.TotalMilliseconds, min.TotalMilliseconds, max.TotalMilliseconds)}ms");

    private static string ReadCount(Fields check, string name) =>
        Math.Clamp(check.Number(name), 1, CheckDefinition.ThresholdMax).ToString(CultureInfo.InvariantCulture);
}
