using System.Text;

namespace Coordination.Formats;

/// <summary>What the store knows about services, jobs, queues, locks and proxies. Parts that could not be read are empty.</summary>
internal sealed record WorkloadState
{
    public const string SummaryPrefix = "services-proxies-summary/";

    /// <summary>Enough for about 200 jobs with their runs.</summary>
    public const int JobKeysMax = 5_000;

    public const int LockKeysMax = 2_000;

    private const int ProxiesMax = 1_000;
    private const int NamedProxiesMax = 3;

    /// <summary>The registry keys that are searched for proxy settings. Protection marks begin with a dot, so they come first.</summary>
    private const int SampledKeysMax = 100;

    /// <summary>Proxies of earlier releases also keep a key here, so it reveals those without a report.</summary>
    private const string RunningPrefix = "services-proxies-draining/";

    public static string ReportPrefix { get; } = ProxyReport.PrefixOf("services/");

    public IReadOnlyList<ServiceSummary> Services { get; init; } = [];

    /// <summary>Gets a value that indicates whether the services could be listed.</summary>
    public bool HasServices { get; init; }

    public IReadOnlyList<StoredJob> Jobs { get; init; } = [];

    public IReadOnlyList<(string Queue, long Dead)> DeadLetters { get; init; } = [];

    public IReadOnlyList<ContendedLock> Locks { get; init; } = [];

    public IReadOnlyList<(string Proxy, ProxyReport Report)> Proxies { get; init; } = [];

    /// <summary>Gets the expected services whose last instance vanished without draining.</summary>
    public IReadOnlyList<string> LostServices { get; init; } = [];

    /// <summary>Gets the expected proxies without a report, and the keys that list them.</summary>
    public IReadOnlyList<(string Proxy, string Key)> MissingProxies { get; init; } = [];

    /// <summary>Gets the elections whose leaders fail or change often. It is empty if the servers have no timelines.</summary>
    public IReadOnlyList<UnstableElection> UnstableElections { get; init; } = [];

    /// <summary>Gets a sentence for each reason why something was not checked.</summary>
    public IReadOnlyList<string> NotChecked { get; init; } = [];

    /// <summary>Returns the state of a cluster from which nothing can be read.</summary>
    public static WorkloadState Unknown(string reason) =>
        new() { NotChecked = [Describe(reason, ["services, jobs, queues, locks, proxies"])] };

    public static async Task<WorkloadState> ReadAsync(IWorkloadSource source)
    {
        var elections = source.ListUnstableElectionsAsync();
        var expectedServices = source.ReadAsync(ExpectedKeys.Default.Services, ExpectedKeys.ServicesMax);
        var expectedProxies = source.ReadAsync(ExpectedKeys.Default.Proxies, ProxiesMax);
        var (services, queues) = (source.ListServicesAsync(), source.ListDeadLettersAsync());
        var (reports, summaries) = (source.ReadAsync(ReportPrefix, ProxiesMax), source.ReadAsync(SummaryPrefix, ProxiesMax));
        var (jobs, running) = (source.ReadAsync(JobRun.Prefix, JobKeysMax), source.ReadAsync(RunningPrefix, ProxiesMax));
        var locks = source.ReadAsync(ContendedLock.Prefix, LockKeysMax);
        List<(string Reason, string Part)> gaps = [];
        var state = new WorkloadState
        {
            Services = await TakeAsync(services, "services", gaps).ConfigureAwait(false),
            HasServices = services.IsCompletedSuccessfully,
            Jobs = GroupJobs(await TakeAsync(jobs, "jobs", gaps).ConfigureAwait(false), gaps),
            DeadLetters = await TakeAsync(queues, "queues", gaps).ConfigureAwait(false),
            Locks = GroupLocks(await TakeAsync(ReadLocksAsync(source, locks, gaps), "locks", gaps).ConfigureAwait(false), gaps),
        };
        var own = ReadReports(await TakeAsync(reports, "proxies", gaps).ConfigureAwait(false), ReportPrefix);
        var earlier = ReadReports(await TakeAsync(summaries, "proxies", []).ConfigureAwait(false), SummaryPrefix);
        string[] silent =
        [
            .. (await TakeAsync(running, "proxies", []).ConfigureAwait(false)).Select(static key => key.Name[RunningPrefix.Length..])
                .Except(own.Select(static one => one.Proxy), StringComparer.Ordinal),
        ];
        if (silent.Length > 0 && reports.IsCompletedSuccessfully)
        {
            var more = silent.Length > NamedProxiesMax ? $" and {silent.Length - NamedProxiesMax} more" : "";
            gaps.Add((
                "they run an earlier release or may not write their report",
                $"the proxies {string.Join(", ", silent.Take(NamedProxiesMax))}{more}"));
        }

        if (own.Count + earlier.Count + silent.Length == 0 && reports.IsCompletedSuccessfully
            && await HasProxySettingsAsync(source).ConfigureAwait(false))
        {
            gaps.Add(("no proxy reports, although the cluster has proxy settings", "requests through proxies"));
        }

        var lost = FindLost(await TakeAsync(expectedServices, "services", []).ConfigureAwait(false), state.Services);
        var missing = (await TakeAsync(expectedProxies, "proxies", []).ConfigureAwait(false))
            .Select(static key => (Proxy: Encoding.UTF8.GetString(key.Value), key.Name))
            .ExceptBy(own.Select(static one => one.Proxy), static one => one.Proxy);
        return state with
        {
            UnstableElections = await TakeAsync(elections, "leaders", []).ConfigureAwait(false),
            LostServices = state.HasServices ? [.. lost] : [],
            MissingProxies = reports.IsCompletedSuccessfully ? [.. missing] : [],
            Proxies = [.. own.UnionBy(earlier, static one => one.Proxy)],
            NotChecked = [.. gaps.GroupBy(static gap => gap.Reason, static gap => gap.Part).Select(static gap => Describe(gap.Key, gap))],
        };
    }

