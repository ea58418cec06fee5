namespace Coordination.Server.Elastic;

/// <summary>A change of the members.</summary>
internal abstract record VoterStep
{
    /// <summary>Makes a standby a learner.</summary>
    public sealed record Add(string Address) : VoterStep;

    /// <summary>Gives a learner a vote.</summary>
    public sealed record Promote(Seat Seat) : VoterStep;

    /// <summary>Removes a member.</summary>
    public sealed record Remove(Seat Seat) : VoterStep;

    /// <summary>Lets a process stop although it stays a member.</summary>
    public sealed record Release(Seat Seat) : VoterStep;
}
