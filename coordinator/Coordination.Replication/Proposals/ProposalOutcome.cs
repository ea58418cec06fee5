using Coordination.StateMachine.Apply;

namespace Coordination.Replication.Proposals;

/// <summary>The outcomes of a proposal.</summary>
public enum ProposalEnd
{
    /// <summary>The command was committed and applied on this replica. <see cref="ProposalOutcome.Result"/> has its result.</summary>
    Applied,

    /// <summary>This replica is not the leader. Nothing happened.</summary>
    NotLeader,

    /// <summary>Too many proposals or entries are pending. Nothing happened.</summary>
    TooManyRequests,

    /// <summary>A membership change contradicts the current members, or would leave no voter. Nothing happened.</summary>
    Refused,

    /// <summary>A learner has not caught up, or the new voters have no working majority yet. Nothing happened.</summary>
    NotCaughtUp,

    /// <summary>Another leader replaced the entry. The command will never take effect.</summary>
    Superseded,

    /// <summary>The proposal timed out. The command may still take effect.</summary>
    TimedOut,

    /// <summary>The replica stopped. The command may still take effect.</summary>
    Stopped,
}

/// <summary>The result of a proposal.</summary>
/// <param name="End">The outcome.</param>
/// <param name="Result">The state machine's result, which can be a rejection, if the command was applied.</param>
/// <param name="Term">The replica's term at that time.</param>
public readonly record struct ProposalOutcome(ProposalEnd End, ApplyResult Result, ulong Term);
