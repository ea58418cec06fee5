namespace Coordination.Client;

/// <summary>
/// Gives a client its locks, elections, services and queues. The properties need C# 14. With an earlier version, get the same interfaces
/// from a host with <c>AddCoordination()</c>.
/// </summary>
/// <example><code>
/// await using var client = new CoordinationClient("127.0.0.1:2379");
/// await using var handle = await client.Locks.AcquireAsync("report");
/// </code></example>
public static class CoordinationClientExtensions
{
    /// <summary>The recipes in the namespace of the client's options.</summary>
    /// <param name="client">The client.</param>
    extension(CoordinationClient client)
    {
        /// <summary>Gets the cluster-wide locks.</summary>
        public ICoordinationLocks Locks => client.Root.Locks;

        /// <summary>Gets the leader elections.</summary>
        public ICoordinationElections Elections => client.Root.Elections;

        /// <summary>Gets the registry of services.</summary>
        public ICoordinationServices Services => client.Root.Services;

        /// <summary>Gets the message queues.</summary>
        public ICoordinationQueues Queues => client.Root.Queues;
    }
}
