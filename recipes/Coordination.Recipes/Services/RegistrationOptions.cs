namespace Coordination.Recipes;

/// <summary>The options of a registration.</summary>
public sealed record RegistrationOptions
{
    internal static readonly RegistrationOptions Default = new();

    /// <summary>
    /// Gets the time after which an instance that crashed or is disconnected is removed: the time to live of its lease, which is renewed
    /// after each third of it. Rounded up to whole seconds; servers raise it to their minimum, 2 seconds by default.
    /// </summary>
    /// <value>The default is 15 seconds.</value>
    public TimeSpan TimeToLive { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Gets the health checks that this process runs for the instance; the worst result counts.</summary>
    /// <value>The default is empty: the instance has the health that the program reports.</value>
    public IReadOnlyList<HealthCheck> Checks { get; init; } = [];

    /// <summary>
    /// Gets the time after which a critical instance is removed from the registry; null to keep it. It is registered again when it is no
    /// longer critical.
    /// </summary>
    /// <value>The default is null.</value>
    public TimeSpan? DeregisterCriticalAfter { get; init; }

    /// <summary>
    /// Gets the longest time that a draining instance waits, after its grace time, until the proxies have no more requests for it; zero to
    /// not wait for proxies.
    /// </summary>
    /// <value>The default is 15 seconds.</value>
    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Gets the clock of checks and of <see cref="DeregisterCriticalAfter"/>. The lease uses the client's clock.</summary>
    /// <value>The default is <see cref="TimeProvider.System"/>.</value>
    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;
}
