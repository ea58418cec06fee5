using Coordination.Api.Access;
using Coordination.Api.Requests;
using Coordination.Partitioning.Members;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Leases;
using Google.Protobuf;

namespace Coordination.Api.Timelines;

/// <summary>Writes the reason that a client gives for a revocation into the log, so that all members record it. Thread-safe.</summary>
internal sealed class LeaseEndNotes(LocalPartition partition, ClusterMembers members)
{
    /// <summary>Proposes a note with the reason of a revocation. It does not wait for the commit.</summary>
    public void Propose(LeaseRevokeRequest request, Caller caller)
    {
        Ending? ending = request.Reason switch
        {
            "failed" => Ending.Failed,
            "crashed" => Ending.Crashed,
            "expired" => Ending.Expired,
            "removed" => Ending.Removed,
            _ => null,
        };
        if (ending is null || !members.CanMarkLeaseEnds() || partition.Replica.LacksEntries || partition.Replica.IsAnyDiskFull())
        {
            return;
        }

        var note = new LeaseEndNote
        {
            Lease = request.ID,
            User = caller.Identify()?.User ?? string.Empty,
            Ending = ending.Value,
            Detail = Holder.Clean(request.Detail),
        };
        _ = partition.Replica.ProposeAsync(LeaseEndMarks.WriteNote(note.ToByteArray()));
    }
}
