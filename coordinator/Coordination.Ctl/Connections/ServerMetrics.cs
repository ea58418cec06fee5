using System.Globalization;
using System.Net.Security;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Coordination.Client;

namespace Coordination.Ctl.Connections;

/// <summary>The metrics of a server at one moment, which it serves as text over HTTP.</summary>
internal sealed partial class ServerMetrics
{
    private const int TextBytesMax = 64 << 20;

    private readonly ILookup<string, MetricSample> _samples;

    /// <summary>Reads Prometheus' text format. Other lines are ignored.</summary>
    public ServerMetrics(string text) => _samples = text.Split('\n').Select(static line => Sample().Match(line))
        .Where(static match => double.TryParse(match.Groups["number"].ValueSpan, CultureInfo.InvariantCulture, out _))
        .ToLookup(static match => match.Groups["name"].Value, ReadSample);

    /// <summary>Gets the id of the server's cluster; null for a proxy, etcd and releases before 0.4.0.</summary>
    public string? Cluster { get; private init; }

    /// <summary>Gets the values of a metric.</summary>
    public IEnumerable<MetricSample> this[string name] => _samples[name];

    /// <summary>Returns the metrics of a server, or why they cannot be read.</summary>
    public static async Task<(ServerMetrics? Metrics, string Failure)> ReadAsync(Uri server, Connection connection)
    {
        using var handler = CreateHandler(EndpointAddress.FindSocketFile(server), connection.Tls);
        using var client = new HttpClient(handler) { MaxResponseContentBufferSize = TextBytesMax, Timeout = Timeout.InfiniteTimeSpan };
        using var limit = new CancellationTokenSource(connection.Timeout);
        var root = server.Scheme switch { "unix" => new Uri("http://localhost"), "unixs" => new Uri("https://localhost"), _ => server };
        try
        {
            client.DefaultRequestHeaders.Add(ClusterGuard.Header, ClusterGuard.Any);
            using var response = await client.GetAsync(new Uri(root, "/metrics"), limit.Token);
            var text = await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(limit.Token);
            var cluster = response.Headers.TryGetValues(ClusterGuard.Header, out var values) ? values.First().Split(';')[0] : null;
            return (new ServerMetrics(text) { Cluster = cluster }, "");
        }
        catch (HttpRequestException failure)
        {
            return (null, CallFailure.ReasonOf(failure));
        }
        catch (OperationCanceledException)
        {
            return (null, "no response in time");
        }
    }

    /// <summary>Returns the sum of a metric's values; null if the server does not have it.</summary>
    public double? Find(string name) => _samples.Contains(name) ? _samples[name].Sum(static sample => sample.Value) : null;

    private static SocketsHttpHandler CreateHandler(string? socketFile, SslClientAuthenticationOptions? tls)
    {
        var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false };
        handler.SslOptions = tls ?? handler.SslOptions;
        if (socketFile is not null)
        {
            handler.ConnectCallback = (_, cancellationToken) =>
                Endpoint.ConnectAsync(new UnixDomainSocketEndPoint(socketFile), tls: null, host: "", cancellationToken);
        }

        return handler;
    }

    private static MetricSample ReadSample(Match match)
    {
        Dictionary<string, string> labels = [];
        foreach (var (label, text) in match.Groups["label"].Captures.Zip(match.Groups["text"].Captures))
        {
            labels[label.Value] = Escape().Replace(text.Value, static escape => escape.Value is @"\n" ? "\n" : escape.Value[1..]);
        }

        return new MetricSample(labels, double.Parse(match.Groups["number"].ValueSpan, CultureInfo.InvariantCulture));
    }

    [GeneratedRegex("""^(?<name>\w+)(\{((?<label>\w+)="(?<text>(?>[^"\\]+|\\.)*)",?)*\})? (?<number>\S+)""")]
    private static partial Regex Sample();

    [GeneratedRegex(@"\\.")]
    private static partial Regex Escape();
}