    /// <summary>Returns the <see cref="LostServices"/> among the keys of expected services.</summary>
    public static IEnumerable<string> FindLost(IEnumerable<StoredKey> expected, IEnumerable<ServiceSummary> registered) => expected
        .Where(static key => ExpectedService.Find(key.Value) is { Drained: false })
        .Select(static key => key.Name[ExpectedKeys.Default.Services.Length..])
        .Except(registered.Select(static service => service.Name), StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the readable reports in some keys, with the names of their proxies.</summary>
    public static List<(string Proxy, ProxyReport Report)> ReadReports(IEnumerable<StoredKey> keys, string prefix) =>
        [.. from key in keys let report = ProxyReport.Find(key.Value) where report is not null select (key.Name[prefix.Length..], report)];

    /// <summary>A stopped proxy leaves no key, so only a document, a protection mark or metadata show that one is expected.</summary>
    private static async Task<bool> HasProxySettingsAsync(IWorkloadSource source) =>
        (await TakeAsync(source.ReadAsync("config/proxy/state", 1), "proxies", []).ConfigureAwait(false)).Count > 0
        || (await TakeAsync(source.ReadAsync("services/", SampledKeysMax), "proxies", []).ConfigureAwait(false)).Any(static key =>
            key.Name.StartsWith("services/.protected-", StringComparison.Ordinal) || key.Value.AsSpan().IndexOf("\"proxy."u8) >= 0);

    private static string Describe(string reason, IEnumerable<string> parts) =>
        $"Not checked, because {reason}: {string.Join(", ", parts)}.";

    private static async Task<IReadOnlyList<T>> TakeAsync<T>(Task<IReadOnlyList<T>> read, string part, List<(string, string)> gaps)
    {
        try
        {
            return await read.ConfigureAwait(false);
        }
        catch (NotCheckedException gap)
        {
            gaps.Add((gap.Message, part));
            return [];
        }
    }

    /// <summary>An application may read only its own locks, and these can be stuck, too.</summary>
    private static async Task<IReadOnlyList<StoredKey>> ReadLocksAsync(
        IWorkloadSource source, Task<IReadOnlyList<StoredKey>> all, List<(string, string)> gaps)
    {
        try
        {
            return await all.ConfigureAwait(false);
        }
        catch (NotCheckedException gap) when (gap.Message == NotCheckedException.NoPermission)
        {
            var own = ReadablePrefixes.Below(ContendedLock.Prefix, await source.ListReadablePrefixesAsync().ConfigureAwait(false));
            List<StoredKey> keys = [];
            foreach (var prefix in own.TakeWhile(_ => keys.Count < LockKeysMax))
            {
                keys.AddRange(await source.ReadAsync(prefix, LockKeysMax - keys.Count).ConfigureAwait(false));
            }

            gaps.Add((gap.Message, own.Count > 0 ? "the locks of others" : "locks"));
            return keys;
        }
    }

    private static List<ContendedLock> GroupLocks(IReadOnlyList<StoredKey> keys, List<(string, string)> gaps)
    {
        List<ContendedLock> locks = [.. ContendedLock.Group(keys)];
        if (keys.Count == LockKeysMax)
        {
            // The lock of the last key can lack holders.
            locks.RemoveAll(one => keys[^1].Name.StartsWith($"{one.Name}/", StringComparison.Ordinal));
            gaps.Add(($"there are more than {LockKeysMax} keys below {ContendedLock.Prefix}", "the remaining locks"));
        }

        return locks;
    }

    private static IReadOnlyList<StoredJob> GroupJobs(IReadOnlyList<StoredKey> keys, List<(string, string)> gaps)
    {
        var jobs = StoredJob.Group(keys);
        if (keys.Count < JobKeysMax)
        {
            return jobs;
        }

        // The job of the last key can lack its latest runs.
        StoredJob[] whole = [.. jobs.Where(job => !keys[^1].Name.StartsWith($"{JobRun.Prefix}{job.Name}/", StringComparison.Ordinal))];
        gaps.Add(($"there are more than {JobKeysMax} keys below {JobRun.Prefix}", $"the jobs after the first {whole.Length}"));
        return whole;
    }
}
