using Coordination.Replication.Observing;
using Coordination.Replication.Planning;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;

namespace Coordination.Api.Timelines.Recording;

/// <summary>Something that has happened to a replica at a time.</summary>
internal abstract record TimelineInput(ReplicaFeed Feed, long Time);

/// <summary>A command was applied.</summary>
internal sealed record AppliedInput(ReplicaFeed Feed, long Time, Command Command, long Revision, KeyEvent[] Events)
    : TimelineInput(Feed, Time)
{
    /// <summary>Gets the user of the command; empty for none.</summary>
    public string User => Command.Caller?.User ?? string.Empty;
}

/// <summary>The recorder must start again from a view.</summary>
/// <param name="Feed">The replica.</param>
/// <param name="Time">The time of the view.</param>
/// <param name="View">The view.</param>
/// <param name="MissedSince">The time of the first change that is missing; 0 if it is unknown.</param>
internal sealed record ResetInput(ReplicaFeed Feed, long Time, StoreView View, long MissedSince) : TimelineInput(Feed, Time);

/// <summary>The replica has lost its leader.</summary>
internal sealed record LeaderLostInput(ReplicaFeed Feed, long Time) : TimelineInput(Feed, Time);

/// <summary>The replica knows the leader of a term.</summary>
internal sealed record LeaderFoundInput(ReplicaFeed Feed, long Time, ulong Term, ulong Leader, LeaderEnd Previous, Reason? Cause)
    : TimelineInput(Feed, Time);

/// <summary>The replica has stopped.</summary>
internal sealed record StoppedInput(ReplicaFeed Feed, long Time) : TimelineInput(Feed, Time);
