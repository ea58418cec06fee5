using System.Diagnostics.Metrics;
using Coordination.Applications;
using Coordination.StateMachine.Applications;

namespace Coordination.Api.Applications;

/// <summary>Publishes what each application uses on this member.</summary>
internal static class UsageMetrics
{
    public static void Observe(IMeterFactory meters, ApplicationAccounts accounts, UsageService usage)
    {
        var meter = meters.Create(NodeMeter.Name);
        meter.CreateObservableGauge(
            "coordination_application_usage", () => Measure((application, kind) => usage.Measure(application, kind)), null,
            "What an application uses of a budget, as a number or in bytes.");
        meter.CreateObservableGauge(
            "coordination_application_budget", () => Measure(static (application, kind) => application.FindLimit(kind)), null,
            "The limit of an application's budget, if it has one.");
        meter.CreateObservableCounter(
            "coordination_application_refusals_total", () => Measure((application, kind) => accounts.Get(application).CountRefusals(kind)),
            null, "Requests that were refused because their application has used up a budget.");
        meter.CreateObservableCounter(
            "coordination_application_requests_total",
            () => accounts.Applications.Values.Select(one => new Measurement<long>(accounts.Get(one).Requests, LabelOf(one))), null,
            "Calls and streams that an application has started.");

        IEnumerable<Measurement<long>> Measure(Func<StoredApplication, BudgetKind, long?> find) =>
            from application in accounts.Applications.Values
            from kind in UsageService.Kinds
            let value = find(application, kind)
            where value is not null
            select new Measurement<long>(value.Value, LabelOf(application), new("budget", Budget.NameOf(kind)));
    }

    private static KeyValuePair<string, object?> LabelOf(StoredApplication application) => new("application", application.Name);
}
