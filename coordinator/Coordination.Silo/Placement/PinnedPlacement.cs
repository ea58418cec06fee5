using Coordination.Silo.Partitions;
using Orleans;
using Orleans.Placement;
using Orleans.Runtime;

namespace Coordination.Silo.Placement;

/// <summary>Places a grain on the silo that its key names.</summary>
[GenerateSerializer, Immutable, Alias("coordination.PinnedPlacement")]
internal sealed class PinnedPlacement : PlacementStrategy
{
    public static PinnedPlacement Instance { get; } = new();
}

/// <summary>Selects <see cref="PinnedPlacement"/> for a grain whose key is a <see cref="ReplicaAddress"/> or a silo.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class PinnedPlacementAttribute() : PlacementAttribute(PinnedPlacement.Instance);
