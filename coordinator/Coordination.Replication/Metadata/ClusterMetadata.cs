using Coordination.Replication.Proposals;
using Coordination.Replication.Reads;
using Coordination.StateMachine.Metadata;

namespace Coordination.Replication.Metadata;

/// <summary>
/// The cluster's metadata, a small replicated table. Only that of partition 0 is used. Every call except <see cref="WaitForChangeAsync"/>
/// ends within <see cref="PartitionReplicaOptions.RequestTimeout"/>. Thread-safe.
/// </summary>
public sealed class ClusterMetadata
{
    private readonly PartitionReplica _replica;
    private readonly MetadataSignal _changes;
    private readonly TimeSpan _requestTimeout;
    private readonly TimeProvider _time;

    internal ClusterMetadata(PartitionReplica replica, MetadataSignal changes, TimeSpan requestTimeout, TimeProvider time)
    {
        _replica = replica;
        _changes = changes;
        _requestTimeout = requestTimeout;
        _time = time;
    }

    /// <summary>
    /// Gets the metadata that this replica has applied. Other members can be ahead. The version never decreases.
    /// </summary>
    public MetadataSnapshot Current => _replica.View.Metadata;

    /// <summary>Reads the metadata with a linearizable read.</summary>
    public async Task<MetadataRead> ReadAsync()
    {
        try
        {
            var read = await BoundedAsync(_replica.ReadAsync().AsTask()).ConfigureAwait(false);
            return new MetadataRead(read.End, read.View?.Metadata);
        }
        catch (TimeoutException)
        {
            return new MetadataRead(ReadEnd.TimedOut, null);
        }
    }

    /// <summary>
    /// Writes all rows if all their conditions hold, and none otherwise. After a successful write, <see cref="Current"/> contains it.
    /// </summary>
    /// <param name="writes">At least one write. Rows must be distinct.</param>
    /// <exception cref="ArgumentException">
    /// There are no writes, two for the same row, or more than the limits of <see cref="MetadataWriteCommand"/> allow.
    /// </exception>
    public Task<MetadataWriteOutcome> TryWriteAsync(IReadOnlyList<MetadataWrite> writes) => WriteAsync(new MetadataWriteCommand(writes));

    /// <summary>Waits until this replica has a version of the metadata after <paramref name="afterVersion"/>, and returns it.</summary>
    /// <param name="afterVersion">The version that the caller has. Any newer one ends the wait.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    /// <exception cref="InvalidOperationException">The replica stopped.</exception>
    public async Task<MetadataSnapshot> WaitForChangeAsync(long afterVersion, CancellationToken cancellationToken)
    {
        while (true)
        {
            var next = _changes.Next;
            var current = Current;
            if (current.Version > afterVersion)
            {
                return current;
            }

            if (!await next.WaitAsync(cancellationToken).ConfigureAwait(false))
            {
                throw new ReplicaStoppedException();
            }
        }
    }

    private async Task<MetadataWriteOutcome> WriteAsync(MetadataWriteCommand command)
    {
        try
        {
            return OutcomeOf(await BoundedAsync(_replica.ProposeAsync(command)).ConfigureAwait(false));
        }
        catch (TimeoutException)
        {
            return new MetadataWriteOutcome(MetadataWriteEnd.Unknown, 0);
        }
    }

    /// <summary>Adds a timeout to a call. The replica has its own, but it needs ticks and a responding leader.</summary>
    private Task<T> BoundedAsync<T>(Task<T> answer) => answer.WaitAsync(_requestTimeout, _time);

    private static MetadataWriteOutcome OutcomeOf(ProposalOutcome outcome) => outcome switch
    {
        { End: ProposalEnd.Applied, Result.Result: MetadataWriteResult result } =>
            new MetadataWriteOutcome(result.Succeeded ? MetadataWriteEnd.Written : MetadataWriteEnd.ConditionFailed, result.Version),
        { End: ProposalEnd.Applied } => new MetadataWriteOutcome(MetadataWriteEnd.Refused, 0),
        { End: ProposalEnd.NotLeader or ProposalEnd.TooManyRequests or ProposalEnd.Superseded } =>
            new MetadataWriteOutcome(MetadataWriteEnd.NotTaken, 0),
        _ => new MetadataWriteOutcome(MetadataWriteEnd.Unknown, 0),
    };
}
