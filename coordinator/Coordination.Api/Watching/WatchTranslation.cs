using Coordination.Protocol.Etcd;
using Coordination.Replication.Watching;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Partitions;
using Google.Protobuf;

namespace Coordination.Api.Watching;

/// <summary>
/// Converts requests and responses of the Watch service to the types of the watch hub, and back for calls between members.
/// </summary>
internal static class WatchTranslation
{
    /// <summary>The reason in responses between members when watched keys have moved to another partition.</summary>
    private const string MovedReason = "coordination: moved";

    /// <summary>The reason in a response between members that only announces the size of the next one.</summary>
    private const string SizeReason = "coordination: size";

    public static WatchCreation ToCreation(WatchCreateRequest request)
    {
        // An empty key is the smallest possible key.
        var key = request.Key.IsEmpty ? [0] : request.Key.Span;
        return new WatchCreation(KeyRange.FromRequest(key, request.RangeEnd.Span))
        {
            WatchId = request.WatchId == 0 ? null : request.WatchId,
            StartRevision = request.StartRevision,
            WithPrevious = request.PrevKv,
            NoPut = request.Filters.Contains(WatchCreateRequest.Types.FilterType.Noput),
            NoDelete = request.Filters.Contains(WatchCreateRequest.Types.FilterType.Nodelete),
            ProgressNotify = request.ProgressNotify,
            MayFragment = request.Fragment,
        };
    }

    public static WatchRequest ToRequest(WatchCreation creation)
    {
        var request = new WatchCreateRequest
        {
            Key = ByteString.CopyFrom(creation.Range.Start),
            RangeEnd = creation.Range.IsSingleKey ? ByteString.Empty : ByteString.CopyFrom(creation.Range.End ?? [0]),
            WatchId = creation.WatchId ?? 0,
            StartRevision = creation.StartRevision,
            PrevKv = creation.WithPrevious,
            ProgressNotify = creation.ProgressNotify,
            Fragment = creation.MayFragment,
        };
        if (creation.NoPut)
        {
            request.Filters.Add(WatchCreateRequest.Types.FilterType.Noput);
        }

        if (creation.NoDelete)
        {
            request.Filters.Add(WatchCreateRequest.Types.FilterType.Nodelete);
        }

        return new WatchRequest { CreateRequest = request };
    }

    /// <summary>
    /// Returns the response for another member when watched keys have moved. The compact revision contains the id of the new partition.
    /// </summary>
    public static WatchResponse ToResponse(WatchDelivery moved)
    {
        var response = new WatchResponse
        {
            Header = new ResponseHeader { Revision = moved.Notice.Revision },
            WatchId = moved.WatchId,
            Canceled = true,
            CancelReason = MovedReason,
        };
        if (moved.Notice.Delegation is { } delegation)
        {
            response.CompactRevision = delegation.Partition;
            response.Events.Add(new Event { Kv = new Protocol.Etcd.KeyValue { Key = ByteString.CopyFrom(delegation.Prefix) } });
        }

        return response;
    }

    /// <summary>Returns the response that announces a large one. The compact revision contains the size in bytes.</summary>
    public static WatchResponse AnnounceSize(long bytes) => new() { CancelReason = SizeReason, CompactRevision = bytes };

    /// <summary>Returns the size that a response announces; null for any other response.</summary>
    public static long? FindAnnouncedSize(WatchResponse response) => response.CancelReason == SizeReason ? response.CompactRevision : null;

    /// <summary>Converts a response of another member.</summary>
    public static WatchDelivery ToDelivery(WatchResponse response) => new(response.WatchId, ToNotice(response));

    private static WatchNotice ToNotice(WatchResponse response)
    {
        var revision = response.Header.Revision;
        return response switch
        {
            { Canceled: true, CancelReason: MovedReason } => new WatchNotice(WatchNoticeKind.Moved, revision)
            {
                Delegation = response.Events is [var moved]
                    ? new Delegation(moved.Kv.Key.ToByteArray(), (uint)response.CompactRevision, revision, [])
                    : null,
            },
            { Created: true, Canceled: true } => new WatchNotice(WatchNoticeKind.Refused, revision)
            {
                Refusal = WatchRefusal.WrongPartition,
            },
            { Created: true } => new WatchNotice(WatchNoticeKind.Created, revision),
            { Canceled: true, CompactRevision: > 0 } => new WatchNotice(WatchNoticeKind.Compacted, revision)
            {
                CompactRevision = response.CompactRevision,
            },
            { Canceled: true } => new WatchNotice(WatchNoticeKind.Canceled, revision),
            { Events.Count: 0 } => new WatchNotice(WatchNoticeKind.Progress, revision),
            _ => new WatchNotice(WatchNoticeKind.Events, revision)
            {
                // The same encoding as that of WatchEventEncoder.
                Events = new WatchResponse { Events = { response.Events } }.ToByteArray(),
                EventCount = response.Events.Count,
                EventRevision = response.Events[^1].Kv.ModRevision,
                IsFragment = response.Fragment,
            },
        };
    }
}
