using System.Globalization;
using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Printing;
using Coordination.Recipes;

namespace Coordination.Ctl.Overview;

/// <summary>
/// The command <c>site</c>: shows, drains and undrains the site of a cluster; see docs/operations/far-sites.md. It learns about the other
/// sites from the reports of the local proxies, so it needs no address or user of another cluster.
/// </summary>
internal static class SiteCommand
{
    private static readonly TimeSpan ConfirmationMax = TimeSpan.FromSeconds(10);

    public static readonly Command Command = new("site", "Shows this site and the other ones, or drains it for maintenance", RunAsync)
    {
        IsAddition = true,
        Description = "A drained site sends its traffic to other sites, and gets none from them.\n"
            + "It still serves requests for its leaders, and for services that have no usable instance elsewhere.",
        Flags =
        [
            Flag.Switch("drain", "move the traffic of this site to the other sites"),
            Flag.Switch("undrain", "let the traffic return gradually"),
            Flag.Switch("force", "with --drain: drain the site even if services have no usable instance elsewhere"),
            Flag.Text("registry-prefix", "the key prefix of the registry, including a namespace", ServiceRegistry.PrefixDefault),
        ],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var (parsed, store) = (invocation.Parsed, invocation.Client.KeyValues);
        var (drains, undrains, prefix) = (parsed.Is("drain"), parsed.Is("undrain"), parsed.Text("registry-prefix"));
        if ((drains && undrains) || (parsed.Is("force") && !drains))
        {
            throw CommandException.BadArguments(drains ? "--drain and --undrain exclude each other" : "--force needs --drain");
        }

        var key = prefix + SiteSet.DrainedKey;
        var reports = Read((await store.GetRangeAsync(KeyRange.Prefix(SiteReport.PrefixOf(prefix)))).KeyValues);
        if (drains)
        {
            Check(reports, parsed.Is("force"));
            await store.When(Condition.ModRevision(key, Comparison.Equal, 0)).Then(Operation.Put(key, Format(DateTimeOffset.UtcNow)))
                .CommitAsync();
        }
        else if (undrains)
        {
            await store.DeleteAsync(key);
        }

        if (drains || undrains)
        {
            reports = await WaitForProxiesAsync(invocation.Client, prefix, drains) ?? reports;
        }

        Show(invocation, (await store.GetAsync(key)).KeyValue, reports);
        if ((drains || undrains) && reports.Count(report => report.Drained != drains) is > 0 and var late)
        {
            throw new CommandException(
                ExitCode.Error,
                $"The change is stored, but {late} of {reports.Length} proxies have not confirmed it. Run 'coordctl site' to check again.");
        }

        return ExitCode.Success;
    }

    private static SiteReport[] Read(IEnumerable<KeyValue> keys) =>
        [.. keys.Select(static key => SiteReport.Find(key.Value)).OfType<SiteReport>()];

    private static void Check(SiteReport[] reports, bool isForced)
    {
        var onlyHere = Join(reports, static report => report.OnlyHere);
        var problem = reports.Length == 0
            ? "No running proxy of this site knows another site (--registries NAME.site=true), so its instances cannot be checked."
            : onlyHere.Length > 0 ? $"These services have no usable instance in another active site: {onlyHere}."
            : null;
        if (problem is not null && !isForced)
        {
            throw new CommandException(
                ExitCode.Error, $"{problem} The site was not drained. With --force, such services keep their traffic in this site.");
        }

        if (problem is not null)
        {
            Console.Error.WriteLine($"Warning: {problem}");
        }

        if (Join(reports, static report => report.Elected) is { Length: > 0 } elected)
        {
            Console.Error.WriteLine($"Warning: Requests for the leaders and followers of these services stay in this site: {elected}.");
        }
    }

    /// <summary>Returns the reports when all of them show the change, or the last ones after some seconds.</summary>
    private static async Task<SiteReport[]?> WaitForProxiesAsync(CoordinationClient client, string prefix, bool isDrained)
    {
        using var limit = new CancellationTokenSource(ConfirmationMax);
        SiteReport[]? reports = null;
        try
        {
            await foreach (var change in PrefixFeed.FollowAsync(client.Root, SiteReport.PrefixOf(prefix), limit.Token))
            {
                reports = Read(change.Keys.KeyValues);
                if (reports.All(report => report.Drained == isDrained))
                {
                    break;
                }
            }
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            // The caller reports the proxies that are late.
        }

        return reports;
    }

    /// <summary>Writes a row for each site. Proxies that see a site differently give several rows.</summary>
    private static void Show(Invocation invocation, KeyValue? drained, SiteReport[] reports)
    {
        var listing = new Listing("site", "status", "since", "proxies", "only here");
        listing.Add(
            "(local)", StatusOf(drained is not null, isStale: false), drained?.Value.ToString(),
            reports.Count(report => report.Drained == drained is not null), Join(reports, static report => report.OnlyHere));
        foreach (var same in reports.SelectMany(static report => report.Sites ?? [])
            .GroupBy(static site => (site.Name, site.Drained, IsStale: site.StaleSince is not null)))
        {
            var since = same.Min(static site => site.StaleSince) is { } first ? Format(first) : null;
            listing.Add(same.Key.Name, StatusOf(same.Key.Drained, same.Key.IsStale), since, same.Count(), null);
        }

        invocation.Output.Write(listing.ToReply(string.Empty));
    }

    private static Cell StatusOf(bool isDrained, bool isStale) =>
        isStale ? new Cell("stale", CellColor.Red)
        : isDrained ? new Cell("drained", CellColor.Yellow)
        : new Cell("active", CellColor.Green);

    private static string Format(DateTimeOffset time) => time.UtcDateTime.ToString("s", CultureInfo.InvariantCulture) + "Z";

    private static string Join(SiteReport[] reports, Func<SiteReport, IReadOnlyList<string>?> select)
    {
        var names = string.Join(", ", reports.SelectMany(report => select(report) ?? []).Distinct().Order(StringComparer.Ordinal));
        return reports.Any(report => select(report)?.Count >= SiteReport.ServicesMax) ? $"{names}, ..." : names;
    }
}
