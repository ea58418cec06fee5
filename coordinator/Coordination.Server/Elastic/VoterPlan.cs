namespace Coordination.Server.Elastic;

/// <summary>
/// Chooses the next change of the members, from one observation of the leader. Successors get their votes before others lose theirs, and
/// a voter is removed only if a majority of the remaining voters is present.
/// </summary>
/// <param name="seats">The members.</param>
/// <param name="standbys">The addresses of the processes that can become members, the preferred one first.</param>
/// <param name="arePartitionsMoving">Whether replicas of partitions are on their way to other members.</param>
/// <param name="options">The number of voters, and the time after which one is lost.</param>
internal sealed class VoterPlan(IReadOnlyList<Seat> seats, IReadOnlyList<string> standbys, bool arePartitionsMoving, ElasticOptions options)
{
    /// <summary>Lost voters are removed without successors down to this number. Fewer would tolerate no further failure.</summary>
    private const int VotersKept = 3;

    /// <summary>The time in which the other processes report that they stop, too. The cluster shrinks only if some of them stay.</summary>
    private static readonly TimeSpan ShrinkDelay = TimeSpan.FromSeconds(2);

    private readonly Seat[] _voters = [.. seats.Where(static seat => !seat.IsLearner)];

    /// <summary>Returns the next change; null if there is nothing to do now.</summary>
    public VoterStep? FindStep()
    {
        var isShort = _voters.Count(Stays) < options.Voters;
        var learner = seats.FirstOrDefault(static seat => seat.IsLearner);
        if (learner is not null && !(isShort && Stays(learner)))
        {
            return new VoterStep.Remove(learner);
        }

        if (learner is { HasStarted: true, IsPresent: true })
        {
            return new VoterStep.Promote(learner);
        }

        if (_voters.Any(static seat => seat is { IsDraining: true } or { HasVote: false, IsPresent: true }))
        {
            // The last change is not complete. A draining member may need a successor for that.
            return learner is null && isShort ? FindAddition() : null;
        }

        return FindSurplus() ?? (learner is not null ? null : (isShort ? FindAddition() : null) ?? FindDeparture());
    }

    private static int MajorityOf(int voters) => (voters / 2) + 1;

    private VoterStep.Add? FindAddition() =>
        standbys.FirstOrDefault(address => seats.All(seat => seat.Address != address)) is { } free ? new VoterStep.Add(free) : null;

    /// <summary>Removes a voter that has a successor, or that only makes the majority larger.</summary>
    private VoterStep.Remove? FindSurplus()
    {
        var isTooMany = _voters.Length > options.Voters;
        var going = _voters.Where(seat => !Stays(seat) && (isTooMany || seat.HasLostData || (IsLost(seat) && _voters.Length > VotersKept)));
        var spare = isTooMany && _voters.All(IsHealthy) ? _voters.Where(static seat => !seat.IsLeader) : [];
        return FindRemoval(going.Concat(spare));
    }

    /// <summary>Lets a voter without a successor stop. It stays a member, unless the other voters need its vote.</summary>
    private VoterStep? FindDeparture()
    {
        Seat[] leaving =
        [
            .. _voters.Where(static seat => seat.State == ProcessState.Leaving).OrderByDescending(static seat => seat.StateDuration),
        ];
        if (leaving is not [var first, ..])
        {
            return null;
        }

        var healthy = _voters.Count(IsHealthy);
        var hasMajority = healthy >= MajorityOf(_voters.Length);
        if (healthy == 0 || (hasMajority && !first.IsNeeded))
        {
            return new VoterStep.Release(first);
        }

        if (first.StateDuration < ShrinkDelay || (hasMajority && arePartitionsMoving))
        {
            return null;
        }

        // A voter that has only missed a question may be healthy again in the next round.
        Seat[] absent = [.. _voters.Where(static seat => !seat.IsPresent)];
        return hasMajority || absent.Length == 0
            ? FindRemoval(leaving)
            : FindRemoval(absent.Where(static seat => seat.State == ProcessState.Stopped || seat.Silence >= ShrinkDelay));
    }

    /// <summary>Absent voters come first: their removal never makes the majority harder to reach.</summary>
    private VoterStep.Remove? FindRemoval(IEnumerable<Seat> candidates) => candidates
        .OrderBy(static seat => seat.IsPresent).ThenByDescending(static seat => seat.StateDuration)
        .Where(removed => _voters.Count(seat => seat != removed && seat is { IsPresent: true, HasVote: true })
            >= MajorityOf(_voters.Length - 1))
        .Select(static seat => new VoterStep.Remove(seat))
        .FirstOrDefault();

    /// <summary>A learner responds only when it has the data. Until then, the reports of its process show that it is alive.</summary>
    private bool IsLost(Seat seat) => seat.HasLostData
        || (seat.Silence >= options.ReplaceAfter && (seat.HasStarted || seat.State is not (ProcessState.Standby or ProcessState.Starting)));

    private bool Stays(Seat seat) =>
        seat is { IsDraining: false, State: not (ProcessState.Leaving or ProcessState.Stopped) } && !IsLost(seat);

    private bool IsHealthy(Seat seat) => Stays(seat) && seat is { IsPresent: true, HasVote: true };
}
