namespace Coordination.Ctl.Doctor;

/// <summary>Makes a report from the metrics of a proxy in <c>--proxies</c>, which may not publish one in the store.</summary>
internal static class ProxyChecks
{
    private const string Requests = "coordination_proxy_requests_total";

    public static IEnumerable<Finding> Run(ObservedServer proxy) => proxy.Responds
        ? ProxyRules.Run([(proxy.Name, ReportOf(proxy))], proxy.ReadAt.To)
        : [
            Finding.Warning(
                Problem.NotExamined, proxy.Name, $"The proxy {proxy.Name} does not respond: {proxy.Failure}.",
                "Start it. --proxies needs the address of its admin port."),
        ];

    private static ProxyReport ReportOf(ObservedServer proxy) => new()
    {
        Failing =
        [
            .. from service in proxy.Now[Requests].Select(static sample => sample["service"]).Distinct()
               select new FailingService(
                   service, (long)proxy.IncreaseOf(Requests, sample => sample["service"] == service),
                   (long)proxy.IncreaseOf(Requests, sample => sample["service"] == service && sample["code"] is ['5', ..]), null),
        ],
        Refused = (int?)proxy.Now.Find("coordination_proxy_rejected_declarations"),
        Issuers =
        [
            .. from issuer in proxy.Now["coordination_proxy_issuer_failing"]
               select new FailingIssuer(issuer["issuer"], "the log of the proxy has the reason."),
        ],
        StaleSites =
        [
            .. from site in proxy.Now["coordination_proxy_site_stale"]
               where site.Value > 0 && site["site"].Length > 0
               select site["site"],
        ],
        LostInstances = (long?)proxy.Now.Find("coordination_proxy_kept_instances"),
        Certificate = proxy.Now["coordination_proxy_certificate_expiry_seconds"].OrderBy(static expiry => expiry.Value)
            .Select(expiry => new ReportedCertificate(expiry["certificate"], proxy.ReadAt.To + proxy.TimeUntil(expiry))).FirstOrDefault(),
        AutomaticCertificates =
        [
            // The metric has only the remaining share, so the times are those of a certificate for one day.
            .. from left in proxy.Now["coordination_proxy_acme_lifetime_left_ratio"]
               let until = proxy.ReadAt.To.AddDays(left.Value)
               select new ReportedHost(left["host"], until.AddDays(-1), until, null),
            .. from failures in proxy.Now["coordination_proxy_acme_failures"]
               select new ReportedHost(failures["host"], proxy.ReadAt.To, proxy.ReadAt.To.AddDays(1), failures["reason"]),
        ],
    };
}
