using Google.Protobuf;

namespace Coordination.Client;

/// <summary>Adds to the refusal of a server which user may not do what. Servers do not say that.</summary>
internal static class DeniedAccess
{
    private const int DemandsMax = 5;

    /// <summary>The first key, and as the end of a range the end of all keys.</summary>
    private static readonly ByteString Unbounded = ByteString.CopyFrom(0);

    /// <summary>Returns the exception with the user and the keys; the same one if it has another reason.</summary>
    /// <param name="refusal">The exception.</param>
    /// <param name="user">The name of the user; null if it comes from the client certificate.</param>
    /// <param name="request">The request.</param>
    public static CoordinationException Explain(CoordinationException refusal, string? user, IMessage? request)
    {
        // An evicted application lacks no grant.
        if (refusal.Error != CoordinationError.PermissionDenied || request is null || FindDemands(request) is not { Count: > 0 } demands
            || refusal.Message.StartsWith("coordination: the application ", StringComparison.Ordinal))
        {
            return refusal;
        }

        var who = user is null ? "the user of the client certificate" : $"the user '{user}'";
        var what = string.Join(", ", demands.Select(Describe).Distinct(StringComparer.Ordinal).Take(DemandsMax));
        var text = demands.Count == 1 ? $"{who} may not {what}" : $"{who} may not do all of this: {what}";
        var advice = MissingGrant.Describe([.. demands.Select(static demand => demand.Key.ToStringUtf8())], demands.Exists(IsWrite));
        return new RequestRefusedException(refusal.Error, $"{refusal.Message}: {text}{advice}", refusal.InnerException)
        {
            GrantAdvice = advice,
        };
    }

    private static List<Demand> FindDemands(IMessage request) => request switch
    {
        Etcd.RangeRequest range => [new Demand("read", range.Key, range.RangeEnd)],
        Etcd.PutRequest put => [new Demand("write", put.Key, ByteString.Empty)],
        Etcd.DeleteRangeRequest delete => [new Demand("delete", delete.Key, delete.RangeEnd)],
        Etcd.WatchCreateRequest watch => [new Demand("read", watch.Key, watch.RangeEnd)],
        Etcd.TxnRequest transaction =>
        [
            .. transaction.Compare.Select(condition => new Demand("read", condition.Key, condition.RangeEnd)),
            .. transaction.Success.Concat(transaction.Failure).SelectMany(FindDemands),
        ],
        _ => [],
    };

    private static List<Demand> FindDemands(Etcd.RequestOp operation) => operation.RequestCase switch
    {
        Etcd.RequestOp.RequestOneofCase.RequestRange => FindDemands(operation.RequestRange),
        Etcd.RequestOp.RequestOneofCase.RequestPut => FindDemands(operation.RequestPut),
        Etcd.RequestOp.RequestOneofCase.RequestDeleteRange => FindDemands(operation.RequestDeleteRange),
        Etcd.RequestOp.RequestOneofCase.RequestTxn => FindDemands(operation.RequestTxn),
        _ => [],
    };

    private static bool IsWrite(Demand demand) => demand.Action != "read";

    private static string Describe(Demand demand) => $"{demand.Action} {Describe(demand.Key, demand.End)}";

    private static string Describe(ByteString key, ByteString end)
    {
        var start = key.ToStringUtf8();
        if (end.IsEmpty)
        {
            return $"'{start}'";
        }

        if (end == Unbounded)
        {
            return key == Unbounded ? "all keys" : $"the keys from '{start}'";
        }

        // All keys of a namespace begin after its prefix.
        Key prefix = key.Span[^1] == 0 ? key.Memory[..^1] : key.Memory;
        return KeyRange.Prefix(prefix).End == new Key(end.Memory)
            ? $"the keys that begin with '{prefix}'"
            : $"the keys from '{start}' to '{end.ToStringUtf8()}'";
    }

    private sealed record Demand(string Action, ByteString Key, ByteString End);
}
