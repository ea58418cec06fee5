namespace Coordination.Silo.Partitions;

/// <summary>The activation of a replica's grain, as seen by the replica's keeper. Thread-safe.</summary>
public interface IReplicaOwner
{
    /// <summary>Queues a turn of the keeper on the grain's scheduler. The turn may run late, or never.</summary>
    void Post(Action turn);

    /// <summary>Lets the grain deactivate, because its keeper has ended.</summary>
    void Release();
}
