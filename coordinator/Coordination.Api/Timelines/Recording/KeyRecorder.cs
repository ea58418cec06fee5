using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.Api.Timelines.Recording;

/// <summary>Records the keys of one partition: first those of a view, then their changes. Only the keeper's thread uses it.</summary>
internal sealed class KeyRecorder(RecordWriter writer, HolderReader holders, EndCauses causes)
{
    private readonly LockRecorder _locks = new(writer, holders, causes);
    private readonly ServiceRecorder _services = new(writer, holders, causes);

    public RecordWriter Writer => writer;

    /// <summary>Finds the holders and instances in a view. It visits all keys, because a lock can have any name.</summary>
    /// <exception cref="OperationCanceledException">The member stops.</exception>
    public void Scan(StoreView view, long time, CancellationToken stopping)
    {
        writer.Begin(time, view.Revision);
        foreach (var (key, state) in new KeyStates(view).List(KeyRange.Between([0], null)))
        {
            stopping.ThrowIfCancellationRequested();
            if (RecordedKeys.Contains(key, state.Lease) && view.Ownership.Owns(key))
            {
                var found = new KeyValue(key, ReadValue(view, key), state.CreateRevision, state.ModRevision, Version: 1, state.Lease);
                OnPut(found, user: null);
            }
        }

        _locks.EndWrite();
    }

    public void Apply(AppliedInput write)
    {
        writer.Begin(write.Time, write.Revision);
        foreach (ref readonly var change in write.Events.AsSpan())
        {
            var (key, before) = (change.Current, change.Before.State);
            if (RecordedKeys.IsOfService(key.Key) ? change.IsDelete : before.Lease != 0 && before.Lease != key.Lease)
            {
                OnRemoved(key.Key, before, write);
            }

            if (!change.IsDelete)
            {
                OnPut(key, write.User);
            }
        }

        _locks.EndWrite();
    }

    /// <summary>Returns nothing for a large value, and for one that a compaction has removed since the view.</summary>
    private static ReadOnlyMemory<byte> ReadValue(StoreView view, byte[] key) => view.GetValueLength(key) <= RecordedKeys.ValueBytesMax
        && view.Read(new RangeOperation(KeyRange.OfKey(key)), out var result) == ApplyError.None && result.Items is [var found]
            ? found.Value
            : default;

    private void OnPut(in KeyValue key, string? user)
    {
        if (key.Key.Length > TimelineNames.BytesMax)
        {
            return;
        }

        if (RecordedKeys.IsOfService(key.Key))
        {
            _services.OnPut(key, user);
        }
        else if (key.Lease != 0)
        {
            _locks.OnPut(key, user);
        }
    }

    private void OnRemoved(byte[] key, KeyState before, AppliedInput write)
    {
        if (key.Length > TimelineNames.BytesMax)
        {
            return;
        }

        if (RecordedKeys.IsOfService(key))
        {
            _services.OnDeleted(key, write);
        }
        else
        {
            _locks.OnRemoved(key, before, write);
        }
    }
}
