using System.Globalization;
using System.Text;
using Coordination.Replication.Directories;

namespace Coordination.Replication.Repairs;

/// <summary>
/// Shows and skips the log entries of a stopped member that cannot be applied. The results are texts for the operator.
/// </summary>
public static class DamagedEntries
{
    private const int TextMax = 300;
    private const int WordMin = 3;

    /// <summary>Describes the damaged entries and the next step. Changes nothing.</summary>
    /// <exception cref="DataDirectoryException">The directory cannot be read; the message says why.</exception>
    public static string Describe(string dataDirectory) => StoppedMember.Use(dataDirectory, (path, identity) =>
    {
        var all = DamagedLog.Read(path, identity.ClusterId, identity.MemberId).FindDamaged();
        if (all.Count == 0)
        {
            return "All entries in the log of this member can be read.\n";
        }

        var text = new StringBuilder();
        foreach (var entry in all)
        {
            Describe(text, entry);
        }

        string[] open = [.. all.Where(static entry => !entry.IsSkipped).Select(static entry => entry.Position.ToString())];
        return open.Length == 0
            ? text.Append("This member skips these entries.\n").ToString()
            : text.Append(CultureInfo.InvariantCulture, $"""
                Nothing was changed. If members of the cluster still serve clients, replace this member instead.
                To continue without these entries, stop all members, and run this on each of them:
                  coordctl damaged-entries --data-dir={dataDirectory} --skip={string.Join(',', open)}

                """).ToString();
    });

    /// <summary>Makes the member skip entries from its next start on. Can be repeated.</summary>
    /// <param name="dataDirectory">The data directory.</param>
    /// <param name="positions">The entries, separated by commas.</param>
    /// <exception cref="DataDirectoryException">An entry cannot be skipped; the message says why.</exception>
    public static string Skip(string dataDirectory, string positions) => StoppedMember.Use(dataDirectory, (path, identity) =>
    {
        EntryPosition[] entries = [.. positions.Split(',').Select(Parse)];
        var log = DamagedLog.Read(path, identity.ClusterId, identity.MemberId);
        var text = new StringBuilder();
        foreach (var entry in entries)
        {
            text.Append(log.Skip(entry) switch
            {
                SkipResult.Skipped => $"Entry {entry} will be skipped. Its bytes are kept in {Path.Combine(path, "skipped-entries")}.\n",
                SkipResult.SkippedWithoutData => $"Entry {entry} will be skipped. It had not reached this member.\n",
                SkipResult.WasSkipped => $"Entry {entry} is already skipped.\n",
                SkipResult.NoReplica => $"This member has no replica of partition {entry.Partition}, so it does not need entry {entry}.\n",
                _ => throw new DataDirectoryException(
                    $"Entry {entry} is intact on this member, so it must not be skipped anywhere. Keep the data of this member, and "
                    + "replace the members that cannot apply the entry. If the cluster has no leader, first start this member with "
                    + "--force-new-cluster and --raise-revisions."),
            });
        }

        return text.Append("When this has run on all members, start them. Each waits for the others.\n").ToString();
    });

    private static EntryPosition Parse(string text) => EntryPosition.TryParse(text, out var entry)
        ? entry
        : throw new DataDirectoryException(
            $"'{text}' is not an entry. Copy it from the output of coordctl damaged-entries without --skip, such as 0-1234-5.");

    private static void Describe(StringBuilder text, DamagedEntry entry)
    {
        (var position, var data, var reason) = entry;
        text.Append(CultureInfo.InvariantCulture, $"""
            Entry {position}{(entry.IsSkipped ? " (skipped)" : string.Empty)}
              position:  partition {position.Partition}, index {position.Index}, term {position.Term}
              damage:    {reason}
              command:   {data.Length} bytes, {(entry.IsCommitted ? "committed" : "perhaps not committed")}
              text:      {FindText(data.Span)}
              follows:   {entry.LastIndex - position.Index} entries up to index {entry.LastIndex}, which stay


            """);
    }

    /// <summary>Returns the readable parts, which are keys and values.</summary>
    private static string FindText(ReadOnlySpan<byte> data)
    {
        var text = new StringBuilder();
        var length = 0;
        for (var i = 0; i <= data.Length && text.Length < TextMax; i++)
        {
            if (i < data.Length && data[i] is >= 0x20 and < 0x7F)
            {
                length++;
                continue;
            }

            if (length >= WordMin)
            {
                var word = Encoding.ASCII.GetString(data.Slice(i - length, Math.Min(length, TextMax)));
                text.Append(text.Length > 0 ? " | " : string.Empty).Append(word);
            }

            length = 0;
        }

        return text.Length > 0 ? text.ToString() : "none";
    }
}
