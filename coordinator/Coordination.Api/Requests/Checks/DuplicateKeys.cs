using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Routing;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Google.Protobuf.Collections;

namespace Coordination.Api.Requests.Checks;

/// <summary>
/// The rule that no branch of a transaction puts a key twice, or puts a key that it also deletes, nested transactions included. It is
/// etcd's rule with its gaps: of nested transactions, a put is held only against deletions of the branch around them and of nested ones
/// before; and an end of a zero byte, which means no end everywhere else, is taken for just that, so that the range looks empty.
/// </summary>
internal static class DuplicateKeys
{
    /// <summary>Bounds the work that the quick check wastes when it fails. Merged lock writes have fewer keys.</summary>
    private const int QuickKeysMax = 400;

    /// <summary>Refuses a branch that breaks the rule.</summary>
    public static void Check(RepeatedField<RequestOp> branch)
    {
        if (branch.Count > 0 && !WritesDistinctKeys(branch, new HashSet<ByteString>(branch.Count, ByteStringComparer.Instance)))
        {
            Collect(branch);
        }
    }

    /// <summary>Returns whether the writes are few, to single keys, and no two to the same. Such a branch needs no intervals.</summary>
    private static bool WritesDistinctKeys(RepeatedField<RequestOp> branch, HashSet<ByteString> keys)
    {
        var areDistinct = true;
        for (var i = 0; i < branch.Count && areDistinct; i++)
        {
            areDistinct = keys.Count < QuickKeysMax && branch[i] switch
            {
                { RequestPut: { } put } => keys.Add(put.Key),
                { RequestDeleteRange: { } deletion } => deletion.RangeEnd.IsEmpty && keys.Add(deletion.Key),
                { RequestTxn: { } nested } => WritesDistinctKeys(nested.Success, keys) && WritesDistinctKeys(nested.Failure, keys),
                _ => true,
            };
        }

        return areDistinct;
    }

    /// <summary>Returns the keys that a branch puts, and those that it deletes.</summary>
    private static (KeyIntervals Put, KeyIntervals Deleted) Collect(RepeatedField<RequestOp> branch)
    {
        KeyIntervals put = new(), deleted = new();
        foreach (var operation in branch)
        {
            if (operation.RequestDeleteRange is { } deletion)
            {
                deleted.Add(deletion.Key, deletion.RangeEnd);
            }
        }

        foreach (var operation in branch)
        {
            if (operation.RequestTxn is { } nested)
            {
                // Only one branch of a nested transaction happens, so both may put the same key.
                var (success, failure) = (Collect(nested.Success), Collect(nested.Failure));
                success.Put.TakeAll(failure.Put);
                RefuseIf(success.Put.Overlaps(put) || success.Put.Overlaps(deleted));
                put.TakeAll(success.Put);
                deleted.TakeAll(success.Deleted);
                deleted.TakeAll(failure.Deleted);
            }
        }

        foreach (var operation in branch)
        {
            if (operation.RequestPut is { Key: var key })
            {
                RefuseIf(put.Contains(key) || deleted.Contains(key));
                put.Add(key, ByteString.Empty);
            }
        }

        return (put, deleted);
    }

    private static void RefuseIf(bool isDuplicate)
    {
        if (isDuplicate)
        {
            throw new RefusedException(RequestRefusals.DuplicateKey);
        }
    }
}
