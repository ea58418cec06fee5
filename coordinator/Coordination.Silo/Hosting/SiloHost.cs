using System.Diagnostics.CodeAnalysis;
using Coordination.Silo.Partitions;
using Microsoft.Extensions.Logging;
using Orleans;
using Orleans.Runtime;

namespace Coordination.Silo.Hosting;

/// <summary>
/// Keeps an Orleans silo running inside the node. It owns one silo at a time, and replaces a silo that could not start or was declared dead
/// by a new one with a higher generation. Replicas, logs and ports belong to the node and are not affected. Thread-safe.
/// </summary>
public sealed class SiloHost : IAsyncDisposable
{
    private readonly SiloDependencies _node;
    private readonly SiloGeneration _generation;
    private readonly SiloHostLog _log;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _running;

    /// <summary>The active silo, or null. Only the loop changes it, followed by <see cref="_isActive"/>.</summary>
    private SiloInstance? _instance;

    private TaskCompletionSource _isActive = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _started;
    private Task? _stop;

    private SiloHost(SiloDependencies node)
    {
        _node = node;
        _generation = new SiloGeneration(node.Table, node.Options, node.Time);
        _log = new SiloHostLog(node.Logger);
        _running = Task.Run(RunAsync);
    }

    /// <summary>Gets the number of silos that became active since the node started.</summary>
    public int StartedCount => Volatile.Read(ref _started);

    /// <summary>Gets the address of the active silo, or null.</summary>
    public SiloAddress? Address => Volatile.Read(ref _instance)?.Address;

    /// <summary>
    /// The log level for a silo that did not stop cleanly. This is expected when all members stop together and leave no quorum.
    /// </summary>
    private LogLevel LevelOfBadEnd => _stopping.IsCancellationRequested ? LogLevel.Debug : LogLevel.Warning;

    /// <summary>Starts the host without waiting for its first silo.</summary>
    public static SiloHost Start(SiloDependencies node) => new(node);

    /// <summary>Waits until a silo is active.</summary>
    /// <exception cref="OperationCanceledException">The call was cancelled, or the node stops.</exception>
    public Task WaitUntilActiveAsync(CancellationToken cancellationToken) =>
        Volatile.Read(ref _isActive).Task.WaitAsync(cancellationToken);

    /// <summary>Gets the grain of a replica. The reference belongs to the current silo, so get a new one for each call.</summary>
    /// <exception cref="SiloUnavailableException">No silo is active.</exception>
    public IPartitionReplicaGrain GetReplica(ReplicaAddress address) =>
        (Volatile.Read(ref _instance) ?? throw new SiloUnavailableException()).Grains.GetGrain<IPartitionReplicaGrain>(address.ToString());

