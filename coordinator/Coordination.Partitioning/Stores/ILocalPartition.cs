using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Coordination.Replication.Proposals;
using Coordination.StateMachine;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Partitioning.Stores;

/// <summary>A partition of which this member has a replica. Failures are a <see cref="RefusedException"/>. Thread-safe.</summary>
internal interface ILocalPartition : IPartitionStore
{
    PartitionReplica Replica { get; }

    /// <summary>Has a command applied.</summary>
    /// <exception cref="RefusedException">It was not applied, or that is unknown.</exception>
    ValueTask<ProposalOutcome> ExecuteAsync(Command command);

    /// <summary>Runs writes of different keys as one transaction. Returns null without effect if it may exceed the size limit.</summary>
    ValueTask<TxnResult?> TryWriteAsync(KeyWrites writes, CommandCaller? caller);

    /// <summary>Returns a view that contains every write that was acknowledged before the call.</summary>
    ValueTask<StoreView> ReadAsync();

    /// <summary>Returns a view that is newer than one that a compaction has overtaken.</summary>
    ValueTask<StoreView> ReadNewerAsync();

    /// <summary>Asks for what a view does not show.</summary>
    Task<T> QueryAsync<T>(Func<PartitionState, T> query);

    /// <summary>
    /// Returns the first keys of a range at a revision, as many as fit into a response of a limited size. It does not check the permissions
    /// of users, and serves other members.
    /// </summary>
    ValueTask<RangeResponse> ReadPartAsync(RangeRequest request);

    /// <summary>Returns the hash of the history at a revision, which members compare.</summary>
    ValueTask<HashKVResponse> HashAsync(HashKVRequest request);
}
