namespace Coordination.StateMachine.Mvcc;

/// <summary>
/// The position of a change in a partition's history. All changes of a write have the same <see cref="Main"/> and are ordered by
/// <see cref="Sub"/>.
/// </summary>
/// <param name="Main">The revision that clients see. The first write of a new store has revision 2.</param>
/// <param name="Sub">The number of the change in the write, from 0.</param>
public readonly record struct Revision(long Main, int Sub) : IComparable<Revision>
{
    /// <summary>
    /// The sub revisions from this one on are for the keys of joined partitions. They keep their main revision, at which the surrounding
    /// partition can have changes of its own. No write has that many changes.
    /// </summary>
    internal const int JoinedSubMin = 1 << 30;

    /// <inheritdoc/>
    public int CompareTo(Revision other) => Main != other.Main ? Main.CompareTo(other.Main) : Sub.CompareTo(other.Sub);

    /// <inheritdoc/>
    public override string ToString() => string.Create(System.Globalization.CultureInfo.InvariantCulture, $"{Main}.{Sub}");

    /// <summary>Orders by position.</summary>
    public static bool operator <(Revision left, Revision right) => left.CompareTo(right) < 0;

    /// <summary>Orders by position.</summary>
    public static bool operator >(Revision left, Revision right) => left.CompareTo(right) > 0;

    /// <summary>Orders by position.</summary>
    public static bool operator <=(Revision left, Revision right) => left.CompareTo(right) <= 0;

    /// <summary>Orders by position.</summary>
    public static bool operator >=(Revision left, Revision right) => left.CompareTo(right) >= 0;
}
