using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.Backups.Places;
using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Backups;

/// <summary>The first argument and the flags that say where backups are.</summary>
internal static class ArchiveFlags
{
    public static readonly Flag[] All =
    [
        Flag.Text("encryption-key-file", "a file with the key of the backups: 64 hexadecimal digits"),
        Flag.Text("s3-endpoint", "the URL of a server with S3's protocol, such as MinIO [default: AWS]"),
        Flag.Text("s3-region", "the region of the bucket [default: from AWS_REGION or the AWS profile]"),
    ];

    /// <exception cref="CommandException">The place is missing or invalid, or the key is invalid.</exception>
    public static BackupArchive Open(ParsedArguments parsed)
    {
        if (parsed.Count == 0 || parsed[0].Length == 0)
        {
            throw CommandException.BadArguments("<place> is missing; name a folder or s3://BUCKET/PREFIX");
        }

        var cipher = parsed.Has("encryption-key-file") ? BackupCipher.Load(parsed.Text("encryption-key-file")) : null;
        return new BackupArchive(OpenPlace(parsed[0], parsed), cipher);
    }

    private static IBackupPlace OpenPlace(string place, ParsedArguments parsed)
    {
        if (place.StartsWith(S3Place.Scheme, StringComparison.Ordinal))
        {
            return S3Place.Open(place, parsed.Text("s3-endpoint"), parsed.Text("s3-region"));
        }

        return place.Contains("://", StringComparison.Ordinal) || parsed.Has("s3-endpoint")
            ? throw CommandException.BadArguments($"{place} is not a bucket; write s3://BUCKET/PREFIX, or a folder without --s3-endpoint")
            : new FolderPlace(place);
    }
}