    /// <summary>
    /// Stops the silo, within the limits of <see cref="SiloHostOptions.StopTimeout"/> and <see cref="SiloHostOptions.KillTimeout"/>.
    /// </summary>
    public Task StopAsync() => LazyInitializer.EnsureInitialized(ref _stop, StopOrAbandonAsync);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        if (_running.IsCompleted)
        {
            _stopping.Dispose();
        }
    }

    /// <summary>
    /// The limit covers the whole loop. Orleans builds, starts and disposes a silo largely synchronously and without a token, which takes
    /// many seconds on a busy machine. An abandoned loop ends its silo later.
    /// </summary>
    private async Task StopOrAbandonAsync()
    {
        var ended = Task.WhenAll(_stopping.CancelAsync(), _running);
        if (await EndsWithinAsync(ended, _node.Options.StopTimeout + _node.Options.KillTimeout))
        {
            await ended;
        }
    }

    private async Task<bool> EndsWithinAsync(Task task, TimeSpan limit)
    {
        await task.WaitAsync(limit, _node.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }

    [SuppressMessage(
        "Design", "CA1031:Do not catch general exception types", Justification = "A failed silo is always replaced.")]
    private async Task RunAsync()
    {
        var delay = _node.Options.RebuildDelayMin;
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                var wasActive = await LiveOnceAsync();
                delay = wasActive ? _node.Options.RebuildDelayMin : delay;
                if (!_stopping.IsCancellationRequested)
                {
                    _log.Rebuilding(delay);
                }
            }
            catch (Exception)
            {
                // An application's logger failed, or there is no memory. If this ended the loop, the node would stay without a silo.
            }

            if (!_stopping.IsCancellationRequested)
            {
                await Task.Delay(delay, _node.Time, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                delay = delay * 2 < _node.Options.RebuildDelayMax ? delay * 2 : _node.Options.RebuildDelayMax;
            }
        }

        _isActive.TrySetCanceled();
    }

    /// <summary>Runs one silo until it fails or the node stops.</summary>
    /// <returns>True if the silo became active.</returns>
    [SuppressMessage(
        "Design", "CA1031:Do not catch general exception types", Justification = "A failed silo is always replaced.")]
    private async Task<bool> LiveOnceAsync()
    {
        SiloInstance? instance = null;
        var isActive = false;
        try
        {
            instance = SiloInstance.Build(_node, await _generation.NextAsync(_stopping.Token), _stopping.Token);
            isActive = await TryStartAsync(instance);
            if (isActive)
            {
                Publish(instance);
                await instance.Fatal.WaitAsync(_stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The node stopped while the silo was starting.
        }
        catch (Exception exception)
        {
            _log.Failed(exception);
        }
        finally
        {
            if (instance is not null)
            {
                Retract();
                await EndAsync(instance, inGoodOrder: isActive && !instance.Fatal.IsCompleted);
            }
        }

        return isActive;
    }

    /// <returns>False if a fatal error ended the start.</returns>
    private async Task<bool> TryStartAsync(SiloInstance instance)
    {
        _log.Starting(instance.Address);
        using var timeout = new CancellationTokenSource(_node.Options.StartTimeout, _node.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token, timeout.Token);
        var start = instance.StartAsync(either.Token);
        if (await Task.WhenAny(start, instance.Fatal).WaitAsync(either.Token) == instance.Fatal)
        {
            return false;
        }

        await start;
        return true;
    }

    private void Publish(SiloInstance instance)
    {
        _log.Active(instance.Address);
        Interlocked.Increment(ref _started);
        Volatile.Write(ref _instance, instance);
        _isActive.SetResult();
        _node.Options.Activated?.Invoke(instance.Grains);
    }

    private void Retract()
    {
        if (_instance is not null)
        {
            Volatile.Write(ref _isActive, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            Volatile.Write(ref _instance, null);
        }
    }

    /// <summary>
    /// Stops a silo. If it does not stop in time, it is abandoned: Orleans' own timeouts end it later, and the next silo does not depend on
    /// it.
    /// </summary>
    private async Task EndAsync(SiloInstance instance, bool inGoodOrder)
    {
        var patience = _node.Options.KillTimeout + (inGoodOrder ? _node.Options.StopTimeout : TimeSpan.Zero);
        if (!await EndsWithinAsync(StopAndDisposeAsync(instance, inGoodOrder), patience))
        {
            _log.LeftBehind(LevelOfBadEnd, instance.Address, patience);
        }
    }

    [SuppressMessage(
        "Design", "CA1031:Do not catch general exception types", Justification = "The node does not depend on how its silo stops.")]
    private async Task StopAndDisposeAsync(SiloInstance instance, bool inGoodOrder)
    {
        try
        {
            await (inGoodOrder ? instance.StopAsync() : instance.KillAsync());
        }
        catch (Exception exception)
        {
            _log.EndedBadly(LevelOfBadEnd, instance.Address, exception);
        }

        try
        {
            await instance.DisposeAsync();
            _log.Ended(instance.Address);
        }
        catch (Exception exception)
        {
            _log.EndedBadly(LevelOfBadEnd, instance.Address, exception);
        }
    }
}
