using System.Diagnostics;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Locks.Torture;

/// <summary>
/// Processes compete for one lock. A seed decides which of them is paused until others have held the lock, and which member of the cluster
/// is killed and restarted. The output of the processes, the writes in the store and the lock's timeline are checked.
/// </summary>
internal sealed class LockTorture(ServerCluster cluster, int seed, int acquisitions, Action<string> report)
{
    private const int Workers = 5;
    private const int Members = 3;

    private readonly Channel<WorkerLine> _lines = Channel.CreateUnbounded<WorkerLine>();
    private readonly Random _random = new(seed);
    private readonly FencedResource _resource = new();
    private readonly List<WorkerLine> _acknowledged = [];
    private readonly HashSet<long> _stale = [];
    private int _upgraded;

    /// <summary>Gets the folder of the release that the members begin with. Its client and etcdctl then take part. Null for none.</summary>
    public string? EarlierRelease { get; init; }

    /// <summary>Gets the only address that the workers know; null for those of the members.</summary>
    public string? BalancerUrl { get; init; }

    private bool IsUpgrading => EarlierRelease is not null && _upgraded < Members;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public async Task Run()
    {
        await using var client = cluster.Connect();
        var begun = (await client.KeyValues.GetAsync("torture/resource", cancellationToken: Cancelled)).Revision;
        LockWorker[] workers = [.. Enumerable.Range(0, Workers).Select(StartWorker)];
        var (pauses, kills) = (0, 0);
        try
        {
            await NextHolder(Workers);
            while (_resource.Holders < acquisitions || IsUpgrading)
            {
                if ((pauses + kills) % 3 != 2)
                {
                    await PauseHolder(workers);
                    pauses++;
                }
                else
                {
                    await KillMember();
                    await ContinueUpgrade();
                    kills++;
                }
            }
        }
        finally
        {
            foreach (var worker in workers)
            {
                await worker.DisposeAsync();
            }
        }

        _lines.Writer.Complete();
        await foreach (var line in _lines.Reader.ReadAllAsync(Cancelled))
        {
            Judge(line);
        }

        var writes = new GuardedWrites(client.Root);
        await writes.FollowTo(begun + 1, _acknowledged.Max(line => line.Token), Cancelled);
        Assert.All(_acknowledged, line => Assert.True(writes.Has(line), $"An acknowledged write of {line} is missing."));
        report($"Seed {seed}: {_resource.Holders} acquisitions, {pauses} pauses, {kills} kills; {_acknowledged.Count} guarded writes, "
            + $"{_stale.Count} refused by the store, {_resource.Refused} by the fenced resource.");
        if (EarlierRelease is null)
        {
            await CompareTimeline(workers);
        }
    }

    private Task CompareTimeline(LockWorker[] workers) => Eventually.FindsNoProblem(async () =>
    {
        var recorded = await RecordedHolds.Read(cluster.Urls[0], Cancelled);
        var difference = _resource.Holds
            .Select(hold => recorded.FindDifference(hold.Key, workers[hold.Value].ProcessId, _stale.Contains(hold.Key)))
            .FirstOrDefault(static found => found is not null);
        report(difference ?? $"The timeline has all holds, and {recorded.Expired} expiries.");
        return difference;
    });

    private LockWorker StartWorker(int number)
    {
        var program = Path.Combine(AppContext.BaseDirectory, "Coordination.Recipes.Tests");
        string[] command = (EarlierRelease, number) switch
        {
            (not null, 0) => ["bash", "-c", EtcdctlWorkload.Script, "bash"],
            (not null, 1 or 2) => [program, ReleasedClient.Argument, EarlierRelease],
            _ => [program, LockWorkload.Argument],
        };
        return LockWorker.Start(
            number, command, BalancerUrl is null ? [cluster.Urls[number % Members], .. cluster.Urls] : [BalancerUrl], _lines.Writer);
    }

    /// <summary>Upgrades members in the first half of the run. Freezes one for longer than a lease, and waits for all workers.</summary>
    private async Task ContinueUpgrade()
    {
        if (IsUpgrading && _resource.Holders >= _upgraded * acquisitions / (2 * Members))
        {
            await cluster.Upgrade(_upgraded++, ServerCommand.Coordinator, Cancelled);
        }

        if (EarlierRelease is not null && _random.Next(Members) is var frozen)
        {
            cluster.Send(frozen, Signal.Stop);
            await Pace.Take(TimeSpan.FromSeconds(3), Cancelled);
            cluster.Send(frozen, Signal.Continue);
            while (_lines.Reader.TryRead(out var earlier))
            {
                Judge(earlier);
            }

            var (written, began) = (_acknowledged.Count, Stopwatch.StartNew());
            while (_acknowledged.Skip(written).Select(static line => line.Worker).ToHashSet() is { Count: < Workers } served)
            {
                Assert.True(began.Elapsed.TotalMinutes < 2, $"Seed {seed}: only workers {string.Join(' ', served)} get the lock.");
                await NextHolder(1);
            }
        }
    }

    /// <summary>Pauses the last known holder until other processes have held the lock.</summary>
    private async Task PauseHolder(LockWorker[] workers)
    {
        var holder = workers[(await NextHolder(1)).Worker];
        holder.Pause();

        // Output that the process wrote before the pause may not be read yet.
        while ((await NextHolder(1)).Worker == holder.Number)
        {
        }

        await NextHolder(_random.Next(1, 4));
        holder.Resume();
        await NextHolder(1);
    }

    private async Task KillMember()
    {
        var member = _random.Next(Members);
        await cluster.Kill(member, Cancelled);
        await NextHolder(_random.Next(1, 6));
        await cluster.Restart(member, Cancelled);
        await NextHolder(1);
    }

    /// <summary>Reads and checks the output until the lock was acquired the given number of times. Returns the last holder.</summary>
    private async Task<WorkerLine> NextHolder(int times)
    {
        while (true)
        {
            var line = await _lines.Reader.ReadAsync(Cancelled);
            Judge(line);
            if (line.What == 'H' && --times == 0)
            {
                return line;
            }
        }
    }

    private void Judge(WorkerLine line)
    {
        switch (line.What)
        {
            case 'H':
                _resource.Hold(line);
                break;
            case 'R':
                _resource.Use(line);
                break;
            case 'W':
                _acknowledged.Add(line);
                break;
            case 'S':
                _stale.Add(line.Token);
                break;
        }
    }
}
