using System.Net;

namespace Coordination.Proxy;

/// <summary>The settings of the program: the options of the proxy, and those of its process and ports.</summary>
internal sealed class ProxySettings
{
    public static readonly Uri ListenDefault = new("http://127.0.0.1:8080");

    public static readonly Uri AdminDefault = new("http://127.0.0.1:8081");
    public const string StateFileDefault = "coordination-proxy.state";
    public const string IdentityFileDefault = "coordination-proxy.identity";
    public const int Http2StreamsDefault = 1_000;

    public CoordinationProxyOptions Proxy { get; } = new() { StateFile = StateFileDefault };

    /// <summary>Gets or sets the join token or the path of its file; null without <c>--join</c>.</summary>
    public string? Join { get; set; }

    public string IdentityFile { get; set; } = IdentityFileDefault;

    /// <summary>Gets or sets the identity with which a joined proxy has started.</summary>
    public JoinedIdentity? Identity { get; set; }

    /// <summary>Gets or sets the URLs for HTTP/1.1 and, with TLS, HTTP/2.</summary>
    public IReadOnlyList<Uri> Listen { get; set; } = [ListenDefault];

    /// <summary>Gets or sets the URLs for HTTP/2 without TLS, which gRPC uses.</summary>
    public IReadOnlyList<Uri> ListenHttp2 { get; set; } = [];

    /// <summary>Gets or sets the networks of load balancers that send a PROXY header.</summary>
    public IReadOnlyList<IPNetwork> ProxyProtocolFrom { get; set; } = [];

    /// <summary>Gets or sets the ports that require this header; empty for all.</summary>
    public IReadOnlyList<int> ProxyProtocolPorts { get; set; } = [];

    /// <summary>Gets or sets the maximum number of concurrent requests on one HTTP/2 connection.</summary>
    public int Http2Streams { get; set; } = Http2StreamsDefault;

    /// <summary>Gets or sets the maximum length of a request line, in bytes.</summary>
    public int RequestLineLimit { get; set; } = 32 * 1024;

    /// <summary>Gets or sets the maximum total length of a request's headers, in bytes.</summary>
    public int RequestHeadersLimit { get; set; } = 64 * 1024;

    /// <summary>Gets or sets the certificate files for <c>https</c> URLs.</summary>
    public IReadOnlyList<string> TlsCertificateFiles { get; set; } = [];

    /// <summary>Gets or sets the key files, in the same order; empty if the certificate files contain the keys.</summary>
    public IReadOnlyList<string> TlsKeyFiles { get; set; } = [];

    /// <summary>Gets the certificate files with their key files.</summary>
    public IEnumerable<TlsFiles> TlsCertificates => TlsCertificateFiles.Select((file, place) =>
        new TlsFiles { CertificateFile = file, KeyFile = TlsKeyFiles.ElementAtOrDefault(place) });

    /// <summary>Gets or sets the file with the trusted authorities for client certificates; null to require none.</summary>
    public string? TlsClientAuthorityFile { get; set; }

    /// <summary>Gets or sets the file with the keys that encrypt automatic certificates; null to use no such certificates.</summary>
    public string? SecretKeyFile { get; set; }

    /// <summary>Gets or sets the file with the trusted authorities for the ACME server; null for those of the system.</summary>
    public string? AcmeAuthorityFile { get; set; }

    /// <summary>Gets or sets the timeout of a request to the ACME server.</summary>
    public TimeSpan AcmeTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets or sets a value that indicates whether <c>https</c> URLs also support HTTP/3.</summary>
    public bool Http3 { get; set; }

    /// <summary>Gets or sets the URLs for <c>/admin</c>, <c>/metrics</c> and <c>/readyz</c>.</summary>
    public IReadOnlyList<Uri> Admin { get; set; } = [AdminDefault];

    /// <summary>Gets or sets a value that indicates whether each request is logged.</summary>
    public bool AccessLog { get; set; }

    /// <summary>Gets or sets the URL of the trace collector; null to use OpenTelemetry's variable, empty for none.</summary>
    public string? TraceCollector { get; set; }

    /// <summary>
    /// Gets or sets the share of traced requests, from 0 to 1, if the sender has not decided; null to use OpenTelemetry's variables.
    /// </summary>
    public double? TraceShare { get; set; }

    /// <summary>Gets or sets how long the ports stay open after <c>/readyz</c> starts to return 503.</summary>
    public TimeSpan StopDelay { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>Gets or sets how long pending requests may take to finish when the process stops.</summary>
    public TimeSpan DrainTime { get; set; } = TimeSpan.FromSeconds(20);

    /// <summary>Gets or sets the path of the Unix socket through which a new process takes over the ports; null for none.</summary>
    public string? TakeoverSocket { get; set; }

    public LogLevel LogLevel { get; set; } = LogLevel.Information;
}
