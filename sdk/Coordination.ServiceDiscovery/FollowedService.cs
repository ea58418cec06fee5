using Microsoft.Extensions.Logging;

namespace Coordination.ServiceDiscovery;

/// <summary>
/// Selects the instances of one service that get requests, from a copy of that part of the registry, until it is disposed. Ejected
/// instances are left out. The own zone comes first, then other zones, then other sites. Thread-safe.
/// </summary>
internal sealed class FollowedService : IDisposable
{
    /// <summary>The time for which the last usable instances stay in use after they have become critical.</summary>
    public static readonly TimeSpan InstancesKeep = TimeSpan.FromSeconds(15);

    /// <summary>The interval at which the weights change while traffic returns to the local site.</summary>
    private static readonly TimeSpan ReturnStep = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan SearchInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan DomainSearchInterval = TimeSpan.FromSeconds(30);

    /// <summary>The maximum JIT time that is subtracted from the wait.</summary>
    private static readonly TimeSpan CompilationMax = TimeSpan.FromSeconds(15);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly RegistryCopy _copy;
    private readonly TimeProvider _time;
    private readonly FollowedSites _sites;
    private readonly SavedServices? _saved;
    private readonly Func<CancellationToken, Task<string?>> _findSpelling;
    private readonly long _began;
    private readonly Func<TimeSpan> _getCompilationTime;
    private readonly TimeSpan _compiledBefore;

    private IReadOnlyList<ServiceInstance> _instances = [];

    /// <summary>The local instances, including the critical ones.</summary>
    private IReadOnlyList<ServiceInstance> _registered = [];
    private (SiteStatus Local, RemoteService[] Remote) _siteView = (SiteStatus.Active, []);
    private SiteShares? _shares;
    private ServiceSplit? _split;
    private bool _isStepPending;
    private int _updates;
    private (bool HasElection, ServiceInstance? Leader) _election;
    private volatile string _spelling;
    private volatile CancellationTokenSource? _following;
    private volatile ServiceState _state = ServiceState.Of(instances: null);

    public FollowedService(
        CoordinationNamespace store, string prefix, string name, FollowedSites sites, SplitFollower splits, SavedServices? saved,
        ILogger logger, TimeProvider time, Func<TimeSpan> getCompilationTime)
    {
        (_sites, _saved) = (sites, saved);
        Observed = new ObservedInstances(new AddressGuard(store.Leases.ReadRemainingAsync, time), time);
        (_getCompilationTime, _compiledBefore) = (getCompilationTime, getCompilationTime());
        _copy = new RegistryCopy(string.Empty, prefix, RegistryCopy.KeepDefault, time, logger);
        _time = time;
        Name = _spelling = name;
        _began = time.GetTimestamp();
        _findSpelling = token => ServiceSpelling.FindAsync(store, prefix, name, token);
        var selection = new RetryLoop($"update the endpoints of {name}", advice: "", logger, time);
        sites.Changed += OnSitesChanged;
        _ = Task.Run(() => Task.WhenAll(
            FollowAsync(store, splits, logger), SearchAsync(), selection.RunAsync(SelectAsync, _stopping.Token),
            Observed.Guard.RunAsync(_stopping.Token)));
    }

    public string Name { get; }

    /// <summary>Gets a value that indicates whether the name has a dot. It is then rarely a service.</summary>
    public bool IsDomain => Name.Contains('.', StringComparison.Ordinal);

    /// <summary>
    /// Gets the time since the instances were requested, minus the JIT time. A cold process on a busy machine can compile for seconds
    /// before it sends its first request.
    /// </summary>
    public TimeSpan Silence =>
        _time.GetElapsedTime(_began) - new TimeSpan(Math.Min((_getCompilationTime() - _compiledBefore).Ticks, CompilationMax.Ticks));

    public ServiceState State => _state;

    public ObservedInstances Observed { get; }

    /// <summary>Gets or sets the number of providers that use the service. Guarded by the lock of <see cref="FollowedRegistry"/>.</summary>
    public int Users { get; set; }

