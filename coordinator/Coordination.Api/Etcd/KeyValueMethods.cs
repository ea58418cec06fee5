using Coordination.Api.Calls;
using Coordination.Protocol.Etcd;
using Grpc.AspNetCore.Server.Model;

namespace Coordination.Api.Etcd;

/// <summary>Binds etcd's KV service to the protocol's names.</summary>
internal sealed class KeyValueMethods(KeyValueService keys, RangeStreamService ranges, CompactionService service, CallSetup calls)
    : IServiceMethods
{
    public void Bind(ServiceMethodProviderContext<ApiService> context)
    {
        var methods = new MethodBinder(ServiceNames.KeyValues, context, calls);
        methods.Unary("Range", RangeRequest.Parser, RangeResponse.Parser, keys.RangeAsync);
        methods.ServerStream("RangeStream", RangeRequest.Parser, RangeStreamResponse.Parser, ranges.StreamAsync);
        methods.Unary("Put", PutRequest.Parser, PutResponse.Parser, keys.PutAsync);
        methods.Unary("DeleteRange", DeleteRangeRequest.Parser, DeleteRangeResponse.Parser, keys.DeleteRangeAsync);
        methods.Unary("Txn", TxnRequest.Parser, TxnResponse.Parser, keys.TxnAsync);
        methods.Unary("Compact", CompactionRequest.Parser, CompactionResponse.Parser, service.CompactAsync);
    }
}
