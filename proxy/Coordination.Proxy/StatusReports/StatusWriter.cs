using System.Globalization;
using System.Text.Json;

namespace Coordination.Proxy;

/// <summary>Writes the state of the proxy for the store, from the <c>/admin</c> report and the measured requests. One caller.</summary>
internal sealed class StatusWriter(AdminView view, InstanceFigures requests, RequestHistory history)
{
    /// <summary>The maximum length of the document in bytes. Of larger ones, the end of each list is left out.</summary>
    public const int LengthMax = 256 * 1024;

    /// <summary>The maximum number of routes, of services, of refusals, and of the instances of all services.</summary>
    private const int MembersMax = 1_000;

    /// <summary>The maximum number of versions, and of shares, of one service.</summary>
    private const int GroupsMax = 20;

    private const int SummaryRefusalsMax = 3;
    private const int SummaryCertificatesMax = 3;
    private const int ReasonLengthMax = 300;
    private const string AnyRest = "/{**rest}";

    public byte[] Write()
    {
        var (time, figures) = requests.Read();
        return Write(view.Report(), Math.Round(time.TotalSeconds), figures);
    }

    /// <summary>Returns the short form. Any thread.</summary>
    public byte[] Summarize() => Summarize(view.Report(), history.Read());

    public static byte[] Write(AdminReport report, double seconds, IReadOnlyDictionary<RequestReceiver, OutcomeCounts> figures)
    {
        for (var membersMax = MembersMax; ; membersMax /= 2)
        {
            var document = Create(report, seconds, figures, membersMax);
            var bytes = JsonSerializer.SerializeToUtf8Bytes(document, StatusJson.Default.StatusDocument);
            if (bytes.Length <= LengthMax || membersMax == 0)
            {
                return bytes;
            }
        }
    }

    private static byte[] Summarize(AdminReport report, (long Requests, long Errors)[] minutes) => JsonSerializer.SerializeToUtf8Bytes(
        new StatusSummary(
            [.. minutes.Select(minute => minute.Requests)], [.. minutes.Select(minute => minute.Errors)], report.Refusals.Count,
            DescribeRefusals(report, SummaryRefusalsMax),
            report.Connections.Certificates.MinBy(certificate => certificate.Until) is { } first
                ? new StatusCertificate(first.Subject, first.Until)
                : null)
        {
            AutomaticCertificates = DescribeCertificates(report, SummaryCertificatesMax),
        },
        StatusJson.Default.StatusSummary);

    private static StatusDocument Create(
        AdminReport report, double seconds, IReadOnlyDictionary<RequestReceiver, OutcomeCounts> figures, int membersMax)
    {
        var instancesMax = Math.Max(1, membersMax / Math.Max(1, Math.Min(report.Services.Count, membersMax)));
        var byService = figures.ToLookup(entry => entry.Key.Service, StringComparer.OrdinalIgnoreCase);
        var unrouted = new UnroutedServices(report);

        // If the list is shortened, the busiest services stay.
        StatusService[] services =
        [
            .. report.Services.OrderByDescending(service => byService[service.Name].Sum(entry => entry.Value.Requests)).Take(membersMax)
                .Select(service => Describe(
                    service, byService[service.Name].ToLookup(entry => entry.Key.Instance, entry => entry.Value),
                    unrouted.FindReason(service), instancesMax)),
        ];
        return new StatusDocument(
            report.DocumentKey, report.DocumentVersion, seconds,
            report.Routes.Count <= membersMax && report.Services.Count <= membersMax && report.Refusals.Count <= membersMax
                && services.All(service => service.Instances.Count == service.Total),
            [.. report.Routes.Take(membersMax).Select(Describe)], services, DescribeRefusals(report, membersMax))
        {
            AutomaticCertificates = DescribeCertificates(report, membersMax),
        };
    }

    private static AutomaticCertificate[]? DescribeCertificates(AdminReport report, int max) =>
        report.Connections.AutomaticCertificates is { Count: > 0 } all ? [.. all.Take(max)] : null;

    /// <summary>Rejected routes come first, since they cost requests.</summary>
    private static StatusRefusal[] DescribeRefusals(AdminReport report, int max) =>
    [
        .. report.Refusals.OrderBy(refusal => refusal.Service is null).Take(max)
            .Select(refusal => new StatusRefusal(
                Shorten(refusal.Subject), Shorten(refusal.Source), Shorten(refusal.Reason), refusal.Service)),
    ];

    private static StatusRoute Describe(AdminRoute route)
    {
        var path = route.Path.EndsWith(AnyRest, StringComparison.Ordinal) ? route.Path[..^AnyRest.Length] : route.Path;
        return new StatusRoute(route.Service, path.Length == 0 ? "/" : path, route.Hosts, route.Methods, route.Headers);
    }

    private static StatusService Describe(
        AdminService service, ILookup<string?, OutcomeCounts> byInstance, string? unrouted, int instancesMax)
    {
        OutcomeCounts Sum(IEnumerable<AdminInstance> instances) => OutcomeCounts.Sum(instances.SelectMany(one => byInstance[one.Id]));

        var all = OutcomeCounts.Sum(byInstance.SelectMany(figures => figures));
        StatusGroup[] versions =
        [
            .. service.Instances.GroupBy(instance => instance.Version).Take(GroupsMax)
                .Select(version => Describe(version.Key, null, Sum(version))),
        ];
        var shares = service.Policy.Split?.Take(GroupsMax)
            .Select(share => Describe(share.Version, share.Tag, Sum(service.Instances.Where(instance => instance.Share == share))));
        return new StatusService(
            service.Name, service.Instances.Count, service.Instances.Count(instance => instance.IsUsed), all.Requests, all.Errors,
            DurationsOf(all), [.. service.Instances.OrderBy(one => one.IsUsed).Take(instancesMax).Select(one => Describe(one, Sum([one])))],
            unrouted is null ? null : Shorten(unrouted), versions.Length > 1 ? versions : null, shares?.ToList());
    }

    private static StatusGroup Describe(string? version, string? tag, OutcomeCounts figures) =>
        new(version, tag, figures.Requests, figures.Errors, DurationsOf(figures));

    private static StatusInstance Describe(AdminInstance instance, OutcomeCounts figures) => new(
        instance.Id, instance.Address, instance.Version, instance.IsUsed, [.. instance.Reasons.Select(Shorten)], figures.Requests,
        figures.Errors);

    private static Dictionary<string, long> DurationsOf(OutcomeCounts figures) =>
        figures.Durations.Select((count, place) => (Limit: InstanceFigures.Limits[place], Count: count)).Where(entry => entry.Count > 0)
            .ToDictionary(entry => entry.Limit.ToString(CultureInfo.InvariantCulture), entry => entry.Count);

    private static string Shorten(string text) => text.Length <= ReasonLengthMax ? text : $"{text[..ReasonLengthMax]}...";
}
