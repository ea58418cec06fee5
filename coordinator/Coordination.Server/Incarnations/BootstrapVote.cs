using Coordination.Replication.Directories;

namespace Coordination.Server.Incarnations;

/// <summary>
/// The state of an empty member in the agreement on the id of a new incarnation. This is single-decree Paxos (Lamport, Paxos Made Simple,
/// section 2.2), in which members poll each other's durable state. So no crash leaves a member alone with another id.
/// </summary>
/// <param name="Promised">The highest known ballot; 0 for none. Modulo the number of members, it is the position of its owner.</param>
/// <param name="Accepted">The ballot in which this member accepted <paramref name="Id"/>; 0 for none.</param>
/// <param name="Id">The accepted id.</param>
internal sealed record BootstrapVote(ulong Promised, ulong Accepted, ulong Id)
{
    public const string Header = "X-Coordination-Bootstrap";

    public static BootstrapVote None { get; } = new(0, 0, 0);

    /// <summary>Reads the result of <see cref="ToString"/>; null if the text is invalid. Later releases can append numbers.</summary>
    public static BootstrapVote? Parse(string text) =>
        Incarnation.ParseNumbers(text) is [var promised, var accepted, var id, ..] ? new(promised, accepted, id) : null;

    /// <summary>Returns the next state, which must be durable before other members see it.</summary>
    /// <param name="others">The votes of other members, which can be outdated.</param>
    /// <param name="position">The position of this member among the initial members, from 0.</param>
    /// <param name="members">The number of initial members.</param>
    /// <param name="isOverdue">Whether to begin a new ballot if the current one makes no progress.</param>
    public BootstrapVote Advance(IReadOnlyList<BootstrapVote> others, int position, int members, bool isOverdue)
    {
        BootstrapVote[] all = [this, .. others];
        var (own, count) = ((ulong)position, (ulong)members);
        var ballot = all.Max(static vote => vote.Promised);
        var latest = all.MaxBy(static vote => vote.Accepted)!;
        var mayPropose = ballot % count == own && 2 * all.Count(vote => vote.Promised == ballot) > members;
        var next = ballot != 0 && (latest.Accepted == ballot || mayPropose)
            ? new BootstrapVote(ballot, ballot, latest.Accepted == 0 ? Incarnation.NewId() : latest.Id)
            : this with { Promised = ballot };
        var begins = ballot == 0 || (isOverdue && next == this && !IsChosen(others, members));
        return begins ? this with { Promised = (((ballot / count) + 1) * count) + own } : next;
    }

    /// <summary>Returns whether a majority has accepted <see cref="Id"/> in the same ballot.</summary>
    public bool IsChosen(IReadOnlyList<BootstrapVote> others, int members) =>
        Accepted != 0 && 2 * (1 + others.Count(vote => (vote.Accepted, vote.Id) == (Accepted, Id))) > members;

    /// <summary>Returns the text for the file and for other members.</summary>
    public override string ToString() => $"{Promised:x}.{Accepted:x}.{Id:x}";
}
