namespace Coordination.Replication;

/// <summary>A call has reached a replica that has stopped. Whatever stopped it logs the cause.</summary>
internal sealed class ReplicaStoppedException() : InvalidOperationException("The replica has stopped."), IExpectedFailure;
