using Coordination.Api.Calls;
using Coordination.Partitioning.Maps;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.Replication.Proposals;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Etcd;

/// <summary>Runs each write of a batch as a separate call, with its own <see cref="CallBoundary"/> checks. Thread-safe.</summary>
internal sealed class BatchService(PartitionMaps maps, BoundMethod<PutRequest, PutResponse> put, BoundMethod<TxnRequest, TxnResponse> txn)
{
    private const int WritesMax = 128;

    public async ValueTask<WriteBatchResponse> WriteAsync(WriteBatchRequest request, IFeatureCollection features)
    {
        Check(request, features);
        var results = new Task<WriteResult>[request.Writes.Count];
        ProposalBatch.Run(() =>
        {
            for (var i = 0; i < results.Length; i++)
            {
                results[i] = WriteAsync(request.Writes[i], features);
            }
        });
        return new WriteBatchResponse { Results = { await Task.WhenAll(results).ConfigureAwait(false) } };
    }

    private void Check(WriteBatchRequest request, IFeatureCollection features)
    {
        if (request.Writes.Count > WritesMax || request.Writes.Any(static write => write is { RequestPut: null, RequestTxn: null }))
        {
            throw Refuse(StatusCode.InvalidArgument, $"a batch can have up to {WritesMax} puts and transactions, and nothing else");
        }

        // grpc-proxy adds its namespace only to the keys of the methods that it knows, and forwards all other calls as they are.
        if (features.GetRequiredFeature<IHttpRequestFeature>().Headers.ContainsKey("X-Forwarded-Host"))
        {
            throw Refuse(StatusCode.FailedPrecondition, "a batch cannot pass a proxy; send each write by itself");
        }

        // A batch has one response, so one partition without a leader would delay the whole batch.
        var map = maps.Current;
        if (!map.IsSingle && request.Writes.Select(write => map.OwnerOf(FirstKeyOf(write).Span).Id).Distinct().Skip(1).Any())
        {
            throw Refuse(StatusCode.FailedPrecondition, "a batch cannot span partitions; send each write by itself");
        }
    }

    private async Task<WriteResult> WriteAsync(RequestOp write, IFeatureCollection features)
    {
        try
        {
            var response = write.RequestPut is { } request
                ? new ResponseOp { ResponsePut = await put(request, features).ConfigureAwait(false) }
                : new ResponseOp { ResponseTxn = await txn(write.RequestTxn, features).ConfigureAwait(false) };
            return new WriteResult { Response = response };
        }
        catch (RpcException refusal)
        {
            return new WriteResult { Code = (int)refusal.StatusCode, Message = refusal.Status.Detail };
        }
    }

    private static ByteString FirstKeyOf(RequestOp write) => write switch
    {
        { RequestPut: { } put } => put.Key,
        { RequestDeleteRange: { } delete } => delete.Key,
        { RequestTxn.Compare: [var first, ..] } => first.Key,
        { RequestTxn.Success: [var first, ..] } => FirstKeyOf(first),
        _ => write.RequestRange?.Key ?? ByteString.Empty,
    };

    private static RpcException Refuse(StatusCode code, string reason) => EtcdErrors.Refuse(new Status(code, $"coordination: {reason}"));
}
