using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Coordination.Storage.Files;

namespace Coordination.Replication.Directories;

/// <summary>
/// The file that identifies the owner of a data directory. It is text; the last line is the SHA-256 of all lines before it.
/// The format is described in <c>docs/disk-format.md</c>.
/// </summary>
public static class IdentityFile
{
    /// <summary>The name of the file in the data directory.</summary>
    public const string FileName = "identity";

    private const string TemporaryName = FileName + ".tmp";
    private const string Title = "coordination data directory, format ";
    private const string Format = "2";
    private const string FormatOfJoined = "3";
    private const string FormatWithWitness = "4";
    private const string FormatOfRestored = "5";
    private const string FormatWithIncarnation = "6";
    private const string FormatWithFeatures = "7";
    private const string FormatOfOneMember = "1";
    private const string ClusterField = "cluster-id ";
    private const string MemberField = "member-id ";
    private const string NameField = "name ";
    private const string InitialField = "initial-member ";
    private const string WitnessField = "initial-witness ";
    private const string JoinedLine = "joined";
    private const string RestoredField = "restored-revision ";
    private const string IncarnationField = "incarnation ";
    private const string FeaturesField = "features ";
    private const string ChecksumField = "sha256 ";
    private const int LinesMin = 6;
    private const int LengthMax = 64 * 1024;

    /// <summary>Reads the file of a directory. Returns null if it does not exist.</summary>
    /// <exception cref="DataDirectoryException">The file is damaged, or has an unknown format.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static StoredIdentity? Find(IFileSystem disk, string directory)
    {
        var path = Path.Combine(directory, FileName);
        if (!disk.Exists(path))
        {
            return null;
        }

        using var file = disk.OpenRead(path);
        var bytes = new byte[Math.Min(file.Length, LengthMax)];
        file.Read(0, bytes);
        return Parse(Encoding.UTF8.GetString(bytes), path);
    }

    /// <summary>Writes the file atomically and durably.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public static void Write(IFileSystem disk, string directory, StoredIdentity identity)
    {
        var bytes = Encoding.UTF8.GetBytes(Serialize(identity));
        var temporary = Path.Combine(directory, TemporaryName);
        using (var file = disk.OpenOrCreate(temporary))
        {
            file.Truncate(0);
            file.Write(0, bytes);
            file.SyncAll();
        }

        disk.Rename(temporary, Path.Combine(directory, FileName));
        disk.SyncDirectory(directory);
    }

    internal static string Serialize(StoredIdentity identity)
    {
        var content = new StringBuilder();
        var format = identity.Features > 0 ? FormatWithFeatures
            : identity.Incarnation is not null ? FormatWithIncarnation
            : identity.RestoredRevision is not null ? FormatOfRestored
            : identity.Members.Any(static member => member.IsWitness) ? FormatWithWitness
            : identity.HasJoined ? FormatOfJoined
            : Format;
        content.Append(CultureInfo.InvariantCulture, $"{Title}{format}\n{ClusterField}{identity.ClusterId:x16}\n");
        content.Append(CultureInfo.InvariantCulture, $"{MemberField}{identity.MemberId:x16}\n");
        content.Append(identity.Features > 0 ? $"{FeaturesField}{identity.Features:x16}\n" : string.Empty);
        content.Append(identity.Incarnation is { } incarnation ? $"{IncarnationField}{incarnation}\n" : string.Empty);
        content.Append(identity.HasJoined ? $"{JoinedLine}\n" : string.Empty);
        if (identity.RestoredRevision is { } restored)
        {
            content.Append(CultureInfo.InvariantCulture, $"{RestoredField}{restored:x16}\n");
        }

        foreach (var member in identity.Members)
        {
            content.Append(member.IsWitness ? WitnessField : InitialField);
            content.Append(CultureInfo.InvariantCulture, $"{member.Id:x16} ");
            content.AppendJoin(' ', member.PeerUrls.Prepend(member.Name).Select(Uri.EscapeDataString)).Append('\n');
        }

        return $"{content}{ChecksumField}{Checksum(content.ToString())}\n";
    }

