using System.Globalization;
using System.Security.Cryptography;

namespace Coordination.Replication.Directories;

/// <summary>
/// Identifies the history that a cluster began with empty directories, a restore or <c>--force-new-cluster</c>. Members of different
/// incarnations reject each other, although their ids are the same (<c>docs/adr/0034-incarnations.md</c>).
/// </summary>
/// <param name="Id">
/// A random number, which replaces the cluster id in the peer protocol. While pending, it identifies only this directory, and is 0 until
/// the first start.
/// </param>
/// <param name="Term">The first term of partition 0; 0 while pending.</param>
/// <param name="Source">The hash of the restored state; 0 without a restore.</param>
public sealed record Incarnation(ulong Id, ulong Term, ulong Source)
{
    /// <summary>The number of terms that are skipped if the clock is behind an earlier incarnation.</summary>
    private const ulong TermMargin = 10_000;

    /// <summary>Gets the ids that the directories which agreed on this incarnation had while they were pending.</summary>
    public IReadOnlyList<ulong> Founders { get; init; } = [];

    /// <summary>Gets the ids of earlier incarnations whose members <c>--force-new-cluster</c> has removed.</summary>
    public IReadOnlyList<ulong> Removed { get; init; } = [];

    /// <summary>Gets a value that indicates whether a restored directory has yet to agree with the other members.</summary>
    public bool IsPending => Term == 0;

    /// <summary>Gets a value that indicates whether the cluster began with empty directories. Such incarnations have no order.</summary>
    public bool IsBootstrap => Term == 1;

    /// <summary>Returns the incarnation of a cluster that begins with empty directories.</summary>
    public static Incarnation Bootstrap(ulong id) => new(id, Term: 1, Source: 0);

    /// <summary>Returns a random id, which is never 0.</summary>
    public static ulong NewId() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))) | 1;

    /// <summary>Begins an incarnation. Its term is the time in milliseconds since 1970, which is above all terms of lost data.</summary>
    /// <param name="source">The hash of the restored state.</param>
    /// <param name="earlierTerm">The first term of the latest known incarnation; 0 if there is none.</param>
    /// <param name="now">The current time.</param>
    public static Incarnation Begin(ulong source, ulong earlierTerm, DateTimeOffset now)
    {
        var clock = (ulong)Math.Max(0, now.ToUnixTimeMilliseconds());
        return new Incarnation(NewId(), clock > earlierTerm ? clock : earlierTerm + TermMargin, source);
    }

    /// <summary>Reads the result of <see cref="ToString"/>; null if the text is invalid.</summary>
    public static Incarnation? Parse(string text) =>
        Array.ConvertAll(text.Split('/'), ParseNumbers) is [[var id, var term, var source], { } founders, { } removed]
            ? new Incarnation(id, term, source) { Founders = founders, Removed = removed }
            : null;

    /// <summary>Reads hexadecimal numbers that are separated by dots; null if the text is invalid.</summary>
    public static ulong[]? ParseNumbers(string text)
    {
        var fields = text.Split('.', StringSplitOptions.RemoveEmptyEntries);
        var numbers = new ulong[fields.Length];
        for (var i = 0; i < fields.Length; i++)
        {
            if (!ulong.TryParse(fields[i], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out numbers[i]))
            {
                return null;
            }
        }

        return numbers;
    }

    /// <summary>Returns the text for the identity file and for other members.</summary>
    public override string ToString() => $"{Join([Id, Term, Source])}/{Join(Founders)}/{Join(Removed)}";

    private static string Join(IEnumerable<ulong> numbers) => string.Join('.', numbers.Select(static number => $"{number:x}"));
}
