using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Replication;

/// <summary>
/// The counters of a replica since its start, for metrics. The loop updates them. Any thread can read them, but not atomically.
/// </summary>
public sealed class ReplicaCounters
{
    private long _puts;
    private long _putBytes;
    private long _deletes;
    private long _ranges;
    private long _txns;
    private long _leasesGranted;
    private long _leasesRevoked;
    private long _slowApplies;
    private long _failedProposals;
    private long _failedReads;

    /// <summary>Gets the number of puts, including those in transactions.</summary>
    public long Puts => Volatile.Read(ref _puts);

    /// <summary>Gets the size of the written keys and values in bytes.</summary>
    public long PutBytes => Volatile.Read(ref _putBytes);

    /// <summary>Gets the number of range deletions, including those in transactions.</summary>
    public long Deletes => Volatile.Read(ref _deletes);

    /// <summary>Gets the number of range reads in transactions of the log.</summary>
    public long Ranges => Volatile.Read(ref _ranges);

    /// <summary>Gets the number of transactions with more than one operation.</summary>
    public long Txns => Volatile.Read(ref _txns);

    /// <summary>Gets the number of granted leases.</summary>
    public long LeasesGranted => Volatile.Read(ref _leasesGranted);

    /// <summary>Gets the number of revoked or expired leases.</summary>
    public long LeasesRevoked => Volatile.Read(ref _leasesRevoked);

    /// <summary>
    /// Gets the number of batches that took longer than <see cref="PartitionReplicaOptions.WarningApplyDuration"/> to apply.
    /// </summary>
    public long SlowApplies => Volatile.Read(ref _slowApplies);

    /// <summary>Gets the number of proposals that were not applied, or whose outcome is unknown.</summary>
    public long FailedProposals => Volatile.Read(ref _failedProposals);

    /// <summary>Gets the number of linearizable reads that no leader confirmed in time.</summary>
    public long FailedReads => Volatile.Read(ref _failedReads);

    /// <summary>Counts an applied command that was not rejected.</summary>
    internal void OnApplied(Command command, ApplyResult result, IReadOnlyList<KeyEvent> events)
    {
        for (var i = 0; i < events.Count; i++)
        {
            if (events[i] is { IsDelete: false } happened)
            {
                Add(ref _puts, 1);
                Add(ref _putBytes, happened.Current.Key.Length + happened.Current.Value.Length);
            }
        }

        switch (command)
        {
            case DeleteRangeCommand:
                Add(ref _deletes, 1);
                break;
            case TxnCommand when result.Result is TxnResult txn:
                OnTxn(txn);
                break;
            case LeaseGrantCommand:
                Add(ref _leasesGranted, 1);
                break;
            case LeaseRevokeCommand:
                Add(ref _leasesRevoked, 1);
                break;
            default:
                break;
        }
    }

    internal void OnSlowApply() => Add(ref _slowApplies, 1);

    internal void OnProposalFailed() => Interlocked.Increment(ref _failedProposals);

    internal void OnReadsFailed(int count) => Add(ref _failedReads, count);

    private void OnTxn(TxnResult txn)
    {
        if (txn.Results.Count > 1)
        {
            Add(ref _txns, 1);
        }

        for (var i = 0; i < txn.Results.Count; i++)
        {
            switch (txn.Results[i])
            {
                case DeleteRangeResult:
                    Add(ref _deletes, 1);
                    break;
                case RangeResult:
                    Add(ref _ranges, 1);
                    break;
                case TxnResult nested:
                    OnTxn(nested);
                    break;
                default:
                    break;
            }
        }
    }

    /// <summary>Adds to a counter. Only one thread writes, so the write only needs to be atomic for readers.</summary>
    private static void Add(ref long counter, long amount) => Volatile.Write(ref counter, counter + amount);
}