    private static StoredIdentity Parse(string text, string path)
    {
        var lines = text.Split('\n');
        var format = lines[0].StartsWith(Title, StringComparison.Ordinal) ? lines[0][Title.Length..] : string.Empty;
        if (format.Length > 0 && format is not (
            Format or FormatOfJoined or FormatWithWitness or FormatOfRestored or FormatWithIncarnation or FormatWithFeatures
            or FormatOfOneMember))
        {
            throw new DataDirectoryException(
                $"{path}: the data directory has format {format}, and this version knows formats {FormatOfOneMember} to "
                + $"{FormatWithFeatures} only; run the version that wrote it, or give another --data-dir.");
        }

        var end = text.LastIndexOf(ChecksumField, StringComparison.Ordinal);
        var isWhole = end > 0 && text[end..] == $"{ChecksumField}{Checksum(text[..end])}\n" && lines.Length >= LinesMin;
        if (isWhole && TryReadId(lines[1], ClusterField, out var cluster) && TryReadId(lines[2], MemberField, out var member))
        {
            var rest = lines[3..^2];
            var features = 0UL;
            if (format == FormatWithFeatures && rest.Length > 1 && TryReadId(rest[0], FeaturesField, out features))
            {
                rest = rest[1..];
            }

            var incarnation = format == FormatWithIncarnation || features > 0 ? ReadIncarnation(rest) : null;
            if (incarnation is not null || features > 0)
            {
                // The remaining lines are those of an earlier format.
                rest = incarnation is null ? rest : rest[1..];
                format = rest[0].StartsWith(RestoredField, StringComparison.Ordinal) ? FormatOfRestored : FormatWithWitness;
            }

            var restored = 0UL;
            var members = (format, rest) switch
            {
                (FormatOfJoined or FormatWithWitness, [JoinedLine, .. var others]) => ReadMembers(others),
                (FormatWithWitness, _) => ReadMembers(rest),
                (FormatOfRestored, [var line, .. var others]) when TryReadId(line, RestoredField, out restored) => ReadMembers(others),
                (Format, _) => ReadMembers(rest),
                (FormatOfOneMember, _) => ReadOnlyMember(member, rest),
                _ => null,
            };
            if (members is not null && members.Any(other => other.Id == member))
            {
                return new StoredIdentity(cluster, member, members)
                {
                    HasJoined = rest[0] == JoinedLine,
                    Incarnation = incarnation,
                    Features = features,
                    RestoredRevision = format == FormatOfRestored ? (long)restored : null,
                };
            }
        }

        throw new DataDirectoryException(
            $"{path}: the file is damaged: its checksum does not fit its content. Restore the data directory from a copy, or give another "
            + "--data-dir.");
    }

    private static Incarnation? ReadIncarnation(string[] lines) =>
        lines is [var line, _, ..] && line.StartsWith(IncarnationField, StringComparison.Ordinal)
            ? Incarnation.Parse(line[IncarnationField.Length..])
            : null;

    private static List<InitialMember>? ReadMembers(string[] lines)
    {
        List<InitialMember> members = [];
        foreach (var line in lines)
        {
            var fields = line.Split(' ');
            var isWitness = line.StartsWith(WitnessField, StringComparison.Ordinal);
            if (fields.Length < 3 || !TryReadId($"{fields[0]} {fields[1]}", isWitness ? WitnessField : InitialField, out var id))
            {
                return null;
            }

            members.Add(new InitialMember(id, Uri.UnescapeDataString(fields[2]), [.. fields[3..].Select(Uri.UnescapeDataString)])
            {
                IsWitness = isWitness,
            });
        }

        return members;
    }

    /// <summary>Format 1, for clusters of one member, has only the name.</summary>
    private static IReadOnlyList<InitialMember>? ReadOnlyMember(ulong id, string[] lines) =>
        lines is [var line] && line.StartsWith(NameField, StringComparison.Ordinal)
            ? [new InitialMember(id, Uri.UnescapeDataString(line[NameField.Length..]), [])]
            : null;

    private static bool TryReadId(string line, string field, out ulong id)
    {
        id = 0;
        return line.StartsWith(field, StringComparison.Ordinal)
            && ulong.TryParse(line.AsSpan(field.Length), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out id);
    }

    private static string Checksum(string content) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(content)));
}
