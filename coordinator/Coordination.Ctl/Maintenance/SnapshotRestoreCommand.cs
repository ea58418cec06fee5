using System.Globalization;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Sizing;
using Coordination.Replication.Directories;
using Coordination.Replication.Hosting;
using Coordination.Snapshots;
using Coordination.Transport.Links;

namespace Coordination.Ctl.Maintenance;

/// <summary>The command <c>snapshot restore</c>. Names and defaults are those of etcdctl and etcdutl.</summary>
internal static class SnapshotRestoreCommand
{
    /// <summary>Old members cannot learn of a restore while the restored ones are down.</summary>
    public const string OldMembersAdvice = "If this replaces a cluster, move the data directories of all old members away before you start "
        + "it. After a reboot, they could otherwise continue as a second cluster.";

    private const string DefaultName = "default";
    private const string DefaultPeerUrl = "http://localhost:2380";
    private const string DefaultToken = "etcd-cluster";

    /// <summary>The flags that describe the new member.</summary>
    public static readonly Flag[] NodeFlags =
    [
        Flag.Text("data-dir", "the new data directory [default: NAME.etcd]"),
        Flag.Text("initial-advertise-peer-urls", "the peer URLs of the member", DefaultPeerUrl),
        Flag.Text("initial-cluster", "the members of the new cluster: NAME=PEER-URL,...", $"{DefaultName}={DefaultPeerUrl}"),
        Flag.Text("initial-cluster-token", "the token of the new cluster; its ids follow from it", DefaultToken),
        Flag.Text("name", "the name of the member", DefaultName),
        Flag.Text("wal-dir", "the directory of the write-ahead log [default: in --data-dir]"),
    ];

    public static readonly Command Command = new(
        "restore", "Creates the data directory of a member of a new cluster from a snapshot", RunAsync)
    {
        Arguments = "<filename>",
        Flags =
        [
            .. NodeFlags,
            Flag.Number("bump-revision", "skip this number of revisions, so that clients do not see revisions again"),
            Flag.Switch("mark-compacted", "compact the history up to the new revision; needs --bump-revision"),
            Flag.Switch("raise-revisions", "continue above all revisions of the old cluster, so that fencing tokens grow"),
            Flag.Switch("skip-hash-check", "accept a file without its hash, such as the database of an etcd"),
        ],
    };

    private static Task<int> RunAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed.Require(1, "snapshot restore requires exactly one argument");
        var added = parsed.Number("bump-revision");
        if (added < 0 || (added == 0 && parsed.Is("mark-compacted")))
        {
            throw new CommandException(ExitCode.Error, "--bump-revision must be a positive number, and --mark-compacted needs it.");
        }

        if (added > 0 && parsed.Is("raise-revisions"))
        {
            throw CommandException.BadArguments("--raise-revisions replaces --bump-revision; give only one of them");
        }

        Restore(ReadRequest(parsed, parsed[0]) with
        {
            SkipsDigest = parsed.Is("skip-hash-check"),
            RevisionsAdded = added,
            MarksCompacted = parsed.Is("mark-compacted"),
            RaisesRevisions = parsed.Is("raise-revisions"),
        });
        Console.WriteLine(OldMembersAdvice);
        return Task.FromResult(ExitCode.Success);
    }

    /// <summary>Reads the settings of the new member, which are in <see cref="NodeFlags"/>.</summary>
    /// <exception cref="CommandException">A setting is invalid.</exception>
    public static RestoreRequest ReadRequest(ParsedArguments parsed, string snapshot)
    {
        string? Given(string flag) => parsed.Text(flag) is { Length: > 0 } text ? text : null;
        var name = Given("name") ?? DefaultName;
        var advertised = Given("initial-advertise-peer-urls") ?? DefaultPeerUrl;
        Check($"--initial-advertise-peer-urls={advertised}", UrlLists.Parse(advertised, out var peerUrls));
        var cluster = $"--initial-cluster={parsed.Text("initial-cluster")}";
        Check(cluster, UrlLists.ParseMembers(parsed.Text("initial-cluster"), out var members));
        members = members.Count > 0 ? members : new Dictionary<string, IReadOnlyList<Uri>> { [name] = peerUrls };
        if (InitialCluster.FindProblems(name, peerUrls, members, cluster).FirstOrDefault() is { } problem)
        {
            throw new CommandException(ExitCode.Error, problem);
        }

        var identity = InitialCluster.IdentityOf(name, members, Given("initial-cluster-token") ?? DefaultToken);
        return new RestoreRequest(snapshot, Given("data-dir") ?? $"{name}.etcd", identity)
        {
            LogDirectory = Given("wal-dir"),
            Progress = new ProgressLines(TimeProvider.System),
        };
    }

    /// <summary>Creates the data directory of a member.</summary>
    /// <exception cref="CommandException">The snapshot cannot be restored.</exception>
    public static void Restore(RestoreRequest request)
    {
        var registrations = new PermanentRegistrations();
        var revision = ClusterRestore.Run(request with { OnChange = registrations.Apply });
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"Restored revision {revision} to {request.DataDirectory}, for member {request.Identity.MemberId:x} of cluster "
            + $"{request.Identity.ClusterId:x}."));
        var files = new DirectoryInfo(RestoredGroup.GetStoreDirectory(request.DataDirectory)).EnumerateFiles();
        string?[] warnings = [FindQuotaWarning(files.Sum(static file => file.Length)), registrations.FindWarning()];
        foreach (var warning in warnings.OfType<string>())
        {
            Console.Error.WriteLine(warning);
        }
    }

    /// <summary>Returns a warning if a restored store nearly fills the default quota. The member's real quota is not known here.</summary>
    internal static string? FindQuotaWarning(long storeBytes) => storeBytes < SiteSize.QuotaBytesDefault * 3 / 4 ? null : string.Create(
        CultureInfo.InvariantCulture,
        $"Warning: partition 0 contains all restored keys ({storeBytes >> 20} MiB). It refuses writes and leases above its quota, "
        + $"which is {SiteSize.QuotaBytesDefault >> 20} MiB by default. Start every member with "
        + $"--quota-backend-bytes={((storeBytes >> 30) + 1) << 31} or more.");

    private static void Check(string setting, string? problem)
    {
        if (problem is not null)
        {
            throw new CommandException(ExitCode.Error, $"{setting} {problem}.");
        }
    }
}
