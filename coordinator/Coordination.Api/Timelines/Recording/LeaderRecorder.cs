using Coordination.Api.Timelines.Keeping;
using Coordination.Replication.Observing;
using Coordination.Replication.Planning;

namespace Coordination.Api.Timelines.Recording;

/// <summary>Records which member leads a partition. Only the keeper's thread uses it.</summary>
internal sealed class LeaderRecorder(TimelineStore store, ITimelineHost host, uint partition)
{
    private readonly string _name = TimelineNames.OfPartition(partition);
    private TimelineRecord? _leader;
    private long? _lostAt;

    public void OnLost(long time) => _lostAt ??= time;

    /// <summary>Returns since when this member may lack something that others know; null if it had a leader all the time.</summary>
    public long? OnFound(LeaderFoundInput found)
    {
        (var missed, _lostAt) = (_lostAt, null);
        if (_leader?.Revision == (long)found.Term)
        {
            return missed;
        }

        if (_leader is not null)
        {
            missed ??= found.Time;

            // Without a cause, this replica may only have been cut off when it lost the leader.
            var end = found.Previous == LeaderEnd.Unknown ? found.Time : missed.Value;
            var detail = found.Cause is { } cause ? $"this member {cause.Describe()}" : string.Empty;
            store.Add(_name, _leader with { End = Math.Max(end, _leader.Start), Ending = EndingOf(found.Previous), Detail = detail });
        }

        var member = new Holder(Holder.Clean(host.GetMemberName(found.Leader)));
        _leader = new TimelineRecord(RecordKind.Leader, (long)found.Term, member, found.Time, found.Time, Ending.Open);
        store.Add(_name, _leader);
        return missed;
    }

    public void Abandon(long time)
    {
        if (_leader is not null)
        {
            store.Abandon(_name, _leader, _lostAt ?? time);
        }
    }

    private static Ending EndingOf(LeaderEnd end) => end switch
    {
        LeaderEnd.TimedOut => Ending.Expired,
        LeaderEnd.Gone => Ending.Crashed,
        LeaderEnd.Transferred => Ending.HandedOver,
        _ => Ending.Unknown,
    };
}
