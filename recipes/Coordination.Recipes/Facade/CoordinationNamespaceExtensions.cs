using System.Runtime.CompilerServices;
using Coordination.Recipes;

namespace Coordination.Client;

/// <summary>Gives a namespace its own locks, elections, services and queues; see <see cref="CoordinationClientExtensions"/>.</summary>
public static class CoordinationNamespaceExtensions
{
    private static readonly ConditionalWeakTable<CoordinationNamespace, CoordinationServices> Registries = [];
    private static readonly ConditionalWeakTable<CoordinationNamespace, CoordinationQueues> OpenQueues = [];

    /// <summary>The recipes in a namespace.</summary>
    /// <param name="store">The namespace.</param>
    extension(CoordinationNamespace store)
    {
        /// <summary>Gets the locks of the namespace.</summary>
        public ICoordinationLocks Locks => new CoordinationLocks(store);

        /// <summary>Gets the leader elections of the namespace.</summary>
        public ICoordinationElections Elections => new CoordinationElections(store);

        /// <summary>Gets the registry of the namespace.</summary>
        public ICoordinationServices Services => Registries.GetValue(store, static store => new(new ServiceRegistry(store)));

        /// <summary>Gets the message queues of the namespace.</summary>
        public ICoordinationQueues Queues => OpenQueues.GetValue(store, static store => new(store));
    }
}
