using System.Text;
using Coordination.Protocol.Etcd;
using Coordination.Recipes;
using Coordination.StateMachine.Mvcc.Index;
using Google.Protobuf;

namespace Coordination.Api.Applications;

/// <summary>Reports the keys that clients would need permissions for. Only dev mode listens. Thread-safe.</summary>
internal sealed class KeyUses
{
    /// <summary>Flows into the calls that a recipe makes for a client. The member's own work and the console do not have it.</summary>
    private readonly AsyncLocal<bool> _isForClient = new();

    /// <summary>Gets or sets the receiver of each key, or prefix with a final asterisk, and of whether it is written.</summary>
    public Action<string, bool>? Listener { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Reports the call of a client.</summary>
    public void OnCall(object? request, IHeaderDictionary headers)
    {
        if (Listener is not null)
        {
            _isForClient.Value = !IsFromBrowser(headers);
            OnLocalCall(request);
        }
    }

    public void OnLocalCall(object? request)
    {
        if (Listener is not null && _isForClient.Value)
        {
            Add(request);
        }
    }

    /// <summary>Returns a permission check for watches that also reports their ranges.</summary>
    public Func<KeyRange, T> Observe<T>(Func<KeyRange, T> check, IHeaderDictionary headers)
    {
        return Listener is null || IsFromBrowser(headers) ? check : Report;

        T Report(KeyRange range)
        {
            Listener?.Invoke(PatternOf(range), false);
            return check(range);
        }
    }

    private static bool IsFromBrowser(IHeaderDictionary headers) => headers.ContainsKey("Sec-Fetch-Site");

    /// <summary>Returns the key, or the longest prefix that includes the range.</summary>
    private static string PatternOf(KeyRange range)
    {
        if (range.IsSingleKey)
        {
            return Encoding.UTF8.GetString(range.Start);
        }

        var common = range.Start.AsSpan().CommonPrefixLength(range.End);
        var endsPrefix = range.End?.Length == common + 1 && range.Start.Length > common && range.Start[common] + 1 == range.End[common];
        return $"{Encoding.UTF8.GetString(range.Start, 0, endsPrefix ? common + 1 : common)}*";
    }

    private void Add(object? request)
    {
        switch (request)
        {
            case RangeRequest { LeasedOnly: true, Limit: ShortNames.SampleKeys }:
                // The check for a lock with a similar name works without a permission.
                break;
            case RangeRequest range:
                Add(range.Key, range.RangeEnd, isWrite: false);
                break;
            case Compare comparison:
                Add(comparison.Key, comparison.RangeEnd, isWrite: false);
                break;
            case PutRequest put:
                Add(put.Key, ByteString.Empty, isWrite: true);
                break;
            case DeleteRangeRequest delete:
                Add(delete.Key, delete.RangeEnd, isWrite: true);
                break;
            case RequestOp operation:
                Add(operation.RequestPut ?? operation.RequestRange ?? operation.RequestDeleteRange ?? (object)operation.RequestTxn);
                break;
            case TxnRequest txn:
                txn.Success.Concat(txn.Failure).Concat<object>(txn.Compare).ToList().ForEach(Add);
                break;
            default:
                break;
        }
    }

    private void Add(ByteString key, ByteString end, bool isWrite) =>
        Listener?.Invoke(PatternOf(KeyRange.FromRequest(key.Span, end.Span)), isWrite);
}
