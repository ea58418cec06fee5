using System.ComponentModel;
using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>
/// Keeps an instance registered until it is disposed. Changes by the program and results of health checks are written to the registry, and
/// the instance is registered again if its lease is lost. If another registration uses the same service and id, it replaces this one: this
/// object stops updating the registry, cancels <see cref="ReplacedToken"/> and logs a warning. Thread-safe.
/// </summary>
public sealed partial class ServiceRegistration : IInstanceRegistration
{
    private readonly Lock _lock = new();
    private readonly KeptKey _key;
    private readonly ProxyDrain _proxies;
    private readonly ClientScope _scope;
    private readonly RegistrationOptions _options;
    private readonly CancellationTokenSource _stop = new();
    private readonly ChangeSignal _changed = new();
    private readonly ITimer _timer;
    private readonly HealthReport[] _results;
    private ServiceInstance _instance;
    private HealthReport _reported;
    private long _criticalSince;
    private Task _checks = Task.CompletedTask;

    internal ServiceRegistration(CoordinationNamespace store, Key prefix, Key key, ServiceInstance instance, RegistrationOptions options)
    {
        Durations.ThrowIfNoTimeToLive(options.TimeToLive, nameof(options.TimeToLive));
        DurationLimits.Check(options.DrainTimeout, TimeSpan.Zero, DurationLimits.TimerMax, nameof(options.DrainTimeout));
        Durations.ThrowIfNoTimeout(options.DeregisterCriticalAfter ?? TimeSpan.Zero, nameof(options.DeregisterCriticalAfter));
        if (options.DeregisterCriticalAfter == Timeout.InfiniteTimeSpan)
        {
            options = options with { DeregisterCriticalAfter = null };
        }

        // A deregistered leader would keep the election, and leave its service without a leader.
        _key = new KeptKey(store, key, options.TimeToLive)
        {
            IsRequired = () => Instance.LeaderToken is not null,
            FindEdit = OperatorDrain.Find,
        };
        _proxies = new ProxyDrain(store, prefix.ToString(), instance.Service, instance.Id, options.TimeProvider);
        _scope = store.Scope;
        _options = options;
        _reported = new HealthReport(instance.Health, instance.Note);
        _results = [.. options.Checks.Select(_ => new HealthReport(InstanceHealth.Passing))];
        _instance = instance with { Health = InstanceHealth.Passing, Note = null, LeaderToken = null, Lease = LeaseId.None, Revision = 0 };
        _timer = options.TimeProvider.CreateTimer(_ => OnCriticalTooLong(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

        // Starts the time of DeregisterCriticalAfter if the instance is critical from the start.
        UpdateHealthLocked();
        var logger = store.LoggerFactory.CreateLogger<ServiceRegistration>();
        _key.ReplacedToken.Register(() => Log.Replaced(logger, instance.Service, instance.Id, key));
        _key.ReplacedToken.Register(_changed.Raise);
    }

    /// <summary>Gets the instance with the latest changes of this process. They can still be on their way to the registry.</summary>
    public ServiceInstance Instance
    {
        get
        {
            lock (_lock)
            {
                return _instance;
            }
        }
    }

    /// <summary>
    /// Gets a token that is cancelled when another registration has taken the service and id of this one. The instance is not listed any
    /// more; register it again with a different id.
    /// </summary>
    public CancellationToken ReplacedToken => _key.ReplacedToken;

    /// <summary>Reports the health of the instance. With health checks, the worst result counts.</summary>
    /// <param name="health">The health.</param>
    /// <param name="note">The reason, or null.</param>
    /// <param name="cancellationToken">Cancels the wait; the change is still written.</param>
    /// <returns>A task that completes when the change is in the registry.</returns>
    /// <exception cref="ObjectDisposedException">The registration has ended.</exception>
    public Task ReportAsync(InstanceHealth health, string? note = null, CancellationToken cancellationToken = default) => ChangeAsync(
        () => _reported = new HealthReport(health, note), cancellationToken);

    /// <summary>Reports the health of the instance, as release 0.1 named it.</summary>
    /// <param name="status">The health.</param>
    /// <param name="note">The reason.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    [Obsolete("Use InstanceHealth instead of HealthStatus.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
#pragma warning disable RS0026 // Calls of the two methods differ in the type of the first argument.
    public Task ReportAsync(HealthStatus status, string? note = null, CancellationToken cancellationToken = default) =>
#pragma warning restore RS0026
        ReportAsync((InstanceHealth)status, note, cancellationToken);

    /// <summary>Changes the registered data, such as weight, tags or metadata. Service, id, health and leadership stay.</summary>
    /// <param name="change">Returns the changed instance. Called once, under a lock.</param>
    /// <param name="cancellationToken">Cancels the wait; the change is still written.</param>
    /// <returns>A task that completes when the change is in the registry.</returns>
    /// <exception cref="ObjectDisposedException">The registration has ended.</exception>
    public Task UpdateAsync(Func<ServiceInstance, ServiceInstance> change, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        return ChangeAsync(
            () => _instance = change(_instance) with
            {
                Service = _instance.Service,
                Id = _instance.Id,
                LeaderToken = _instance.LeaderToken,
            },
            cancellationToken);
    }

    /// <summary>
    /// Announces that this instance leads its service, so that it gets the traffic for the leader. The announcement is withdrawn when the
    /// leadership is lost or disposed.
    /// </summary>
    /// <param name="leadership">The leadership of this process. All instances of the service must use the same election.</param>
    /// <param name="cancellationToken">Cancels the wait; the change is still written.</param>
    /// <returns>A task that completes when the change is in the registry.</returns>
    /// <exception cref="LockLostException">The leadership has ended. Nothing was changed.</exception>
    /// <exception cref="ObjectDisposedException">The registration has ended.</exception>
    public Task AnnounceLeadershipAsync(Leadership leadership, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(leadership);
        var written = ChangeAsync(
            () => _instance = leadership.IsLost
                ? throw new LockLostException($"The leadership with the epoch {leadership.FencingToken} has ended, and was not announced.")
                : _instance with { Election = leadership.Election.ToString(), LeaderToken = leadership.FencingToken },
            cancellationToken);
        leadership.EndedToken.Register(() => Withdraw(leadership.FencingToken));
        return written;
    }

    /// <summary>
    /// Withdraws the announcement of a leadership. Before a planned resignation, call it and let running requests finish: proxies hold new
    /// requests until the next leader announces itself.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait; the change is still written.</param>
    /// <returns>A task that completes when the change is in the registry.</returns>
    /// <exception cref="ObjectDisposedException">The registration has ended.</exception>
    public Task WithdrawLeadershipAsync(CancellationToken cancellationToken = default) =>
        ChangeAsync(() => _instance = _instance with { LeaderToken = null }, cancellationToken);

    /// <summary>
    /// Drains the instance: marks it as draining, waits, and deregisters it. Then waits until the proxies have no more requests for it, up
    /// to <see cref="RegistrationOptions.DrainTimeout"/>. Dispose the registration to deregister immediately.
    /// </summary>
    /// <param name="grace">
    /// The time between draining and deregistration: up to 49 days, or <see cref="Timeout.InfiniteTimeSpan"/> to wait until cancelled.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait. The instance is then deregistered immediately.</param>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative or too long. Nothing was changed.</exception>
    /// <exception cref="ObjectDisposedException">The registration has ended.</exception>
    public async Task DrainAsync(TimeSpan grace, CancellationToken cancellationToken = default)
    {
        if (grace != Timeout.InfiniteTimeSpan)
        {
            DurationLimits.Check(grace, TimeSpan.Zero, DurationLimits.TimerMax);
        }

        await MarkAndDrainAsync(grace, Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Deregisters the instance and stops its checks. If no server responds, that is repeated in the background until one does or the
    /// client is disposed. Does not throw in that case, and does nothing when called again.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        _scope.Remove(this);
        await _stop.CancelAsync().ConfigureAwait(false);
        await _checks.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _timer.DisposeAsync().ConfigureAwait(false);
        await _key.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Runs the checks once, registers the instance, and starts to keep it registered.</summary>
    internal async Task StartAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(_options.Checks.Select((check, index) => RunCheckAsync(check, index, cancellationToken))).ConfigureAwait(false);
        await _key.StartAsync(Write(Instance), cancellationToken).ConfigureAwait(false);

        // The instance may have been critical for too long while no server could be reached.
        UpdateKey();
        _checks = Task.WhenAll(_options.Checks.Select(RunPeriodicallyAsync));
        _scope.Add(this);
    }

    /// <summary>Sets what the service's timeline shows for the disposal.</summary>
    internal void Explain(RevocationReason? reason) => _key.Reason = reason;

    /// <summary>Waits until the instance accepts requests, or until it does not.</summary>
    internal Task WaitUntilUsableAsync(bool isUsable, CancellationToken cancellationToken) => _changed.WaitUntilAsync(
        () => isUsable == (InstanceFilter.Usable.Matches(Instance) && !ReplacedToken.IsCancellationRequested), cancellationToken);

    /// <summary>Like <see cref="DrainAsync"/>, but deregisters the instance if it cannot be marked as draining in time.</summary>
    /// <exception cref="OperationCanceledException">The time is over, or the wait was cancelled.</exception>
    internal async Task MarkAndDrainAsync(TimeSpan grace, TimeSpan markTimeout, CancellationToken cancellationToken)
    {
        var (time, timeout) = (_options.TimeProvider, _options.DrainTimeout);
        using var marking = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        marking.CancelAfter(markTimeout);
        var isUsed = false;
        try
        {
            await ChangeAsync(() => _instance = _instance with { IsDraining = true }, marking.Token).ConfigureAwait(false);
            await Task.Delay(grace, time, cancellationToken).ConfigureAwait(false);
            if (timeout > TimeSpan.Zero && !ReplacedToken.IsCancellationRequested)
            {
                var began = time.GetTimestamp();
                isUsed = await _proxies.AwaitNoticeAsync(timeout, cancellationToken).ConfigureAwait(false);
                timeout -= time.GetElapsedTime(began);
            }
        }
        finally
        {
            await DisposeAsync().ConfigureAwait(false);
        }

        if (isUsed)
        {
            await _proxies.AwaitLastRequestAsync(timeout, cancellationToken).ConfigureAwait(false);
        }
    }

    private static Value Write(ServiceInstance instance) => InstanceDocument.Write(instance with { Process = UniqueId.Process });

    private async Task RunPeriodicallyAsync(HealthCheck check, int index)
    {
        using var timer = new PeriodicTimer(check.Interval, _options.TimeProvider);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token, _scope.Ending);
        while (await timer.WaitForNextTickAsync(stop.Token).ConfigureAwait(false))
        {
            if (await RunCheckAsync(check, index, stop.Token).ConfigureAwait(false))
            {
                UpdateKey();
            }
        }
    }

    /// <summary>Runs a check. Returns whether the health of the instance changed.</summary>
    private async Task<bool> RunCheckAsync(HealthCheck check, int index, CancellationToken cancellationToken)
    {
        var report = await check.ReportAsync(_options.TimeProvider, _scope, cancellationToken).ConfigureAwait(false);
        lock (_lock)
        {
            _results[index] = report;
            return UpdateHealthLocked();
        }
    }

    private Task ChangeAsync(Action change, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            change();
            UpdateHealthLocked();
            _changed.Raise();
            return _key.WriteAsync(ContentLocked(), cancellationToken);
        }
    }

    /// <summary>Withdraws an announcement, unless a later one has replaced it.</summary>
    private void Withdraw(FencingToken epoch)
    {
        lock (_lock)
        {
            if (_instance.LeaderToken == epoch)
            {
                _instance = _instance with { LeaderToken = null };
                _key.Set(ContentLocked());
            }
        }
    }

    private void OnCriticalTooLong()
    {
        lock (_lock)
        {
            // Timers can fire slightly early.
            var left = _options.DeregisterCriticalAfter!.Value - _options.TimeProvider.GetElapsedTime(_criticalSince);
            if (left > TimeSpan.Zero)
            {
                _timer.Change(Durations.TimerDue(left), Timeout.InfiniteTimeSpan);
                return;
            }
        }

        UpdateKey();
    }

    private void UpdateKey()
    {
        lock (_lock)
        {
            _changed.Raise();
            _key.Set(ContentLocked());
        }
    }

    /// <summary>Sets the health to the worst of the program's report and the checks. Returns whether it changed.</summary>
    private bool UpdateHealthLocked()
    {
        var worst = _results.Append(_reported).MaxBy(report => report.Health)!;
        if (_instance.Health == worst.Health && _instance.Note == worst.Note)
        {
            return false;
        }

        if (_instance.Health != InstanceHealth.Critical && worst.Health == InstanceHealth.Critical)
        {
            _criticalSince = _options.TimeProvider.GetTimestamp();
            _timer.Change(Durations.TimerDue(_options.DeregisterCriticalAfter ?? Timeout.InfiniteTimeSpan), Timeout.InfiniteTimeSpan);
        }

        _instance = _instance with { Health = worst.Health, Note = worst.Note };
        return true;
    }

    /// <summary>Returns the value to register; null while the instance is removed because it was critical for too long.</summary>
    private Value? ContentLocked() =>
        _instance.Health == InstanceHealth.Critical && _options.DeregisterCriticalAfter is { } limit
        && _options.TimeProvider.GetElapsedTime(_criticalSince) >= limit
            ? (Value?)null
            : Write(_instance);

    private static partial class Log
    {
        [LoggerMessage(
            7402,
            LogLevel.Warning,
            "Another registration replaced {Service}/{Id}, so this instance is not listed any more. Give each instance its own id, or "
            + "leave ServiceInstance.Id unset to get a unique one. The new owner is in the value of the key {Key}.")]
        public static partial void Replaced(ILogger logger, string service, string id, Key key);
    }
}
