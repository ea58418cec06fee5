using Yarp.ReverseProxy.Configuration;

namespace Coordination.Proxy;

/// <summary>Tracks which plan YARP uses. YARP applies a plan shortly after it was published. Any thread.</summary>
internal sealed partial class AppliedConfig(ILogger<AppliedConfig> logger) : IConfigChangeListener
{
    private readonly TaskCompletionSource _first = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _complete = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _count;
    private volatile ProxyPlan _plan = ProxyPlan.Empty;

    /// <summary>Gets the plan for new requests. Pending requests may still use an earlier one.</summary>
    public ProxyPlan Plan => _plan;

    /// <summary>Gets a task that completes when the first plan from a registry or the state file is in use.</summary>
    public Task First => _first.Task;

    /// <summary>
    /// Gets a task that completes when the plan in use contains all registries and the configuration document, from the store or the state
    /// file.
    /// </summary>
    public Task Complete => _complete.Task;

    /// <summary>Gets the signal that another plan is in use.</summary>
    public ChangeSignal Changed { get; } = new();

    /// <summary>Gets the number of applied plans, including the empty one at the start.</summary>
    public long Count => Interlocked.Read(ref _count);

    /// <inheritdoc/>
    public void ConfigurationApplied(IReadOnlyList<IProxyConfig> proxyConfigs)
    {
        Interlocked.Increment(ref _count);
        var plan = proxyConfigs.Select(ProxyConfigSource.FindPlan).OfType<ProxyPlan>().First();
        _plan = plan;
        Changed.Raise();
        if (!ReferenceEquals(plan, ProxyPlan.Empty))
        {
            _first.TrySetResult();
            if (plan.Snapshot.IsComplete)
            {
                _complete.TrySetResult();
            }
        }
    }

    /// <inheritdoc/>
    public void ConfigurationLoaded(IReadOnlyList<IProxyConfig> proxyConfigs)
    {
    }

    /// <inheritdoc/>
    public void ConfigurationLoadingFailed(IProxyConfigProvider configProvider, Exception exception) => Log.Refused(logger, exception);

    /// <inheritdoc/>
    public void ConfigurationApplyingFailed(IReadOnlyList<IProxyConfig> proxyConfigs, Exception exception) =>
        Log.Refused(logger, exception);

    private static partial class Log
    {
        [LoggerMessage(EventId = 7010, Level = LogLevel.Error, Message = "YARP rejected a plan; the previous one stays in force")]
        public static partial void Refused(ILogger logger, Exception failure);
    }
}
