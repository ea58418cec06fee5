using System.Collections.Immutable;
using System.Globalization;

namespace Coordination.Caching;

/// <summary>
/// The size of the keys with a prefix and of their history, which all instances share in one key. After a compaction, the store has the
/// keys of that revision and all later writes. So the ledger adds up all writes, and notes the size of the keys at some revisions.
/// </summary>
/// <param name="Reserved">The bytes that were ever reserved for writes.</param>
/// <param name="Freed">The part of them that the store no longer has.</param>
/// <param name="ReservedAtLastMark">The reserved bytes when the last mark was added.</param>
/// <param name="Marks">The marks that are not compacted yet, oldest first.</param>
internal sealed record SizeLedger(long Reserved, long Freed, long ReservedAtLastMark, ImmutableList<SizeLedger.Mark> Marks)
{
    private const int MarksMax = 16;

    private static readonly SizeLedger Empty = new(0, 0, 0, []);

    public long Used => Reserved - Freed;

    /// <summary>Reads lines of numbers: the totals, and each mark. Any other value counts as an empty ledger.</summary>
    public static SizeLedger Read(Value value)
    {
        long[][] lines = [.. value.ToString().Split('\n').Select(static line => line.Split(' ').Select(ReadNumber).ToArray())];
        return lines[0] is [var reserved, var freed, var marked] && lines.Skip(1).All(static line => line.Length == 5)
            ? new(reserved, freed, marked, [.. lines.Skip(1).Select(static line => new Mark(line[0], line[1], line[2], line[3], line[4]))])
            : Empty;
    }

    public Value Write() => string.Join('\n', Marks
        .Select(static mark => WriteNumbers(mark.Revision, mark.Time, mark.Reserved, mark.Keys, mark.Bytes))
        .Prepend(WriteNumbers(Reserved, Freed, ReservedAtLastMark)));

    /// <summary>Adds a mark. If there are too many, it replaces the last one, because the older ones are compacted first.</summary>
    public SizeLedger With(Mark mark) =>
        this with { ReservedAtLastMark = mark.Reserved, Marks = [.. Marks.Take(MarksMax - 1), mark] };

    /// <summary>Frees the history before the first mark.</summary>
    public SizeLedger WithoutFirstMark() =>
        this with { Freed = Marks[0].IsMeasured ? Marks[0].Reserved - Marks[0].Bytes : Freed, Marks = Marks.RemoveAt(0) };

    private static long ReadNumber(string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : 0;

    private static string WriteNumbers(params long[] numbers) =>
        string.Join(' ', numbers.Select(static number => number.ToString(CultureInfo.InvariantCulture)));

    /// <summary>The size of the keys at a revision.</summary>
    /// <param name="Revision">The revision.</param>
    /// <param name="Time">Its time, in milliseconds since 1970.</param>
    /// <param name="Reserved">The bytes that were reserved until then.</param>
    /// <param name="Keys">The number of keys.</param>
    /// <param name="Bytes">Their size; -1 until the instance that added the mark has read them.</param>
    internal sealed record Mark(long Revision, long Time, long Reserved, long Keys, long Bytes = -1)
    {
        public bool IsMeasured => Bytes >= 0;
    }
}
