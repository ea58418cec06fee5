namespace Coordination.Formats;

/// <summary>Turns the reports of proxies into findings. A problem that several proxies report is one finding.</summary>
internal static class ProxyRules
{
    private const string CertificateAdvice = "The console's page Proxy and the page /admin of a proxy show the next attempt.";

    /// <summary>Returns whether too many requests fail.</summary>
    public static bool IsFailing(long requests, long errors) => errors > AttentionLimits.FailedShare * requests;

    public static IEnumerable<Finding> Run(IReadOnlyList<(string Proxy, ProxyReport Report)> proxies, DateTimeOffset now)
    {
        // Any user with permission can write a report, so a list can contain null.
        IEnumerable<(string Proxy, T Item)> All<T>(Func<ProxyReport, IEnumerable<T>?> items) =>
            proxies.SelectMany(one => (items(one.Report) ?? []).OfType<T>().Select(item => (one.Proxy, item)));

        string Where<T>(IEnumerable<(string Proxy, T Item)> reports) =>
            reports.Select(static one => one.Proxy).Distinct().ToList() is var names && names is [var only]
                ? $"proxy {only}"
                : $"{names.Count} proxies";

        return
        [
            .. from one in All(static report => report.Failing)
               where IsFailing(one.Item.Requests, one.Item.Errors)
               group one by one.Item.Service into service
               select RequestsFail([.. service.Select(static one => one.Item)], Where(service)),
            .. from one in All(static report => report.Ejected)
               group one by (one.Item.Service, one.Item.Id) into instance
               select IsEjected(instance.First().Item, Where(instance)),
            .. from one in All(static report => report.Issuers)
               group one by one.Item.Issuer into issuer
               select IssuerFails(issuer.First().Item, Where(issuer)),
            .. FindRefusals(proxies.Select(static one => one.Report).MaxBy(static report => report.Refused)),
            .. from one in All(static report => report.StaleSites)
               group one by one.Item into site
               select SiteIsStale(site.Key, Where(site)),
            .. from one in proxies
               where one.Report.LostInstances > 0
               select Finding.Critical(
                   Problem.ProxyRegistryLostInstances, one.Proxy,
                   $"The proxy {one.Proxy} still uses {one.Report.LostInstances} instances that its registry has lost.",
                   "Let the services register again. The proxy drops these instances after --keep-forgotten."),
            .. All<ReportedCertificate>(static report => [report.Certificate!])
                .Select(one => ClusterRules.FindExpiring(Problem.ProxyCertificateExpires, one.Proxy, one.Item.File, one.Item.Until - now))
                .OfType<Finding>(),
            .. All(static report => report.AutomaticCertificates).SelectMany(one => OfHost(one.Item, now))
                .DistinctBy(static finding => (finding.Problem, finding.Subject)),
        ];
    }

    /// <summary>Returns the problems of an automatic certificate. The first order of a host is not one until it fails.</summary>
    public static IEnumerable<Finding> OfHost(ReportedHost host, DateTimeOffset now)
    {
        var left = host.Until > now && host.From < host.Until ? (host.Until.Value - now) / (host.Until.Value - host.From!.Value) : 0;
        if (left < AttentionLimits.LifetimeLeftShare && host is not { Until: null, Error: null })
        {
            var summary = left > 0
                ? $"The certificate of {host.Host} has only {(int)Math.Round(left * 100)} % of its lifetime left."
                : $"There is no valid certificate for {host.Host}.";
            yield return Finding.Critical(Problem.ProxyCertificateIsNotRenewed, host.Host, summary, CertificateAdvice) with
            {
                Page = "operations/certificates.md",
            };
        }

        if (host.Error is { } error)
        {
            var summary = $"Proxies cannot get a certificate for {host.Host}: {error.TrimEnd('.')}.";
            yield return Finding.Warning(Problem.ProxyCertificateOrderFails, host.Host, summary, CertificateAdvice) with
            {
                Page = "operations/certificates.md",
            };
        }
    }

    public static Finding Rejected(ReportedRefusal refusal) => new(
        IsCritical: refusal.Service is not null, Problem.ProxyRejectsDeclaration, refusal.Service ?? "",
        refusal.Service is null
            ? $"Proxies found an error in {refusal.Subject} ({refusal.Source}): {refusal.Reason}"
            : $"Proxies rejected {refusal.Subject}: {refusal.Reason}",
        $"Correct the declaration in {refusal.Source}.");

    private static Finding RequestsFail(FailingService[] reports, string where)
    {
        var (errors, requests) = (reports.Sum(static one => (double)one.Errors), reports.Sum(static one => (double)one.Requests));
        var cause = reports.MaxBy(static one => one.Errors)!.Cause is { } text ? $" The last one got {text.TrimEnd('.')}." : "";
        return Finding.Critical(
            Problem.ProxyRequestsFail, reports[0].Service,
            $"{errors:0} of {requests:0} requests for {reports[0].Service} failed at {where}.{cause}",
            "Read the log of the service. Its page in the console shows which instances and versions fail.");
    }

    private static Finding IsEjected(EjectedInstance instance, string where) => Finding.Warning(
        Problem.ProxyEjectsInstance, instance.Service,
        $"The instance {instance.Service}/{instance.Id} is ejected at {where}, because {instance.Reason}.",
        "Read its log, and restart or drain it. It gets requests again when it has recovered.") with
    {
        Page = "reference/instance-choice.md",
    };

    private static Finding IssuerFails(FailingIssuer issuer, string where) => Finding.Critical(
        Problem.ProxyIssuerFails, issuer.Issuer, $"Tokens of the issuer {issuer.Issuer} are refused at {where}: {issuer.Reason}",
        "Check the spelling of the issuer in the access rule, and that the proxies can reach it.") with
    {
        Page = "reference/proxy-access.md",
    };

    private static Finding SiteIsStale(string site, string where) => Finding.Warning(
        Problem.ProxySiteIsStale, site, $"The site {site} is stale at {where}: its registry does not respond, so failover to it can fail.",
        "Check the cluster of that site, and the network to it.") with
    {
        Page = "operations/far-sites.md",
    };

    /// <summary>Proxies read the same declarations, so the one with the most refusals stands for all.</summary>
    private static Finding[] FindRefusals(ProxyReport? report)
    {
        Finding[] listed = [.. (report?.Refusals ?? []).OfType<ReportedRefusal>().Select(Rejected)];
        return report?.Refused - listed.Length is > 0 and var others
            ?
            [
                .. listed,
                Finding.Warning(
                    Problem.ProxyRejectsDeclaration, "", $"Proxies rejected {others} {(listed.Length > 0 ? "more " : "")}declarations.",
                    "The console's page Proxy and the page /admin of a proxy list them."),
            ]
            : listed;
    }
}
