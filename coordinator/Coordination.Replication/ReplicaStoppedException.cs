namespace Coordination.Replication;

/// <summary>Thrown by calls to a stopped replica. Background tasks log it at debug level, because the cause is already logged.</summary>
internal sealed class ReplicaStoppedException() : InvalidOperationException("The replica has stopped."), IExpectedFailure;
