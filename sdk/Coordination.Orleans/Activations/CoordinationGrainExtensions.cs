using Orleans;
using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>Binds clients to grains.</summary>
public static class CoordinationGrainExtensions
{
    /// <summary>Stages stop in reverse order: this one follows <c>OnDeactivateAsync</c>, which can still use the grain's locks.</summary>
    private const int Stage = GrainLifecycleStage.Activate - 1;

    /// <summary>
    /// Returns a client for one activation of a grain. Recipes that use it run their callbacks on the grain's scheduler, and what they hold
    /// is released when the grain is deactivated. It shares the connections of <paramref name="client"/>.
    /// </summary>
    /// <remarks>
    /// Call this method while the grain is constructed. A <see cref="CoordinationClient"/> that is a parameter of a grain's constructor is
    /// already bound in this way, if the silo uses a provider of this package.
    /// </remarks>
    /// <param name="client">The client of the silo.</param>
    /// <param name="grain">The activation.</param>
    /// <exception cref="InvalidOperationException">The activation has already started.</exception>
    public static CoordinationClient ForGrain(this CoordinationClient client, IGrainContext grain)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(grain);
        var scope = new ActivationScope(grain, client.Root.LoggerFactory);
        _ = EndAfterDeactivationAsync(grain, scope);
        grain.ObservableLifecycle.Subscribe(nameof(ActivationScope), Stage, static _ => Task.CompletedTask, scope.EndAsync);
        return new CoordinationClient(client, scope);
    }

    /// <summary>Orleans skips the stages of the lifecycle if the activation fails early, or if the deactivation times out.</summary>
    private static async Task EndAfterDeactivationAsync(IGrainContext grain, ActivationScope scope)
    {
        await grain.Deactivated.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        scope.Dispose();
    }
}
