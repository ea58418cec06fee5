using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Doctor;
using Coordination.Ctl.Overview;
using Coordination.Ctl.Printing;

namespace Coordination.Ctl.Sizing;

/// <summary>The command <c>size</c>: the machines for a planned site, or the limits of a running cluster.</summary>
internal static class SizeCommand
{
    private const long NumberMax = 1_000_000_000;

    private static readonly Flag[] Flags =
    [
        Flag.Number("instances", "registered instances of services"),
        Flag.Duration("time-to-live", "the TTL of their leases", "15s"),
        Flag.Number("proxies", "proxies and other clients that follow all instances"),
        Flag.Number("keys", "other keys"),
        Flag.Number("value-bytes", "the size of their values", 256),
        Flag.Number("watches", "other watches"),
        Flag.Number("connections", "other connections of clients"),
        Flag.Number("partitions", "partitions", 1),
        Flag.Number("changes", "changes per second, of instances and other keys", 10),
        Flag.Duration("retention", "how long changes are kept, as in --auto-compaction-retention", "1h"),
    ];

    public static Command Command { get; } = new("size", "Estimates the machines for a site, or shows a cluster's limits", RunAsync)
    {
        IsAddition = true,
        ArgumentsMax = 0,
        Description = """
            With numbers, such as --instances=100000 --proxies=1000, it estimates what each of three members needs.
            Without any, it shows how close the members of the cluster at --endpoints are to their limits.
            """,
        Flags = Flags,
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed;
        if (Flags.Any(flag => parsed.Has(flag.Name)))
        {
            invocation.Output.Write(Estimate(ReadSite(parsed)).ToReply(""));
            return ExitCode.Success;
        }

        var cluster = await Examination.RunAsync(invocation.Connection, proxies: [], TimeSpan.Zero);
        var listing = new Listing("member", "resource", "used", "limit", "percent", "full in");
        foreach (var member in cluster.Responding)
        {
            AddLimits(listing, member);
        }

        invocation.Output.Write(listing.ToReply("No member responds."));
        return cluster.Members.FirstOrDefault(static member => !member.Responds) is { } silent
            ? throw new CommandException(ExitCode.Error, $"{silent.Name} does not respond: {silent.Failure}; ask 'coordctl doctor'")
            : ExitCode.Success;
    }

    private static SiteSize ReadSite(ParsedArguments parsed)
    {
        return new SiteSize
        {
            Instances = Number("instances"),
            Proxies = Number("proxies"),
            Keys = Number("keys"),
            ValueBytes = Number("value-bytes"),
            Watches = Number("watches"),
            Connections = Number("connections"),
            Partitions = Number("partitions"),
            ChangesPerSecond = Number("changes"),
            TimeToLive = Duration("time-to-live"),
            Retention = Duration("retention"),
        };

        double Number(string flag) => parsed.Number(flag) is >= 0 and <= NumberMax and var number
            ? number
            : throw CommandException.BadArguments($"--{flag} must be between 0 and {NumberMax}");

        TimeSpan Duration(string flag) => parsed.Duration(flag) is { TotalSeconds: >= 1 } duration
            ? duration
            : throw CommandException.BadArguments($"--{flag} must be 1s or longer");
    }

    private static Listing Estimate(SiteSize site)
    {
        var listing = new Listing("resource", "each member", "setting");
        listing.Add("cores", Count(Math.Max(1, site.Cores)), null as string);
        listing.Add("memory", Bytes(site.MemoryBytes), "--memory-limit-bytes");
        listing.Add("quota", Bytes(site.QuotaBytes), "--quota-backend-bytes");
        listing.Add("disk", Bytes(site.DiskBytes), null as string);
        listing.Add("open files", Count(site.OpenFiles), "LimitNOFILE");
        return listing;
    }

    private static void AddLimits(Listing listing, ObservedServer member)
    {
        var metrics = member.Now;
        var largest = metrics["coordination_partition_size_bytes"].Max(static size => (double?)size.Value);
        var stored = metrics.Find("coordination_partition_size_bytes");
        Add("memory", metrics.Find("coordination_state_memory_bytes"), metrics.Find("coordination_state_memory_limit_bytes"), Bytes);
        Add("quota", largest, metrics.Find("etcd_server_quota_backend_bytes"), Bytes);
        Add("disk", stored, stored + metrics.Find("coordination_disk_free_bytes"), Bytes);
        Add("open files", metrics.Find("process_open_fds"), metrics.Find("process_max_fds"), Count);

        void Add(string resource, double? used, double? limit, Func<double, Cell> show)
        {
            if (used is not null && limit > 0)
            {
                var percent = (long)(100 * used / limit);
                listing.Add(
                    member.Name, resource, show(used.Value), show(limit.Value),
                    new Cell(percent, percent >= 80 ? CellColor.Red : CellColor.None), TimeUntilFull(metrics, resource));
            }
        }
    }

    private static Cell TimeUntilFull(ServerMetrics metrics, string resource) =>
        metrics["coordination_full_in_seconds"].FirstOrDefault(left => left["resource"] == resource) is { Value: < int.MaxValue } left
            ? new Cell((long)left.Value, Shown: Ages.Format(TimeSpan.FromSeconds(left.Value)))
            : new Cell(null);

    private static Cell Count(double count) => (long)Math.Ceiling(count);

    private static Cell Bytes(double bytes) => new((long)bytes, Shown: ByteSize.Format((long)bytes));
}
