using System.Globalization;

namespace Coordination.Benchmarks.Chart;

/// <summary>Reads the chart's ratios from the tables of benchmarks.md, so that each figure is written only once.</summary>
internal static class HeadlineBars
{
    public static IReadOnlyList<Bar> Read(string page)
    {
        var store = ReadFirstTable(page, "### Three nodes against etcd");
        var locks = ReadFirstTable(page[page.IndexOf("| | Acquisitions/s", StringComparison.Ordinal)..], string.Empty);
        var proxy = ReadFirstTable(page, "## The discovery proxy");
        const string Store = "Three members, against etcd", Locks = "Locks, against Redlock", Proxy = "The proxy";
        return
        [
            new(Store, "puts", store["put"]["Ratio"]),
            new(Store, "puts of one client", store["put, one client"]["Ratio"]),
            new(Store, "transactions", store["transaction"]["Ratio"]),
            new(Store, "linearizable reads", store["linearizable read"]["Ratio"]),
            new(Store, "lease renewals", store["lease renewal"]["Ratio"]),
            new(Store, "events for 1,000 watchers", store["event, 1,000 watchers of one key"]["Ratio"]),
            new(Locks, "64 names", locks["64 names"]["/ Redlock (target)"]),
            new(Locks, "one hot lock", locks["one hot lock"]["/ Redlock (target)"]),
            new(Locks, "one caller", locks["one caller"]["/ Redlock (target)"]),
            new(Proxy, "gRPC, against Traefik", proxy["gRPC on 4 connections"]["to Traefik"]),
            new(Proxy, "HTTP/1.1, against Traefik", proxy["HTTP/1.1"]["to Traefik"]),
            new(Proxy, "HTTP/1.1, against nginx", proxy["HTTP/1.1"]["Proxy"] / proxy["HTTP/1.1"]["nginx"]),
        ];
    }

    /// <summary>Returns the first number of each cell, by the row's name and the column's heading.</summary>
    private static Dictionary<string, Dictionary<string, double>> ReadFirstTable(string page, string after)
    {
        string[][] rows =
        [
            .. page[page.IndexOf(after, StringComparison.Ordinal)..].Split('\n')
                .SkipWhile(static line => !line.StartsWith('|')).TakeWhile(static line => line.StartsWith('|'))
                .Select(static line => line.Split('|', StringSplitOptions.TrimEntries)[1..^1]),
        ];
        return rows.Skip(2).DistinctBy(static row => row[0]).ToDictionary(
            static row => row[0],
            row => rows[0].Zip(row).Skip(1).Where(static cell => cell.Second.Length > 0).ToDictionary(
                static cell => cell.First, static cell => double.Parse(cell.Second.Split(' ')[0], CultureInfo.InvariantCulture)));
    }
}
