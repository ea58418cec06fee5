using Coordination.Benchmarks.Load.Measuring;

namespace Coordination.Benchmarks.Locks;

/// <summary>One store of the comparison: its servers, its callers and its figures.</summary>
internal sealed class LockContender(string store) : IAsyncDisposable
{
    private static readonly TimeSpan WarmUpRound = TimeSpan.FromSeconds(3);

    private readonly List<LockCallers> _processes = [];

    public string Store => store;

    public LockServers Servers { get; } = new(store);

    public Dictionary<LockRow, List<LockFigure>> Figures { get; } = [];

    /// <summary>Starts the processes of a row. Then .NET and Java compile the hot code, and busy clients find the leader.</summary>
    public async Task WarmUpAsync(LockRow row, CancellationToken cancellation)
    {
        // Java's compiler is not observed, so it gets a fixed time.
        var roundsMin = store != LockServers.ZooKeeper ? 2 : _processes.Count == 0 ? 20 : _processes.Count < row.Processes ? 10 : 3;
        while (_processes.Count < row.Processes)
        {
            _processes.Add(new LockCallers(Servers.DescribeCallers(isOneOfMany: _processes.Count > 0)));
        }

        Figures[row] = [];
        for (var (round, isWarm) = (0, false); round < roundsMin || (!isWarm && round < CompilerTime.RoundsMax); round++)
        {
            var compiler = new CompilerTime([.. Servers.ListPids(), .. _processes.Select(static process => process.Id)]);
            await RunAsync(row, WarmUpRound, round, cancellation);
            isWarm = compiler.IsWarm();
        }
    }

    public async Task<LockFigure> RunAsync(LockRow row, TimeSpan length, int run, CancellationToken cancellation)
    {
        var ids = _processes.Select(static process => process.Id);

        // Reading the metrics has a cost too, which the first two reads show.
        var (first, second) = (await Servers.ReadCostAsync(cancellation), await Servers.ReadCostAsync(cancellation));
        var (servers, callers) = (second - (first - second), new LockCost(ProcessUsage.ReadCpuSeconds(ids)));
        var results = await Task.WhenAll(_processes.Select((process, number) =>
            process.RunAsync(row.Workload, row.Callers / row.Processes, length, Servers.Choose(number, run), cancellation)));
        var durations = results.SelectMany(static result => result.Microseconds).Order().ToList();

        // Each caller's last repetition ends too late for the rate.
        return new LockFigure(
            (durations.Count - row.Callers) / length.TotalSeconds, durations[durations.Count * 99 / 100] / 1e3,
            (await Servers.ReadCostAsync(cancellation) - servers) / durations.Count,
            (new LockCost(ProcessUsage.ReadCpuSeconds(ids), results.Sum(static result => result.Bytes)) - callers) / durations.Count);
    }

    public ValueTask DisposeAsync()
    {
        _processes.ForEach(static process => process.Dispose());
        return Servers.DisposeAsync();
    }
}
