using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Routing;
using Coordination.Protocol.Etcd;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Commands;
using Google.Protobuf;

namespace Coordination.Partitioning.Stores;

/// <summary>
/// A partition whose replica on this member lacks entries, because the disk is full or stalled. The replica only serves serializable reads,
/// which may be old. Other members serve the rest. Thread-safe.
/// </summary>
/// <param name="local">The replica of this member.</param>
/// <param name="others">The same partition through other members.</param>
internal sealed class LaggingPartition(IPartitionStore local, IPartitionStore others) : IPartitionStore
{
    /// <inheritdoc/>
    public ValueTask<RangeResponse> RangeAsync(RangeRequest request, CommandCaller? caller) =>
        (request.Serializable ? local : others).RangeAsync(request, caller);

    /// <inheritdoc/>
    public ValueTask<PutResponse> PutAsync(PutRequest request, CommandCaller? caller) => others.PutAsync(request, caller);

    /// <inheritdoc/>
    public ValueTask<DeleteRangeResponse> DeleteRangeAsync(DeleteRangeRequest request, CommandCaller? caller) =>
        others.DeleteRangeAsync(request, caller);

    /// <inheritdoc/>
    public ValueTask<TxnResponse> TxnAsync(TxnRequest request, CommandCaller? caller) => others.TxnAsync(request, caller);

    /// <inheritdoc/>
    public ValueTask<CommandOutcome> ApplyAsync(Command command) => others.ApplyAsync(command);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<ByteString>> ReadLeaseKeysAsync(long lease) => others.ReadLeaseKeysAsync(lease);

    /// <inheritdoc/>
    public ValueTask<MoveProgress> ReadProgressAsync() => others.ReadProgressAsync();

    /// <inheritdoc/>
    public ValueTask<AlarmResponse> ReadAlarmsAsync() => others.ReadAlarmsAsync();
}
