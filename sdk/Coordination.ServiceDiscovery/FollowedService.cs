using Microsoft.Extensions.Logging;

namespace Coordination.ServiceDiscovery;

/// <summary>
/// Selects the instances of one service that get requests, from a copy of that part of the registry, until it is disposed. Instances that
/// accept no connection are left out for a while. Thread-safe.
/// </summary>
internal sealed class FollowedService : IDisposable
{
    /// <summary>The time for which an instance gets no requests after it did not accept a connection.</summary>
    public static readonly TimeSpan FailureKeep = TimeSpan.FromSeconds(10);

    /// <summary>The time for which the last instances stay in use when no other is usable, for example during a restart.</summary>
    public static readonly TimeSpan InstancesKeep = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan SearchInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan DomainSearchInterval = TimeSpan.FromSeconds(30);

    /// <summary>The maximum JIT time that is subtracted from the wait.</summary>
    private static readonly TimeSpan CompilationMax = TimeSpan.FromSeconds(15);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly RegistryCopy _copy;
    private readonly TimeProvider _time;
    private readonly Func<CancellationToken, Task<string?>> _findSpelling;
    private readonly long _began;
    private readonly Func<TimeSpan> _getCompilationTime;
    private readonly TimeSpan _compiledBefore;

    /// <summary>The instances that accepted no connection.</summary>
    private readonly HashSet<ServiceInstance> _failed = [];
    private IReadOnlyList<ServiceInstance> _instances = [];
    private int _updates;
    private (bool HasElection, ServiceInstance? Leader) _election;
    private volatile string _spelling;
    private volatile CancellationTokenSource? _following;
    private volatile ServiceState _state = ServiceState.Of(instances: null);

    public FollowedService(
        CoordinationNamespace store, string prefix, string name, ILogger logger, TimeProvider time, Func<TimeSpan> getCompilationTime)
    {
        (_getCompilationTime, _compiledBefore) = (getCompilationTime, getCompilationTime());
        _copy = new RegistryCopy(string.Empty, prefix, RegistryCopy.KeepDefault, time, logger);
        _time = time;
        Name = _spelling = name;
        _began = time.GetTimestamp();
        _findSpelling = token => ServiceSpelling.FindAsync(store, prefix, name, token);
        var selection = new RetryLoop($"update the endpoints of {name}", advice: "", logger, time);
        _ = Task.Run(() => Task.WhenAll(FollowAsync(store, logger), SearchAsync(), selection.RunAsync(SelectAsync, _stopping.Token)));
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

    /// <summary>Gets or sets the number of providers that use the service. Guarded by the lock of <see cref="FollowedRegistry"/>.</summary>
    public int Users { get; set; }

    /// <summary>
    /// Excludes an instance for a while, because it accepted no connection. Returns false if no other instance is left, or if no instance
    /// has the address.
    /// </summary>
    public bool TryAvoid(Uri address)
    {
        ServiceInstance? failed;
        lock (_lock)
        {
            failed = _instances.FirstOrDefault(instance => InstanceEndpoints.IsAt(instance, address));
            if (failed is null || _instances.All(instance => instance == failed || _failed.Contains(instance)))
            {
                return false;
            }
        }

        Update(() => _failed.Add(failed));
        _ = UpdateLaterAsync(FailureKeep, () => _failed.Remove(failed));
        return true;
    }

    /// <inheritdoc/>
    public void Dispose() => _stopping.Cancel();

    private async Task FollowAsync(CoordinationNamespace store, ILogger logger)
    {
        while (!_stopping.IsCancellationRequested)
        {
            _following = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
            var follower = new RegistryFollower(_copy, store, _time, logger) { Service = _spelling };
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
        IReadOnlyList<ServiceInstance> instances = [.. all.Where(InstanceFilter.Usable.Matches)];
        var leader = ServiceLeader.Find(all) is { Health: < InstanceHealth.Critical } usable ? usable : null;
        var election = (_election.HasElection || ServiceLeader.HasElection(all), leader);
        if (instances.Count > 0 || _state.Instances is not { Count: > 0 })
        {
            Update(() => (_instances, _updates, _election) = (instances, _updates + 1, election));
            return;
        }

        if (election != _election)
        {
            // The last instances stay in use, but a former leader does not.
            Update(() => _election = election);
        }

        var last = _updates;
        _ = UpdateLaterAsync(InstancesKeep, () => _instances = _updates == last ? instances : _instances);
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

        // A registration that has changed is another value, and gets requests again.
        _failed.IntersectWith(_instances);
        IReadOnlyList<ServiceInstance> usable = [.. _instances.Where(instance => !_failed.Contains(instance))];
        var state = ServiceState.Of(usable.Count > 0 ? usable : _instances);
        return state with { HasElection = _election.HasElection, Leader = _election.Leader };
    });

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
