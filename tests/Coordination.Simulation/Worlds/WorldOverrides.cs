using Coordination.Simulation.StateMachines;

namespace Coordination.Simulation.Worlds;

/// <summary>The properties that a caller sets; null for those that the seed determines.</summary>
/// <param name="Nodes">The number of nodes.</param>
/// <param name="Partitions">The number of partitions.</param>
/// <param name="Profile">The kind of faults.</param>
/// <param name="Steps">The length of the phase with faults.</param>
/// <param name="State">The kind of state machine.</param>
/// <param name="Replicas">The owner of the cores.</param>
/// <param name="HasWitness">Whether each partition begins with two full voters and a witness.</param>
/// <param name="FailsAllocations">Whether allocations of the product's code can fail.</param>
/// <param name="HasSites">Whether each partition begins with two full voters in each of two sites, and a witness.</param>
/// <param name="HasPartialFailures">Whether each <see cref="Faults.PartialFailure"/> follows the other faults.</param>
/// <param name="HasFaultPair">Whether the run is one membership change with a pair of faults.</param>
/// <param name="FirstFault">The first fault of that pair.</param>
internal sealed record WorldOverrides(
    int? Nodes = null, int? Partitions = null, FaultProfile? Profile = null, long? Steps = null, StateMachineKind? State = null,
    ReplicaKind Replicas = ReplicaKind.Core, bool HasWitness = false, bool FailsAllocations = false, bool HasSites = false,
    bool HasPartialFailures = false, bool HasFaultPair = false, FaultPairs.LastingFaultKind? FirstFault = null);
