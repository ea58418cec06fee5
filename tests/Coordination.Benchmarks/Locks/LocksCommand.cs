using System.Globalization;
using Coordination.Benchmarks.Load.Reporting;

namespace Coordination.Benchmarks.Locks;

/// <summary>The "locks" command: compares the locks of the coordinator, etcd, Redis, ZooKeeper and PostgreSQL.</summary>
internal static class LocksCommand
{
    private const int Runs = 9;

    private static readonly string[] Stores =
    [
        LockServers.Coordinator, LockServers.Redlock, LockServers.Follower, LockServers.Secure, LockServers.Etcd, LockServers.ZooKeeper,
        LockServers.Postgres, LockServers.Unrecorded,
    ];

    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        var seconds = 1;
        var stores = arguments.Count > 2 ? arguments[2].Split(',') : Stores[..2];
        var rows = arguments.Count > 3 ? Array.FindAll(LockRow.All, row => row.Name.StartsWith(arguments[3], StringComparison.Ordinal))
            : LockRow.All;
        if (arguments.Count is 0 or > 4 || stores.Except(Stores).Any() || rows.Length == 0
            || (arguments.Count > 1 && (!int.TryParse(arguments[1], CultureInfo.InvariantCulture, out seconds) || seconds < 1)))
        {
            await Console.Error.WriteLineAsync(
                $"usage: locks COORDINATOR [SECONDS [STORES [ROW]]]\nEach row has {Runs} runs of SECONDS, 1 by default. The stores are "
                + $"{string.Join(',', Stores)}, by default the first two.\n'{LockServers.Secure}' needs coordctl beside the coordinator."
                + "\nROW is the beginning of the rows' names, such as '64 names'. By default, all rows run.");
            return 2;
        }

        return await Interruption.RunAsync(async cancellation =>
        {
            var contenders = Array.ConvertAll(stores, static store => new LockContender(store));
            try
            {
                await MeasureAsync(contenders, rows, Path.GetFullPath(arguments[0]), TimeSpan.FromSeconds(seconds), cancellation);
                Write(contenders);
            }
            finally
            {
                await Task.WhenAll(contenders.Select(static contender => contender.DisposeAsync().AsTask()));
            }
        });
    }

    private static async Task MeasureAsync(
        LockContender[] contenders, LockRow[] rows, string coordinator, TimeSpan length, CancellationToken cancellation)
    {
        foreach (var contender in contenders)
        {
            await contender.Servers.StartAsync(coordinator, cancellation);
        }

        foreach (var row in rows)
        {
            await Console.Error.WriteLineAsync($"measuring {row.Name}", CancellationToken.None);
            foreach (var contender in contenders)
            {
                await contender.WarmUpAsync(row, cancellation);
            }

            for (var run = 0; run < Runs; run++)
            {
                foreach (var contender in contenders)
                {
                    contender.Figures[row].Add(await contender.RunAsync(row, length, run, cancellation));
                }
            }
        }
    }

    private static void Write(LockContender[] contenders)
    {
        var peer = Array.Find(contenders, static each => each.Store == LockServers.Redlock) ?? contenders[0];
        Console.WriteLine($"{MachineDescription.Read()}\nMedians of {Runs} interleaved runs. Costs are per acquisition; 0 is unknown.");
        foreach (var contender in contenders)
        {
            Console.WriteLine(
                $"\n| {contender.Store} | Acquisitions/s | / {peer.Store} | / the first | p99 in ms | CPU in µs, servers + callers "
                + "| Allocated kB, servers + callers | Log entries | Pool hops |\n|---|--:|--:|--:|--:|--:|--:|--:|--:|");
            foreach (var (row, runs) in contender.Figures)
            {
                Console.WriteLine(string.Create(
                    CultureInfo.InvariantCulture,
                    $"| {row.Name} | {Of(run => run.Rate):N0} | {To(peer):F2} | {To(contenders[0]):F2} "
                    + $"| {Of(run => run.P99Milliseconds):N1} "
                    + $"| {Of(run => run.Servers.CpuSeconds) * 1e6:N0} + {Of(run => run.Callers.CpuSeconds) * 1e6:N0} "
                    + $"| {Of(run => run.Servers.AllocatedBytes) / 1e3:N1} + {Of(run => run.Callers.AllocatedBytes) / 1e3:N1} "
                    + $"| {Of(run => run.Servers.LogEntries):F2} | {Of(run => run.Servers.PoolItems):F1} |"));

                double Of(Func<LockFigure, double> figure) => Median(runs.Select(figure));

                double To(LockContender other) => Median(runs.Zip(other.Figures[row], static (own, theirs) => own.Rate / theirs.Rate));
            }
        }
    }

    private static double Median(IEnumerable<double> figures) => figures.Order().ElementAt(Runs / 2);
}
