using System.Diagnostics.Metrics;
using System.Net;

namespace Coordination.Discovery;

/// <summary>Counts replies. Thread-safe.</summary>
internal sealed class DnsMetrics
{
    private const string Label = "result";

    private static readonly KeyValuePair<string, object?> Limited = new(Label, "limited");
    private static readonly KeyValuePair<string, object?> Forwarded = new(Label, "forwarded");
    private static readonly KeyValuePair<string, object?> BadVersion = new(Label, "BADVERS");

    /// <summary>The names of the first codes, as other DNS tools write them.</summary>
    private static readonly KeyValuePair<string, object?>[] Results =
    [
        .. new[] { "NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED" }
            .Select(code => KeyValuePair.Create(Label, (object?)code)),
    ];

    private readonly Counter<long> _replies;

    public DnsMetrics(IMeterFactory meters) => _replies = meters.Create("Coordination.Discovery").CreateCounter<long>(
        "coordination_dns_replies_total", null,
        "DNS replies by their code. 'forwarded' came from a resolver, and 'limited' exceeded the rate limit.");

    public void OnReply(DnsResponseCode code) =>
        _replies.Add(1, code == DnsMessage.BadVersion ? BadVersion : Results[(int)code]);

    public void OnLimited() => _replies.Add(1, Limited);

    public void OnForwarded() => _replies.Add(1, Forwarded);
}
