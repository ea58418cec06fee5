namespace Coordination.Proxy;

/// <summary>
/// Publishes a new plan when the view has changed. Changes are debounced: it waits until nothing has changed for
/// <see cref="DebounceQuiet"/>, but at most for <see cref="DebounceMax"/>. One loop.
/// </summary>
internal sealed partial class PlanApplier(
    RegistryView view, ProxyPlanner planner, PlanValidator validator, ProxyConfigSource source, StatePersistence state, TimeProvider time,
    ILogger<PlanApplier> logger)
{
    public static readonly TimeSpan DebounceQuiet = TimeSpan.FromMilliseconds(25);
    public static readonly TimeSpan DebounceMax = TimeSpan.FromMilliseconds(200);

    private readonly RefusalLog _refusals = new(logger, time);

    /// <summary>
    /// Applies the state file. This must run before the first request to a store, so that a store that lost data is recognized.
    /// </summary>
    public async Task RestoreAsync()
    {
        if (state.Find() is { } known)
        {
            view.Restore(known);
            await ApplyAsync();
        }
    }

    /// <summary>Applies changes until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (await view.Changed.WaitToReadAsync(cancellationToken))
        {
            await DebounceAsync(cancellationToken);
            await ApplyAsync();
        }
    }

    /// <summary>
    /// Publishes the known state. It waits for both the instances and the document: without the document, the default routes of protected
    /// services would be open.
    /// </summary>
    public async Task ApplyAsync()
    {
        if (view.Known is not var (snapshot, isLive) || snapshot is { IsDocumentKnown: false, IsDocumentDenied: false }
            || await FindPlanAsync(snapshot) is not { } plan)
        {
            return;
        }

        _refusals.Write(plan.Refusals);
        source.Publish(plan);
        Log.Published(logger, plan.Routes.Count, plan.Clusters.Count);
        if (isLive)
        {
            state.Keep(snapshot);
        }
    }

    /// <summary>Returns the plan; null if planning failed.</summary>
    private async Task<ProxyPlan?> FindPlanAsync(RegistrySnapshot snapshot)
    {
        try
        {
            return await validator.ValidateAsync(planner.Plan(snapshot));
        }
        catch (Exception fault)
        {
            // Any client can write to a registry. An unexpected value must not stop this loop: the previous plan stays until the next
            // change.
            Log.NoPlan(logger, fault);
            return null;
        }
    }

    private async Task DebounceAsync(CancellationToken cancellationToken)
    {
        var begin = time.GetTimestamp();
        while (view.Changed.TryRead(out _) && time.GetElapsedTime(begin) < DebounceMax)
        {
            await Task.Delay(DebounceQuiet, time, cancellationToken);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7022, Level = LogLevel.Error, Message = "cannot create a plan from the registry; the previous one stays in force")]
        public static partial void NoPlan(ILogger logger, Exception fault);

        [LoggerMessage(EventId = 7021, Level = LogLevel.Debug, Message = "published {Routes} routes to {Services} services")]
        public static partial void Published(ILogger logger, int routes, int services);
    }
}
