using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Maintenance;
using Coordination.Snapshots;

namespace Coordination.Ctl.Backups.Restoring;

/// <summary>The command <c>backup restore</c>.</summary>
internal static class BackupRestoreCommand
{
    /// <summary>Without it, revisions continue at the clock: clients and fencing tokens can have later ones than the backup.</summary>
    public static readonly Flag BumpRevision = Flag.Number(
        "bump-revision", "skip this number of revisions, and compact the history; 0 keeps both [default: up to the clock]");

    public static readonly Command Command = new("restore", "Creates the data directory of a member of a new cluster", RunAsync)
    {
        Arguments = "<place>",
        ArgumentsMax = 1,
        Description = "Run the command for each member, with the same --at and --initial-cluster.\n"
            + "With the built-in CA, restore one member with --address, and start it with --init. The other members join it.",
        Flags =
        [
            .. RestorePoint.Flags, .. SnapshotRestoreCommand.NodeFlags, BumpRevision, RestoredAuthority.NewAuthority,
            Flag.Text("address", "with the built-in CA: the --address of the member; its name and peer URL follow from it"),
        ],
    };

    /// <summary>Reads the settings of a new member. The path of the snapshot is still empty.</summary>
    /// <exception cref="CommandException">A setting is invalid.</exception>
    public static RestoreRequest ReadRequest(ParsedArguments parsed)
    {
        var added = FindRevisionsAdded(parsed);
        return SnapshotRestoreCommand.ReadRequest(parsed, snapshot: "") with
        {
            RevisionsAdded = added ?? 0,
            MarksCompacted = added > 0,
            RaisesRevisions = added is null,
        };
    }

    /// <summary>Returns the value of <see cref="BumpRevision"/>; null if it is not given.</summary>
    /// <exception cref="CommandException">The value is invalid.</exception>
    public static long? FindRevisionsAdded(ParsedArguments parsed) =>
        !parsed.Has(BumpRevision.Name) ? null
        : parsed.Number(BumpRevision.Name) is >= 0 and <= long.MaxValue / 2 and var added ? added
        : throw CommandException.BadArguments($"--{BumpRevision.Name} must be between 0 and {long.MaxValue / 2}");

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var request = ReadRequest(ApplyAddress(invocation.Parsed));
        using var point = await RestorePoint.FindAsync(invocation.Parsed);

        // Members that begin with different data would never notice it.
        if (request.Identity.Members.Count > 1 && !point.IsFixed)
        {
            throw CommandException.BadArguments(
                $"all members must restore the same state; for the newest one, give --at={point.Time} to each of them");
        }

        request = request with { Path = await point.WriteSnapshotAsync() };
        var wantsAuthority = !invocation.Parsed.Is(RestoredAuthority.NewAuthority.Name);
        var authority = wantsAuthority ? await point.FindAuthorityAsync() : null;
        if (authority is not null && request.Identity.Members is [var only]
            && only.PeerUrls.All(static url => url.StartsWith("https://", StringComparison.Ordinal)))
        {
            SnapshotRestoreCommand.Restore(request with { AddFiles = directory => RestoredAuthority.Write(authority, directory) });
            invocation.Output.Line("The built-in CA is restored. Start this member with --init, and let the other members join it.");
        }
        else
        {
            SnapshotRestoreCommand.Restore(request);
            if (authority is not null || (wantsAuthority && invocation.Parsed.Has("address")))
            {
                await Console.Error.WriteLineAsync(
                    "warning: the built-in CA is not restored, so existing applications and proxies will reject the members. "
                    + (authority is null
                        ? "The backup lacks it. If you have the file pki/authority of an old member, copy it into the new directory."
                        : "To keep the CA, restore only one member, with --address."));
            }
        }

        invocation.Output.Line(SnapshotRestoreCommand.OldMembersAdvice);
        invocation.Output.Line($"It has the state of {point.Time}.");
        return ExitCode.Success;
    }

    /// <summary>Derives the defaults from <c>--address</c> as the server does.</summary>
    private static ParsedArguments ApplyAddress(ParsedArguments parsed)
    {
        if (!parsed.Has("address"))
        {
            return parsed;
        }

        var address = parsed.Text("address");
        var host = Uri.CheckHostName(address) != UriHostNameType.Unknown && !address.Contains("]:", StringComparison.Ordinal)
            ? new UriBuilder(Uri.UriSchemeHttps, address).Uri.Host
            : throw CommandException.BadArguments("--address must be one IP address or host name, without a scheme or port");
        var values = new Dictionary<string, string>(parsed.Values);
        values.TryAdd("name", host);
        values.TryAdd("initial-advertise-peer-urls", $"https://{host}:2380");
        values.TryAdd("initial-cluster", "");
        return parsed with { Values = values };
    }
}
