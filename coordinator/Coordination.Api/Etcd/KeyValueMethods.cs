using Coordination.Api.Calls;
using Coordination.Api.Locking;
using Coordination.Partitioning.Maps;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Grpc.AspNetCore.Server.Model;

namespace Coordination.Api.Etcd;

/// <summary>Binds etcd's KV service, and the services that carry its writes, to the protocol's names.</summary>
internal sealed class KeyValueMethods(
    KeyValueService keys, RangeStreamService ranges, CompactionService service, LockStreamService locks, PartitionMaps maps,
    SessionSocketEndpoint sockets, CallSetup calls) : IServiceMethods
{
    public void Bind(ServiceMethodProviderContext<ApiService> context)
    {
        var methods = new MethodBinder(ServiceNames.KeyValues, context, calls);
        methods.Unary("Range", RangeRequest.Parser, RangeResponse.Parser, keys.RangeAsync);
        methods.ServerStream("RangeStream", RangeRequest.Parser, RangeStreamResponse.Parser, ranges.StreamAsync);
        var put = methods.Unary("Put", PutRequest.Parser, PutResponse.Parser, keys.PutAsync);
        methods.Unary("DeleteRange", DeleteRangeRequest.Parser, DeleteRangeResponse.Parser, keys.DeleteRangeAsync);
        var txn = methods.Unary("Txn", TxnRequest.Parser, TxnResponse.Parser, keys.TxnAsync);
        methods.Unary("Compact", CompactionRequest.Parser, CompactionResponse.Parser, service.CompactAsync);
        new MethodBinder(ServiceNames.Batches, context, calls)
            .Carrier("Write", WriteBatchRequest.Parser, WriteBatchResponse.Parser, new BatchService(maps, put, txn).WriteAsync);
        var steps = methods.GetBinding("Txn");
        sockets.Attach = new MethodBinder(ServiceNames.LockStreams, context, calls)
            .DuplexCarrier("Attach", LockStreamRequest.Parser, LockStreamResponse.Parser, features => locks.Open(steps, features));
    }
}
