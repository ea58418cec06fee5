using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>
/// A hosted service that keeps an instance registered while its host serves. It registers when everything in the host has started. The host
/// also starts while no coordinator answers; the instance is registered as soon as one does. Before the host stops, the instance is marked
/// as draining and then deregistered. Everything still serves until the proxies have no more requests for it. Add it with
/// <c>services.AddServiceRegistration</c>, once for each instance.
/// </summary>
/// <example><code>
/// builder.Services.AddServiceRegistration("orders");
/// </code></example>
public sealed partial class RegistrationService : IHostedLifecycleService, IDisposable
{
    private static readonly TimeSpan GraceDefault = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>The timeout for marking the instance as draining when the host stops.</summary>
    private static readonly TimeSpan DrainRequestMax = TimeSpan.FromSeconds(3);

    private readonly ServiceRegistry _registry;
    private readonly RegistrationOptions? _options;
    private readonly TimeSpan _grace;
    private readonly ILogger<RegistrationService> _logger;
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _replaced = new();
    private readonly TaskCompletionSource<ServiceRegistration?> _registered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Func<ServiceInstance, CancellationToken, Task<ServiceInstance?>>? _complete;
    private ServiceInstance _instance;
    private Task<ServiceRegistration?> _registering = Task.FromResult<ServiceRegistration?>(null);

    /// <summary>Initializes a service.</summary>
    /// <param name="registry">The registry.</param>
    /// <param name="instance">The instance.</param>
    /// <param name="logger">The logger.</param>
    /// <param name="options">The options of the registration; null for the default.</param>
    /// <param name="grace">
    /// The time between draining and deregistration, in which callers switch to other instances; null for 1 second.
    /// </param>
    public RegistrationService(
        ServiceRegistry registry,
        ServiceInstance instance,
        ILogger<RegistrationService> logger,
        RegistrationOptions? options = null,
        TimeSpan? grace = null)
    {
        ArgumentNullException.ThrowIfNull(registry);
        ArgumentNullException.ThrowIfNull(instance);
        _registry = registry;
        _instance = instance;
        _options = options;
        _grace = DurationLimits.Check(grace ?? GraceDefault, TimeSpan.Zero, DurationLimits.TimerMax, nameof(grace));
        _logger = logger;
    }

    /// <summary>
    /// Initializes a service for an instance whose address is known only after the host has started. <paramref name="complete"/> returns
    /// the instance with the address, or null if nothing can call it; it is called again while no server responds.
    /// </summary>
    internal RegistrationService(
        ServiceRegistry registry,
        ServiceInstance instance,
        ILogger<RegistrationService> logger,
        RegistrationOptions options,
        TimeSpan grace,
        Func<ServiceInstance, CancellationToken, Task<ServiceInstance?>> complete)
        : this(registry, instance, logger, options, grace) => _complete = complete;

    /// <summary>
    /// Gets a token that is cancelled when another registration has taken the service and id of this one; see
    /// <see cref="ServiceRegistration.ReplacedToken"/>.
    /// </summary>
    public CancellationToken ReplacedToken => _replaced.Token;

    /// <summary>Gets a task that completes when the instance is registered; with null if it has no address.</summary>
    internal Task<ServiceRegistration?> Registered => _registered.Task;

    /// <inheritdoc/>
    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Starts to register the instance.</summary>
    /// <param name="cancellationToken">Not used, since the method does not wait.</param>
    /// <exception cref="ArgumentException">The instance or an option is invalid.</exception>
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        _registering = RegisterAsync();

        // Invalid arguments are reported immediately.
        return _registering.IsFaulted ? _registering : Task.CompletedTask;
    }

    /// <summary>Drains and deregisters the instance.</summary>
    /// <param name="cancellationToken">Cancels the wait. The instance is deregistered immediately.</param>
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        if (await _registering.ConfigureAwait(false) is not { } registration)
        {
            return;
        }

        try
        {
            await registration.MarkAndDrainAsync(_grace, _grace + DrainRequestMax, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is OperationCanceledException or CoordinationException)
        {
            // The instance is deregistered anyway, or removed when its lease expires.
        }
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Releases the resources of this object. The host stops the service first.</summary>
    public void Dispose() => _stop.Dispose();

    /// <summary>
    /// Registers the instance. Retries during outages, and logs each kind of failure only once. Returns null if the host stops, or if the
    /// instance has no address.
    /// </summary>
    private async Task<ServiceRegistration?> RegisterAsync()
    {
        for (CoordinationError? logged = null; ;)
        {
            try
            {
                if (_complete is not null)
                {
                    if (await _complete(_instance, _stop.Token).ConfigureAwait(false) is not { } complete)
                    {
                        Log.NotListening(_logger, _instance.Service, _instance.Id);
                        _registered.TrySetResult(null);
                        return null;
                    }

                    _instance = complete;
                }

                var registration = await _registry.RegisterAsync(_instance, _options, _stop.Token).ConfigureAwait(false);
                registration.ReplacedToken.Register(_replaced.Cancel);
                Log.Registered(_logger, _instance.Service, _instance.Id, _instance.Address, _instance.Port);
                _registered.TrySetResult(registration);
                return registration;
            }
            catch (CoordinationException failure)
            {
                if (failure.Error != logged)
                {
                    Log.Failed(_logger, _instance.Service, _instance.Id, failure.Message);
                    logged = failure.Error;
                }

                await Task.Delay(Backoff.Spread(RetryDelay), _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                return null;
            }
        }
    }

    private static partial class Log
    {
        [LoggerMessage(7401, LogLevel.Warning, "Cannot register {Service}/{Id}; retrying until it succeeds. {Reason}")]
        public static partial void Failed(ILogger logger, string service, string id, string reason);

        [LoggerMessage(
            7403, LogLevel.Warning,
            "{Service}/{Id} is not registered, because the web server of this host does not listen, as in tests with a server in memory. "
            + "To register the instance all the same, set its Address.")]
        public static partial void NotListening(ILogger logger, string service, string id);

        [LoggerMessage(7151, LogLevel.Information, "Registered {Service}/{Id} with the address {Address} and port {Port}.")]
        public static partial void Registered(ILogger logger, string service, string id, string address, int port);
    }
}
