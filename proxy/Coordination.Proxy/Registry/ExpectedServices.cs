using Coordination.Formats;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>
/// Records in the store the services that have lost their last instance, and follows these records. So all proxies, also new ones,
/// respond with 503 until the service returns or is retired, and the verdict knows it. Any proxy writes; two loops for each registry.
/// </summary>
internal sealed class ExpectedServices(
    RegistrySet registries,
    RegistryView view,
    AppliedConfig applied,
    IOptions<CoordinationProxyOptions> options,
    TimeProvider time,
    ILogger<ExpectedServices> logger) : BackgroundService
{
    /// <summary>The time between two attempts without permission. Each attempt is an entry in the server's audit log.</summary>
    private static readonly TimeSpan RefusedPause = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan StartWaitMax = TimeSpan.FromSeconds(2);

    private readonly Records[] _records =
        options.Value.RouteKeep == Timeout.InfiniteTimeSpan ? [.. registries.Writable.Select(static one => new Records(one))] : [];

    /// <summary>Delays the opening of the ports briefly, so that the first requests for a stopped service get no 404.</summary>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await base.StartAsync(cancellationToken);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(StartWaitMax);
        await Task.WhenAll(_records.Where(one => applied.Complete.IsCompleted && view.CopyOf(one.Registry.Name).Current.IsLive)
            .Select(async one =>
            {
                await one.Changed.WaitUntilAsync(() => one.Keys is not null || one.IsDenied, limit.Token);
                await applied.Changed.WaitUntilAsync(
                    () => applied.Plan.Snapshot.RemovedServices.Count >= view.Known?.Snapshot.RemovedServices.Count, limit.Token);
            })).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(_records.Select(records => RunAsync(records, stoppingToken)));

    private async Task RunAsync(Records records, CancellationToken stoppingToken)
    {
        await ReportKeys.WaitUntilLiveAsync(applied, records.Registry, stoppingToken);
        await Task.WhenAll(
            RepeatAsync("follow", FollowAsync), options.Value.PublishesStatus ? RepeatAsync("record", WriteAsync) : Task.CompletedTask);

        Task RepeatAsync(string verb, Func<Records, CancellationToken, Task> work) =>
            new RetryLoop($"{verb} the stopped services of {records.Registry.Label}", advice: "", logger, time).RunAsync(
                async token =>
                {
                    try
                    {
                        await work(records, token);
                    }
                    catch (RequestRefusedException denied) when (denied.Error == CoordinationError.PermissionDenied)
                    {
                        // The routes then end after RemovedService.KeepDefault.
                        records.IsDenied = true;
                        if (records.Keys is null)
                        {
                            GetExpected(records).ForEach(service => view.SetExpected(service, null));
                        }

                        records.Changed.Raise();
                        await Task.Delay(Backoff.Spread(RefusedPause), time, token);
                    }
                },
                stoppingToken);
    }

    private async Task FollowAsync(Records records, CancellationToken cancellationToken)
    {
        await foreach (var change in PrefixFeed.FollowAsync(records.Registry.Root, records.Prefix, cancellationToken))
        {
            // A new feed omits earlier deletions, including those since the state file was written.
            var known = records.Keys?.KeyValues.Select(static key => key.Key)
                ?? GetExpected(records).Select(service => (Key)(records.Prefix + registries.Names.Split(service).Service));
            foreach (var key in change.Changes.Select(static one => one.Key).Union(known.Where(key => change.Keys.Find(key) is null)))
            {
                var service = RegistryState.Qualify(records.NameOf(key), records.Registry.Name);
                var record = change.Keys.Find(key) is { } stored ? ExpectedService.Find(stored.Value.Bytes.Span) : null;
                if (records.NameOf(key).Length > 0 && registries.Names.Split(service).Registry == records.Registry.Name)
                {
                    view.SetExpected(service, record is null ? null : RemovedService.Of(service, record));
                }
            }

            records.Keys = change.Keys;
            records.Changed.Raise();
        }
    }

    private List<string> GetExpected(Records records) =>
    [
        .. from one in (view.Known?.Snapshot ?? RegistrySnapshot.Empty).RemovedServices
           where one.Value.IsExpected && registries.Names.Split(one.Key).Registry == records.Registry.Name
           select one.Key,
    ];

    private async Task WriteAsync(Records records, CancellationToken cancellationToken)
    {
        await records.Changed.WaitUntilAsync(() => records.Keys is not null, cancellationToken);
        HashSet<RemovedService> written = [];
        while (true)
        {
            var (next, plan, keys) = (Task.WhenAny(applied.Changed.Next, records.Changed.Next), applied.Plan, records.Keys!.KeyValues);
            written.IntersectWith(plan.Snapshot.RemovedServices.Values);
            var unrecorded = plan.Snapshot.RemovedServices.Where(one => !one.Value.IsExpected && !written.Contains(one.Value)
                && registries.Names.Split(one.Key).Registry == records.Registry.Name
                && (one.Value.Instances.Values.Any(static last => last.Port != 0) || IsRouted(plan, one.Key)));
            foreach (var (service, removed) in unrecorded.Take(ExpectedKeys.ServicesMax - keys.Count))
            {
                await records.AddAsync(registries.Names.Split(service).Service, removed.ToRecord(), cancellationToken);
                written.Add(removed);
            }

            foreach (var key in keys.Where(
                key => plan.Snapshot.Services.ContainsKey(RegistryState.Qualify(records.NameOf(key.Key), records.Registry.Name))))
            {
                await records.RemoveAsync(key, cancellationToken);
            }

            await next.WaitAsync(cancellationToken);
        }
    }

    private bool IsRouted(ProxyPlan plan, string service) => plan.Routes.Select(static route => route.ClusterId)
        .Concat(options.Value.TcpRoutes.Select(static route => TcpSelection.Find(route.Service)!.Service))
        .Contains(service, StringComparer.OrdinalIgnoreCase);

    /// <summary>The records of one registry. A proxy's copy can lag, so the store confirms the instances before each change.</summary>
    private sealed class Records(ServedRegistry registry)
    {
        private readonly ServiceRegistry _services = new(registry.Root, registry.Prefix, logger: null);

        public ServedRegistry Registry => registry;

        public string Prefix { get; } = new ExpectedKeys(registry.Prefix).Services;

        public CacheSnapshot? Keys { get; set; }

        public bool IsDenied { get; set; }

        public ChangeSignal Changed { get; } = new();

        public string NameOf(Key key) => key.ToString()[Prefix.Length..];

        public async Task AddAsync(string service, ExpectedService record, CancellationToken cancellationToken)
        {
            if (await _services.GetInstancesAsync(service, InstanceFilter.All, cancellationToken) is [])
            {
                await registry.Root.KeyValues.PutAsync(Prefix + service, record.Write(), cancellationToken: cancellationToken);
            }
        }

        public async Task RemoveAsync(KeyValue record, CancellationToken cancellationToken)
        {
            if (await _services.GetInstancesAsync(NameOf(record.Key), InstanceFilter.All, cancellationToken) is not [])
            {
                await registry.Root.KeyValues.When(Condition.ModRevision(record.Key, Comparison.Equal, record.ModRevision))
                    .Then(Operation.Delete(record.Key)).CommitAsync(cancellationToken);
            }
        }
    }
}