    /// <summary>Records the outcome of an attempt, and applies an ejection.</summary>
    /// <param name="target">The instance.</param>
    /// <param name="outcome">The outcome.</param>
    /// <param name="isBalanced">Whether any instance could have got the request.</param>
    /// <param name="now">The time.</param>
    public void Count(CallTarget target, CallOutcome outcome, bool isBalanced, TimeSpan now)
    {
        if (Observed.Count(target, outcome, isBalanced, _state, now) is { } length)
        {
            _ = EjectAsync(target.State, length);
        }
    }

    /// <summary>Uses the instances in the state file, unless the registry has responded.</summary>
    public void Restore()
    {
        if (_saved?.Find(Name) is { } saved)
        {
            Update(() =>
            {
                if (_updates == 0)
                {
                    SetLocked([.. saved.Instances.Select(static one => one.ToInstance())], saved.Split is null ? null : new(saved.Split));
                }
            });
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _sites.Changed -= OnSitesChanged;
        _stopping.Cancel();
    }

    private async Task FollowAsync(CoordinationNamespace store, SplitFollower splits, ILogger logger)
    {
        while (!_stopping.IsCancellationRequested)
        {
            _following = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
            var follower = new RegistryFollower(_copy, store, _time, logger) { Service = _spelling, Splits = splits };
            await follower.RunAsync(_following.Token).ConfigureAwait(false);
        }
    }

    /// <summary>Polls for a service whose name differs only in case. The watch cannot detect such a registration.</summary>
    private async Task SearchAsync()
    {
        while (true)
        {
            await Task.Delay(IsDomain ? DomainSearchInterval : SearchInterval, _time, _stopping.Token).ConfigureAwait(false);
            if (Users > 0 && _copy.Current is { IsLive: true, Services.IsEmpty: true })
            {
                await TryRespellAsync().ConfigureAwait(false);
            }
        }
    }

    private async Task<bool> TryRespellAsync()
    {
        if (await _findSpelling(_stopping.Token).ConfigureAwait(false) is not { } found || found == _spelling)
        {
            return false;
        }

        _spelling = found;
        await _following!.CancelAsync().ConfigureAwait(false);
        return true;
    }

    private async Task SelectAsync(CancellationToken cancellationToken)
    {
        await foreach (var (registry, changed, _, isReload) in _copy.UpdatesAsync(cancellationToken).ConfigureAwait(false))
        {
            if (registry.Failure is ObjectDisposedException)
            {
                // The application has disposed the client.
                Dispose();
            }
            else if (registry.IsLive && (isReload || changed.Count > 0))
            {
                if (!_state.IsAnswered && registry.Services.IsEmpty && await TryRespellAsync().ConfigureAwait(false))
                {
                    continue;
                }

                Set([.. registry.Services.Values.SelectMany(static service => service.Values)]);
            }
            else if (!registry.IsLive && registry.Failure is { } failure)
            {
                Publish(() => ServiceState.Of(instances: null, failure));
            }
        }
    }

    private void Set(IReadOnlyList<ServiceInstance> all)
    {
        var split = _copy.Current.Splits.Find(Name);
        Observed.Guard.Update(Name, all, areNew: false);
        if (all.Count > 0 || !IsDomain || _saved?.Find(Name) is not null)
        {
            _saved?.Set(Name, all, split);
        }

        Update(() => SetLocked(all, split));
    }

    private void SetLocked(IReadOnlyList<ServiceInstance> all, ServiceSplit? split)
    {
        var leader = ServiceLeader.Find(all) is { Health: < InstanceHealth.Critical } healthy ? healthy : null;
        (_registered, _split, _election) = (all, split, (_election.HasElection || ServiceLeader.HasElection(all), leader));

        // The last instances stay in use unless another site has some. Deregistered ones do not: another service can have their address.
        IReadOnlyList<ServiceInstance> usable = [.. all.Where(InstanceFilter.Usable.Matches)];
        _instances = usable.Count > 0
            ? usable
            : [.. _instances.IntersectBy(all.Where(static one => !one.IsUnconfirmed).Select(PlaceOf), PlaceOf)];
        if (usable.Count == _instances.Count)
        {
            _updates++;
            return;
        }

        var last = _updates;
        _ = UpdateLaterAsync(InstancesKeep, () => _instances = _updates == last ? [] : _instances);

        static (string, string, int) PlaceOf(ServiceInstance one) => (one.Id, one.Address, one.Port);
    }

    private async Task EjectAsync(InstanceState instance, TimeSpan length)
    {
        Update(static () => { });

        // Timers can fire slightly early.
        for (var wait = length; instance.IsEjected(_time.GetMonotonic()); wait = ReturnStep)
        {
            await Task.Delay(wait, _time, _stopping.Token).ConfigureAwait(false);
        }

        Update(static () => { });
    }

    private async Task UpdateLaterAsync(TimeSpan delay, Action change)
    {
        await Task.Delay(delay, _time, _stopping.Token).ConfigureAwait(false);
        Update(change);
    }

    /// <summary>Changes the fields under the lock, and publishes the instances that can get requests.</summary>
    private void Update(Action change) => Publish(() =>
    {
        change();

        _siteView = (_sites.Current.LocalStatus, _sites.Current.Find(Name));
        Observed.Retain(_registered.Concat(_instances).Concat(_siteView.Remote.SelectMany(static site => site.Instances.Values)));

        // As in the proxy, a draining instance is better than a failed request.
        var reserve = _instances.Any(Observed.IsAvailable) ? [] : _registered.Where(IsReserve).ToList();
        var local = SelectLocked(reserve.Exists(Observed.IsAvailable) || _instances.Count == 0 ? reserve : _instances, _registered);
        var state = ServiceState.Of(_siteView.Remote.Length == 0 ? local : AddRemoteLocked(local));
        return state with
        {
            Local = local,
            Registered = _registered,
            Split = _split,
            HasElection = _election.HasElection,
            Leader = _election.Leader,
        };
    });

    private static bool IsReserve(ServiceInstance instance) =>
        instance is { IsDraining: true, IsUnconfirmed: false, Health: < InstanceHealth.Critical };

    private void OnSitesChanged()
    {
        lock (_lock)
        {
            if (_state.Instances is null
                || (_siteView.Local == _sites.Current.LocalStatus && _siteView.Remote.SequenceEqual(_sites.Current.Find(Name))))
            {
                return;
            }
        }

        Update(static () => { });
    }

    /// <summary>Returns the instances of one site without the ejected ones, or all of them if all are ejected.</summary>
    private IReadOnlyList<ServiceInstance> SelectLocked(IReadOnlyList<ServiceInstance> instances, IEnumerable<ServiceInstance> registered)
    {
        IReadOnlyList<ServiceInstance> usable = [.. instances.Where(Observed.IsAvailable)];
        return InstanceWeights.Weigh(usable.Count > 0 ? usable : instances, registered, _split, _sites.Zone);
    }

    private IReadOnlyList<ServiceInstance> AddRemoteLocked(IReadOnlyList<ServiceInstance> local)
    {
        var remote = _siteView.Remote;
        Level[] levels =
        [
            Level.Of(_registered, _siteView.Local, Observed.IsAvailable),
            .. remote.Select(site => Level.Of(site.Instances.Values, site.Status, Observed.IsAvailable)),
        ];
        _shares = new SiteShares(levels, _shares, _sites.Current.ReturnTime, _time);
        if (_shares.IsReturning && !_isStepPending)
        {
            _isStepPending = true;
            _ = UpdateLaterAsync(ReturnStep, () => _isStepPending = false);
        }

        var others = remote.Select(
            site => SelectLocked([.. site.Instances.Values.Where(InstanceFilter.Usable.Matches)], site.Instances.Values));
        return InstanceWeights.Combine([local, .. others], _shares);
    }

    private void Publish(Func<ServiceState> next)
    {
        ServiceState before;
        lock (_lock)
        {
            before = _state;
            _state = next();
        }

        before.Replaced.Cancel();
    }
}
