using Coordination.Replication.Members;

namespace Coordination.Server.Elastic;

/// <summary>
/// Chooses the next membership change from the leader's current observation. A replacement is promoted before the old voter is removed. A
/// voter is removed only if a majority of the remaining voters is reachable. Voters are spread over zones, and then over machines.
/// </summary>
/// <param name="seats">The members.</param>
/// <param name="standbys">The processes that can become members, the preferred one first.</param>
/// <param name="arePartitionsMoving">Whether replicas of partitions are on their way to other members.</param>
/// <param name="options">The number of voters, and the time after which one is lost.</param>
internal sealed class VoterPlan(
    IReadOnlyList<Seat> seats, IReadOnlyList<Standby> standbys, bool arePartitionsMoving, ElasticOptions options)
{
    /// <summary>
    /// The minimum number of voters to keep when lost voters have no replacement. A smaller cluster would tolerate no failure.
    /// </summary>
    private const int VotersKept = 3;

    /// <summary>
    /// How long to wait for other processes to report that they are stopping, too. If all of them stop, the membership is kept.
    /// </summary>
    private static readonly TimeSpan ShrinkDelay = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The least time in which a new member can open its peer port. Without it, a slow machine would lose every learner during its start.
    /// </summary>
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(30);

    private readonly Seat[] _voters = [.. seats.Where(static seat => !seat.IsLearner)];

    /// <summary>Returns the next change; null if there is nothing to do now.</summary>
    public VoterStep? FindStep()
    {
        var isShort = _voters.Count(Stays) < options.Voters;
        var learner = seats.FirstOrDefault(static seat => seat.IsLearner);
        if (learner is not null && !(Stays(learner) && (isShort || ImprovesSpread(learner.Place))))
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

        return FindSurplus() ?? (learner is not null ? null : (isShort ? FindAddition() : FindBetterPlace()) ?? FindDeparture());
    }

    private IEnumerable<Standby> GetFreeStandbys() => standbys.Where(standby => seats.All(seat => seat.Address != standby.Address))
        .OrderBy(standby => standby.Place.CountShared(_voters.Where(Stays).Select(static seat => seat.Place)));

    private VoterStep.Add? FindAddition() => GetFreeStandbys().Select(static free => new VoterStep.Add(free.Address)).FirstOrDefault();

    /// <summary>Adds a voter while nothing else changes. <see cref="FindSurplus"/> then removes the one with the worst place.</summary>
    private VoterStep.Add? FindBetterPlace() => arePartitionsMoving || !_voters.All(IsHealthy) ? null : GetFreeStandbys()
        .Where(free => ImprovesSpread(free.Place)).Select(static free => new VoterStep.Add(free.Address)).FirstOrDefault();

    /// <summary>
    /// Returns whether a voter at a place could replace one that shares more. Each such change reduces the pairs of voters in one zone, or
    /// keeps these and reduces the pairs on one machine, so the changes end.
    /// </summary>
    private bool ImprovesSpread(ProcessPlace place) => place != ProcessPlace.Unknown && _voters.Length == options.Voters
        && _voters.Any(seat => !seat.IsLeader && CountShared(place, except: seat).CompareTo(CountShared(seat.Place, except: seat)) < 0);

    private (int InZone, int OnMachine) CountShared(ProcessPlace place, Seat except) =>
        place.CountShared(_voters.Where(seat => seat != except).Select(static seat => seat.Place));

    /// <summary>Removes a voter that has been replaced, or that raises the quorum without adding fault tolerance.</summary>
    private VoterStep.Remove? FindSurplus()
    {
        var isTooMany = _voters.Length > options.Voters;
        var going = _voters.Where(seat => !Stays(seat) && (isTooMany || seat.HasLostData || (IsLost(seat) && _voters.Length > VotersKept)));
        var spare = isTooMany && _voters.All(IsHealthy)
            ? _voters.Where(static seat => !seat.IsLeader).OrderByDescending(seat => CountShared(seat.Place, except: seat))
                .ThenByDescending(static seat => seat.StateDuration).Take(1)
            : [];
        return FindRemoval(going.Concat(spare));
    }

    /// <summary>
    /// Allows a voter without a replacement to stop. It stays a member, unless the other voters would then lack a majority.
    /// </summary>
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
        if (healthy == 0 && _voters.Any(seat => seat.State == ProcessState.Member && Stays(seat)))
        {
            // The other processes are not stopping. They have only missed a probe, as all do when the leader is busy.
            return null;
        }

        var hasMajority = healthy >= Majority.Of(_voters.Length);
        if (healthy == 0 || (hasMajority && !first.IsNeeded))
        {
            return new VoterStep.Release(first);
        }

        if (first.StateDuration < ShrinkDelay || (hasMajority && arePartitionsMoving))
        {
            return null;
        }

        // A voter that missed a single probe may respond again in the next round.
        Seat[] absent = [.. _voters.Where(static seat => !seat.IsPresent)];
        return hasMajority || absent.Length == 0
            ? FindRemoval(leaving)
            : FindRemoval(absent.Where(static seat => seat.State == ProcessState.Stopped || seat.Silence >= ShrinkDelay));
    }

    /// <summary>Absent voters come first: their removal never makes the majority harder to reach.</summary>
    private VoterStep.Remove? FindRemoval(IEnumerable<Seat> candidates) => candidates
        .OrderBy(static seat => seat.IsPresent).ThenByDescending(static seat => seat.StateDuration)
        .Where(removed => _voters.Count(seat => seat != removed && seat is { IsPresent: true, HasVote: true })
            >= Majority.Of(_voters.Length - 1))
        .Select(static seat => new VoterStep.Remove(seat))
        .FirstOrDefault();

    /// <summary>A new member behind a firewall is not silent, but it never gets the data.</summary>
    private bool IsLost(Seat seat) => seat.HasLostData || seat.Silence >= options.ReplaceAfter
        || (!seat.HasStarted && seat.TimeDisconnected >= StartTime && seat.TimeDisconnected >= options.ReplaceAfter);

    private bool Stays(Seat seat) =>
        seat is { IsDraining: false, State: not (ProcessState.Leaving or ProcessState.Stopped) } && !IsLost(seat);

    private bool IsHealthy(Seat seat) => Stays(seat) && seat is { IsPresent: true, HasVote: true };
}
