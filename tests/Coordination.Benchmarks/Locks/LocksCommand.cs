using System.Globalization;
using Coordination.Benchmarks.Load.Measuring;
using Coordination.Benchmarks.Load.Reporting;

namespace Coordination.Benchmarks.Locks;

/// <summary>The "locks" command: compares the locks of the coordinator, etcd, Redis, ZooKeeper and PostgreSQL.</summary>
internal static class LocksCommand
{
    private const int SecondsDefault = 3;
    private const int Processes = 8;
    private const int Names = 64;
    private const int Waiters = 32;

    private static readonly string[] Stores =
        [LockServers.Coordinator, LockServers.Etcd, LockServers.Redlock, LockServers.ZooKeeper, LockServers.Postgres];

    private static readonly string[] Rows =
    [
        "one caller", "one caller, two puts instead", "64 callers, all names different", "64 callers, two puts instead",
        "32 callers, one name", "64 callers in 8 processes, all names different", "32 callers in 8 processes, one name",
    ];

    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        var seconds = SecondsDefault;
        var stores = arguments.Count > 2 ? arguments[2].Split(',') : Stores;
        if (arguments.Count is 0 or > 3 || stores.Except(Stores).Any()
            || (arguments.Count > 1 && (!int.TryParse(arguments[1], CultureInfo.InvariantCulture, out seconds) || seconds < 1)))
        {
            await Console.Error.WriteLineAsync(
                $"usage: locks COORDINATOR [SECONDS [STORES]]   (the published program; 3 seconds and {string.Join(',', Stores)} "
                + "unless given)");
            return 2;
        }

        return await Interruption.RunAsync(async cancellation =>
        {
            List<LockFigure?[]> columns = [];
            foreach (var store in stores)
            {
                await Console.Error.WriteLineAsync($"measuring {store}");
                await using var servers = new LockServers(store);
                await servers.StartAsync(Path.GetFullPath(arguments[0]), cancellation);
                columns.Add(await MeasureAsync(store, servers, TimeSpan.FromSeconds(seconds), cancellation));
            }

            Console.WriteLine(MachineDescription.Read());
            Write("Acquisitions/s (slowest in ms)", stores, columns, static (figure, _) => figure.FormatRate());
            Write("CPU for each in µs, servers + callers", stores, columns, static (figure, _) => figure.FormatCpu());
            if (Array.IndexOf(stores, LockServers.Redlock) is >= 0 and var redlock)
            {
                Write("Ratio to Redlock", stores, columns, (figure, row) =>
                    FormattableString.Invariant($"{figure.Rate / columns[redlock][row]?.Rate:F2}"));
            }
        });
    }

    private static async Task<LockFigure?[]> MeasureAsync(
        string store, LockServers servers, TimeSpan length, CancellationToken cancellation)
    {
        List<LockCallers> processes = [new(servers.DescribeCallers(isOneOfMany: false))];
        try
        {
            // .NET and Java compile the hot code in this time, in the callers and in servers that are not native.
            var warmUp = length * store switch { LockServers.ZooKeeper => 12, LockServers.Coordinator => 5, _ => 2 };
            await RunAsync(LockWorkload.OwnName, Names, warmUp);
            await RunAsync(LockWorkload.OneName, Waiters, warmUp / 3);
            await PutAsync(Names, length);

            // In turns, so that both see the same state of the machine.
            LockFigure? alone = default(LockFigure), puts = default(LockFigure);
            for (var turn = 0; turn < 2; turn++)
            {
                alone += await RunAsync(LockWorkload.OwnName, 1, length / 2);
                puts += await PutAsync(1, length / 2);
            }

            var names = await RunAsync(LockWorkload.OwnName, Names, length);
            var manyPuts = await PutAsync(Names, length);
            var waiters = await RunAsync(LockWorkload.OneName, Waiters, length);
            processes.AddRange(Enumerable.Range(1, Processes - 1).Select(_ => new LockCallers(servers.DescribeCallers(true))));
            await RunAsync(LockWorkload.OwnName, Names, length * 4);
            await RunAsync(LockWorkload.OneName, Waiters, length * 2);
            var spreadNames = await RunAsync(LockWorkload.OwnName, Names, length);
            return [alone, puts, names, manyPuts, waiters, spreadNames, await RunAsync(LockWorkload.OneName, Waiters, length)];
        }
        finally
        {
            processes.ForEach(static process => process.Dispose());
        }

        async Task<LockFigure?> PutAsync(int callers, TimeSpan time) =>
            servers.HasPuts ? await RunAsync(LockWorkload.TwoPuts, callers, time) : null;

        // A client with default options stays at its first member, and the leader is faster than a follower. So each member gets a turn.
        async Task<LockFigure> RunAsync(LockWorkload workload, int callers, TimeSpan time)
        {
            var sum = default(LockFigure);
            for (var turn = 0; turn < servers.Choices; turn++)
            {
                sum += await RunTurnAsync(workload, callers, time / servers.Choices, turn);
            }

            return sum;
        }

        async Task<LockFigure> RunTurnAsync(LockWorkload workload, int callers, TimeSpan time, int turn)
        {
            var ids = processes.Select(static process => process.Id);
            var (serverCpu, callerCpu) = (servers.ReadCpuSeconds(), ProcessUsage.ReadCpuSeconds(ids));
            var results = await Task.WhenAll(processes.Select((process, number) =>
                process.RunAsync(workload, callers / processes.Count, time, (turn + number) % servers.Choices, cancellation)));
            return new LockFigure(
                results.Sum(static result => result.Count), time.TotalSeconds,
                results.Max(static result => result.Longest).TotalMilliseconds,
                servers.ReadCpuSeconds() - serverCpu, ProcessUsage.ReadCpuSeconds(ids) - callerCpu);
        }
    }

    private static void Write(string title, string[] stores, List<LockFigure?[]> columns, Func<LockFigure, int, string> format)
    {
        Console.WriteLine($"\n| {title} | {string.Join(" | ", stores)} |\n|---|{string.Concat(stores.Select(static _ => "--:|"))}");
        foreach (var (row, name) in Rows.Index())
        {
            var cells = columns.Select(column => column[row] is { } cell ? format(cell, row) : "");
            Console.WriteLine($"| {name} | {string.Join(" | ", cells)} |");
        }
    }
}
