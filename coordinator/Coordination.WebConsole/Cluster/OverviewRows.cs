using Coordination.WebConsole.Components;
using Coordination.WebConsole.Keys;

namespace Coordination.WebConsole.Cluster;

/// <summary>The services, leaders and locks on the first page. A list is null if it could not be read.</summary>
internal static class OverviewRows
{
    public static IReadOnlyList<PanelRow>? OfServices(WorkloadState workload)
    {
        // Requests can fail although all instances are registered as healthy.
        var failing = ProxyRules.Run(workload.Proxies, DateTimeOffset.UtcNow)
            .Where(static finding => finding.Problem == Problem.ProxyRequestsFail).Select(static finding => finding.Subject).ToList();
        return !workload.HasServices ? null :
        [
            .. workload.Services.Select(service => OfService(service, failing.Contains(service.Name, StringComparer.OrdinalIgnoreCase)))
                .OrderBy(static row => row.Kind switch { "bad" => 0, "warning" => 1, _ => 2 }),
        ];
    }

    /// <summary>Returns the leaders of services, the missing ones first, and then those of other elections.</summary>
    public static IReadOnlyList<PanelRow>? OfLeaders(WorkloadState workload, WaiterList? elections)
    {
        var queues = elections?.Queues ?? [];
        return !workload.HasServices && elections is null ? null :
        [
            .. from service in workload.Services
               where service.HasElection
               orderby service.Leader.Length > 0
               select service.Leader.Length > 0
                   ? new PanelRow("good", service.Name, service.Leader, Concern.PageOf(service.Name))
                   : new PanelRow("bad", service.Name, "no leader", Concern.PageOf(service.Name)),
            .. from queue in queues
               let name = WaiterList.NameOf(queue)
               where !workload.Services.Any(service => service.HasElection && service.Name == name)
               select new PanelRow("good", name, KeyText.Write(queue[0].Key.Value), WaiterList.PageOf(queue)),
        ];
    }

    /// <summary>Returns the locks, those with the most waiters first.</summary>
    public static IReadOnlyList<PanelRow> OfLocks(IEnumerable<IReadOnlyList<Waiter>> locks) =>
    [
        .. locks.OrderByDescending(static queue => queue.Count).Select(static queue => new PanelRow(
            "good", WaiterList.NameOf(queue), WaiterList.Describe(queue), WaiterList.PageOf(queue))),
    ];

    private static PanelRow OfService(ServiceSummary service, bool isFailing) => new(
        isFailing || service.Problem is not null ? "bad" : service.Unhealthy > 0 ? "warning" : "good", service.Name,
        $"{(isFailing ? "requests fail, " : string.Empty)}{service.Instances - service.Unhealthy} of {service.Instances} healthy",
        Concern.PageOf(service.Name));
}
