namespace Coordination.Ctl.Doctor;

/// <summary>Finds the problems of a discovery proxy.</summary>
internal static class ProxyChecks
{
    private const string Requests = "coordination_proxy_requests_total";

    public static IEnumerable<Finding> Run(ObservedServer proxy) => proxy.Responds
        ? [
            .. FindFailures(proxy),
            .. from kept in proxy.Now["coordination_proxy_kept_instances"]
               where kept.Value > 0
               select Finding.Critical(
                   Problem.ProxyRegistryLostInstances, proxy.Name,
                   $"The proxy {proxy.Name} still uses {(long)kept.Value} instances that the registry {kept["registry"]} has lost.",
                   "Let the services register again. The proxy drops these instances after --keep-forgotten."),
            .. SecurityChecks.FindExpiring(
                proxy, Problem.ProxyCertificateExpires, "coordination_proxy_certificate_expiry_seconds", label: "certificate"),
            .. FindCertificateProblems(proxy),
        ]
        : [
            Finding.Warning(
                Problem.NotExamined, proxy.Name, $"The proxy {proxy.Name} does not respond: {proxy.Failure}.",
                "Start it. --proxies needs the address of its admin port."),
        ];

    private static IEnumerable<Finding> FindCertificateProblems(ObservedServer proxy)
    {
        const string Advice = "The console's page Proxy and the page /admin of the proxy show the error and the next attempt.";
        var late =
            from left in proxy.Now["coordination_proxy_acme_lifetime_left_ratio"]
            where left.Value < AttentionLimits.LifetimeLeftShare
            select Finding.Critical(
                Problem.ProxyCertificateIsNotRenewed, proxy.Name,
                left.Value > 0
                    ? $"The certificate of {left["host"]} at {proxy.Name} has only {(int)(left.Value * 100)} % of its lifetime left."
                    : $"The proxy {proxy.Name} has no valid certificate for {left["host"]}.",
                Advice);
        var failing =
            from failures in proxy.Now["coordination_proxy_acme_failures"]
            select Finding.Warning(
                Problem.ProxyCertificateOrderFails, proxy.Name,
                $"The proxy {proxy.Name} cannot get a certificate for {failures["host"]} ({failures["reason"]}).", Advice);
        return late.Concat(failing).Select(static finding => finding with { Page = "certificates.md" });
    }

    private static IEnumerable<Finding> FindFailures(ObservedServer proxy) =>
        from service in proxy.Now[Requests].Where(static sample => sample["code"] is ['5', ..]).Select(static sample => sample["service"])
            .Distinct()
        let failed = proxy.IncreaseOf(Requests, sample => sample["service"] == service && sample["code"] is ['5', ..])
        let all = proxy.IncreaseOf(Requests, sample => sample["service"] == service)
        where failed > AttentionLimits.FailedShare * all
        select Finding.Critical(
            Problem.ProxyRequestsFail, proxy.Name, $"{(long)failed} of {(long)all} requests for {service} failed at {proxy.Name}.",
            "The page /admin of the proxy lists the instances of the service, and why it does not use some of them.");
}
