using Coordination.Api.Access;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Routing;
using Coordination.Protocol.Etcd;
using Coordination.StateMachine.Mvcc.Index;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Api.Etcd;

/// <summary>
/// Implements etcd's <c>RangeStream</c>, which returns a range in several messages. All keys of a partition are read at the same revision.
/// Thread-safe.
/// </summary>
internal sealed class RangeStreamService(KeyValueService keys, PartitionMaps maps)
{
    private const int BytesWanted = 1024 * 1024;
    private const int KeysFirst = 10;

    public async Task StreamAsync(
        RangeRequest request, IServerStreamWriter<RangeStreamResponse> responses, Caller caller, CancellationToken cancellationToken)
    {
        Check(request);
        var end = new RangeResponse();
        var (left, size) = (request.Limit > 0 ? request.Limit : long.MaxValue, (long)KeysFirst);
        foreach (var part in Divide(request))
        {
            for (var isFirst = true; ; isFirst = false)
            {
                (part.Limit, part.CountOnly) = (Math.Min(size, left), request.CountOnly || left == 0);
                var page = await ReadPageAsync(part, caller).ConfigureAwait(false);
                if (isFirst)
                {
                    end.Count += page.Count;
                    end.Header = end.Header?.Revision > page.Header.Revision ? end.Header : page.Header;
                    part.Revision = part.Revision > 0 ? part.Revision : page.Header.Revision;
                }

                // The last page is held back, and sent with the header.
                if (end.Kvs.Count > 0 && page.Kvs.Count > 0)
                {
                    var chunk = new RangeStreamResponse { RangeResponse = new RangeResponse { Kvs = { end.Kvs } } };
                    await responses.WriteAsync(chunk, cancellationToken).ConfigureAwait(false);
                    end.Kvs.Clear();
                    CallMemory.Current?.HoldResponse(page.CalculateSize());
                }

                end.Kvs.AddRange(page.Kvs);
                left -= page.Kvs.Count;
                if (!page.More || page.Kvs.Count == 0 || left == 0)
                {
                    break;
                }

                part.Key = ByteString.CopyFrom([.. page.Kvs[^1].Key.Span, 0]);
                size = Math.Clamp(part.Limit * BytesWanted / page.CalculateSize(), 1, 2 * part.Limit);
            }
        }

        end.More = !request.CountOnly && request.Limit > 0 && end.Count > request.Limit;
        await responses.WriteAsync(new RangeStreamResponse { RangeResponse = end }, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reads the next keys. Lowers the limit if their values are much larger than the previous ones.</summary>
    private async Task<RangeResponse> ReadPageAsync(RangeRequest part, Caller caller)
    {
        while (true)
        {
            try
            {
                return await keys.RangeAsync(part.Clone(), caller).ConfigureAwait(false);
            }
            catch (RefusedException large) when (
                part.Limit > 1 && (MemoryRefusals.IsResponseTooLarge(large.Refusal) || large.Refusal.Text == MemoryRefusals.Busy.Text))
            {
                part.Limit = Math.Max(1, part.Limit / 4);
            }
        }
    }

    /// <summary>Rejects the options that etcd rejects, with the same messages.</summary>
    private static void Check(RangeRequest request)
    {
        if (request is not ({ SortOrder: RangeRequest.Types.SortOrder.None or RangeRequest.Types.SortOrder.Ascend }
            and { SortTarget: RangeRequest.Types.SortTarget.Key }))
        {
            throw new RpcException(new Status(StatusCode.Unimplemented, "RangeStream does not support custom sort orders"));
        }

        if (request is not { MinModRevision: 0, MaxModRevision: 0, MinCreateRevision: 0, MaxCreateRevision: 0, LeasedOnly: false })
        {
            throw new RpcException(new Status(StatusCode.Unimplemented, "RangeStream does not support revision filters"));
        }
    }

    /// <summary>
    /// Returns one request for each partition. A request with a revision or an empty key stays whole, so that the router validates it.
    /// </summary>
    private RangeRequest[] Divide(RangeRequest request) =>
        request is { Revision: <= 0, Key.IsEmpty: false }
        && maps.Current.Split(KeyRange.FromRequest(request.Key.Span, request.RangeEnd.Span)) is { Count: > 1 } slices
            ? [.. slices.Select(slice => MergedRange.PartOf(request, slice.Range))]
            : [request.Clone()];
}
