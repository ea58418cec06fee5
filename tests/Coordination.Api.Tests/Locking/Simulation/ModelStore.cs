using Coordination.Protocol.Etcd;
using Google.Protobuf;

namespace Coordination.Api.Tests.Locking.Simulation;

/// <summary>The keys and leases of a cluster, with their history. It runs the transactions that locks use, by etcd's rules.</summary>
internal sealed class ModelStore
{
    /// <summary>The keys at each revision, in the order of their creation.</summary>
    private readonly List<KeyValue[]> _history = [[], []];
    private readonly HashSet<long> _leases = [];
    private long _lastLease;

    public long Revision => _history.Count - 1;

    public KeyValue[] Keys => _history[^1];

    public KeyValue[] At(long revision) => _history[(int)revision];

    public KeyValue? Find(ByteString key) => Array.Find(Keys, stored => stored.Key == key);

    public long Grant()
    {
        _leases.Add(++_lastLease);
        return _lastLease;
    }

    public bool HasLease(long lease) => _leases.Contains(lease);

    public void Revoke(long lease)
    {
        _leases.Remove(lease);
        Delete(key => key.Lease == lease);
    }

    public void Delete(Predicate<KeyValue> isDeleted)
    {
        if (Array.Exists(Keys, isDeleted))
        {
            _history.Add(Array.FindAll(Keys, key => !isDeleted(key)));
        }
    }

    public long Put(ByteString key, ByteString value, long lease) =>
        Run(new TxnRequest { Success = { new RequestOp { RequestPut = new() { Key = key, Value = value, Lease = lease } } } }, Revision)!
            .Header.Revision;

    /// <summary>Returns the keys that a revision has deleted.</summary>
    public IEnumerable<KeyValue> DeletedAt(long revision) =>
        At(revision - 1).Where(key => !Array.Exists(At(revision), later => later.Key == key.Key));

    /// <summary>Returns what was ever written to a key, in order.</summary>
    public IEnumerable<KeyValue> VersionsOf(ByteString key) =>
        _history.Select(keys => Array.Find(keys, stored => stored.Key == key)).OfType<KeyValue>()
            .DistinctBy(static stored => stored.ModRevision);

    /// <summary>Runs a transaction on the keys of a revision. Returns null, and changes nothing, if a lease is missing.</summary>
    public TxnResponse? Run(TxnRequest request, long revision)
    {
        List<KeyValue> keys = [.. At(revision)];
        var (hasWritten, lacksLease) = (false, false);
        var response = Apply(request);
        if (lacksLease)
        {
            return null;
        }

        if (hasWritten)
        {
            _history.Add([.. keys]);
        }

        response.Header = new ResponseHeader { Revision = hasWritten ? Revision : revision };
        return response;

        TxnResponse Apply(TxnRequest txn)
        {
            var result = new TxnResponse { Succeeded = txn.Compare.All(compare => Holds(compare, At(revision))) };
            foreach (var operation in result.Succeeded ? txn.Success : txn.Failure)
            {
                if (operation.RequestPut is { } put)
                {
                    (hasWritten, lacksLease) = (true, lacksLease || (put.Lease != 0 && !HasLease(put.Lease)));
                    Write(keys, put);
                }

                hasWritten |= operation.RequestDeleteRange is { } delete && keys.RemoveAll(key => key.Key == delete.Key) > 0;
                result.Responses.Add(
                    operation.RequestTxn is { } nested ? new ResponseOp { ResponseTxn = Apply(nested) }
                    : operation.RequestRange is { } range ? new ResponseOp { ResponseRange = Read(range, keys) }
                    : new ResponseOp());
            }

            return result;
        }
    }

    private static bool Contains(ByteString start, ByteString end, ByteString key) =>
        end.IsEmpty ? key == start : key.Span.SequenceCompareTo(start.Span) >= 0 && key.Span.SequenceCompareTo(end.Span) < 0;

    private static bool Holds(Compare compare, KeyValue[] keys) => compare.Target switch
    {
        Compare.Types.CompareTarget.Create =>
            (Array.Find(keys, key => key.Key == compare.Key)?.CreateRevision ?? 0) == compare.CreateRevision,
        Compare.Types.CompareTarget.Mod => (Array.Find(keys, key => key.Key == compare.Key)?.ModRevision ?? 0) == compare.ModRevision,
        _ => Array.TrueForAll(keys, key => !Contains(compare.Key, compare.RangeEnd, key.Key) || key.Lease == compare.Lease),
    };

    private void Write(List<KeyValue> keys, PutRequest put)
    {
        var stored = new KeyValue { Key = put.Key, Value = put.Value, Lease = put.Lease, ModRevision = Revision + 1 };
        var index = keys.FindIndex(key => key.Key == put.Key);
        stored.CreateRevision = index < 0 ? stored.ModRevision : keys[index].CreateRevision;
        if (index < 0)
        {
            keys.Add(stored);
        }
        else
        {
            keys[index] = stored;
        }
    }

    private static RangeResponse Read(RangeRequest range, List<KeyValue> keys) =>
        new() { Kvs = { keys.Where(key => Contains(range.Key, range.RangeEnd, key.Key)) } };
}
