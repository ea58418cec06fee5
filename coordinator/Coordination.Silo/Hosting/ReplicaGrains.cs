using Coordination.Silo.Contracts;
using Coordination.Silo.Partitions;
using Coordination.Silo.Placement;
using Coordination.Silo.Serving;
using Microsoft.Extensions.DependencyInjection;
using Orleans;
using Orleans.Hosting;
using Orleans.Runtime;
using Orleans.Runtime.Hosting;
using Orleans.Serialization;

namespace Coordination.Silo.Hosting;

/// <summary>Adds the grains of replicas to a silo: the node's own, or that of an application that hosts a node.</summary>
public static class ReplicaGrains
{
    /// <summary>Adds the grains.</summary>
    /// <param name="silo">The silo.</param>
    /// <param name="findHosting">Returns the replicas of the node, or null while this silo has none. Called for each use.</param>
    /// <param name="time">The clock; null for that of the system.</param>
    public static void AddTo(ISiloBuilder silo, Func<IServiceProvider, IPartitionHosting?> findHosting, TimeProvider? time = null)
    {
        ArgumentNullException.ThrowIfNull(silo);
        time ??= TimeProvider.System;
        silo.Services.AddSerializer(static types => types.AddAssembly(typeof(IStoreGrain).Assembly));
        silo.Services.AddSingleton(services => new LocalNode(() => findHosting(services)));
        silo.Services.AddSingleton(services => ActivatorUtilities.CreateInstance<SiloLayouts>(services, time));
        silo.Services.AddSingleton(services => new StoreServer(services.GetRequiredService<LocalNode>(), time));
        silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(static services => services.GetRequiredService<StoreServer>());
        silo.Services.AddPlacementDirector<PinnedPlacement, PinnedPlacementDirector>();
        silo.AddGrainDirectory(MemberGrainDirectory.Name, static (_, _) => new MemberGrainDirectory());
    }
}
