using Coordination.Api.Access;
using Coordination.Partitioning.Maps;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Routing;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Mvcc.Index;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Api.Administration;

/// <summary>
/// Lists keys as a tree, whose folders end in slashes. It reads a few keys at a time and continues after the folder that they are in, so
/// the time depends on the number of entries, and not on the number of keys. Thread-safe.
/// </summary>
internal sealed class FolderService(PartitionRouter router, PartitionMaps maps, RevisionTimes times)
{
    private const int RevisionsMax = 1000;

    public async ValueTask<ListFolderResponse> ListAsync(ListFolderRequest request, Caller caller)
    {
        if (!request.From.IsEmpty && !request.From.Span.StartsWith(request.Prefix.Span))
        {
            throw RequestField.Refuse("from", "does not begin with prefix");
        }

        var time = RevisionTimes.Read(request.Time);
        if (time is not null && request.Revision > 0)
        {
            throw RequestField.Refuse("time", "only one of time and revision can be given");
        }

        var listing = new FolderListing(request);
        var range = KeyRange.OfPrefix(request.Prefix.Span);
        if (time is null && request.Revision <= 0)
        {
            await ReadAsync(listing, range, 0, caller).ConfigureAwait(false);
            return listing.Response;
        }

        CheckRead(caller, range);
        var map = maps.Current;
        var owner = map.OwnerOf(request.Prefix.Span).Id;
        foreach (var (partition, part) in map.Split(range).TakeWhile(_ => !listing.IsFull))
        {
            var revision = time is { } past ? times.FindRevision(partition.Id, past) : partition.Id == owner ? request.Revision : null;
            if (partition.Id == owner)
            {
                await ReadAsync(listing, part, revision ?? throw times.Refuse(owner), caller).ConfigureAwait(false);
            }
            else if (!await TryReadAsync(listing, part, revision, caller).ConfigureAwait(false)
                && ByteString.CopyFrom(partition.Prefix) is var prefix && !listing.Response.Omitted.Contains(prefix))
            {
                listing.Response.Omitted.Add(prefix);
            }
        }

        return listing.Response;
    }

    public ValueTask<ListPartsResponse> ListPartsAsync(ListPartsRequest request)
    {
        var parts = maps.Current.Split(KeyRange.OfPrefix(request.Prefix.Span)).Select(static slice => new KeyPart
        {
            PartitionId = slice.Partition.Id,
            Key = OrZero(slice.Range.Start),
            RangeEnd = OrZero(slice.Range.End),
        });
        return ValueTask.FromResult(new ListPartsResponse { Parts = { parts } });
    }

    public ValueTask<GetRevisionsResponse> GetRevisionsAsync(GetRevisionsRequest request, Caller caller)
    {
        CheckRead(caller, KeyRange.OfKey(request.Key.Span));
        if (request.Revision.Count > RevisionsMax)
        {
            throw RequestField.Refuse("revision", $"is given more than {RevisionsMax} times");
        }

        var partition = maps.Current.OwnerOf(request.Key.Span).Id;
        return ValueTask.FromResult(new GetRevisionsResponse
        {
            Revision = RevisionTimes.Read(request.Time) is { } time
                ? times.FindRevision(partition, time) ?? throw times.Refuse(partition)
                : 0,
            Times = { request.Revision.Select(revision => times.Describe(request.Key.Span, revision)) },
        });
    }

    /// <summary>In etcd's ranges, a zero byte stands for the first key, and for the end of all keys.</summary>
    private static ByteString OrZero(ReadOnlySpan<byte> key) => ByteString.CopyFrom(key.IsEmpty ? [0] : key);

    private static void CheckRead(Caller caller, KeyRange range)
    {
        if (caller.FindReadRefusal(range) is { } refusal)
        {
            throw new RpcException(refusal);
        }
    }

    /// <summary>Adds the keys of a range at a revision. Returns false if the revision is unknown or was compacted.</summary>
    private async Task<bool> TryReadAsync(FolderListing listing, KeyRange range, long? revision, Caller caller)
    {
        try
        {
            await (revision is { } known ? ReadAsync(listing, range, known, caller) : Task.CompletedTask).ConfigureAwait(false);
            return revision is not null;
        }
        catch (RefusedException refusal) when (refusal.Refusal == Refusals.Of(ApplyError.Compacted))
        {
            return false;
        }
    }

    private async Task ReadAsync(FolderListing listing, KeyRange range, long revision, Caller caller)
    {
        var read = new RangeRequest { RangeEnd = OrZero(range.End), KeysOnly = true, Revision = revision };
        while (!listing.IsFull && (range.End is null || listing.Next.Span.SequenceCompareTo(range.End) < 0))
        {
            read.Key = OrZero(listing.Next.Span.SequenceCompareTo(range.Start) > 0 ? listing.Next.Span : range.Start);
            read.Limit = listing.KeysPerRead;
            CallMemory.Current?.ReuseResults();
            var page = await router.RangeAsync(read, caller).ConfigureAwait(false);
            listing.Add(page.Kvs);
            if (!page.More)
            {
                return;
            }
        }
    }
}
