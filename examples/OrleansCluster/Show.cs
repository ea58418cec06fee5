using System.Diagnostics;

namespace OrleansCluster;

/// <summary>Starts, kills and stops processes, like an orchestrator. It never changes the membership of the store.</summary>
internal sealed class Show(Ports ports, string folder, CancellationToken token) : IDisposable
{
    public const int SizeMax = 7;
    private const int Voters = 3;

    private readonly List<ChildProcess> _processes = [];
    private readonly SortedDictionary<int, ChildProcess> _silos = [];
    private readonly Customers _customers = new(ports);
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private int _lastSilo;

    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(int size, Ports ports)
    {
        if (size is <= Voters or > SizeMax)
        {
            await Console.Error.WriteLineAsync($"--size is {size}; choose {Voters + 1} to {SizeMax}.");
            return 2;
        }

        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(10));
        using var show = new Show(ports, Directory.CreateTempSubdirectory("bank-").FullName, limit.Token);
        try
        {
            await show.ChangeClusterAsync(size);
            return await show.PrintSumsAsync() ? 0 : 1;
        }
        catch (Exception failure) when (failure is InvalidOperationException or OperationCanceledException or HttpRequestException)
        {
            var logs = show._processes.Select(process => $"--- {process.Name}\n{process.Log}");
            await Console.Error.WriteLineAsync($"{string.Join('\n', logs)}\nThe show failed: {failure.Message}");
            return 1;
        }
    }

    public void Dispose()
    {
        _customers.Dispose();
        _processes.ForEach(process => process.Dispose());
        Directory.Delete(folder, recursive: true);
    }

    private async Task ChangeClusterAsync(int size)
    {
        // The only step for which an operator is needed, once in the life of a cluster.
        var first = Directory.CreateDirectory(Path.Combine(folder, BankSilo.FolderOf(1)));
        await File.WriteAllTextAsync(Path.Combine(first.FullName, "create-cluster"), string.Empty, token);
        await AddSiloAsync();
        await Task.WhenAll(StartAsync("web", 1), StartAsync("web", 2));
        _customers.Start();
        await ReportAsync("Started 1 silo and 2 front ends");
        Console.WriteLine($"        Orleans' dashboard shows the grains of the store at {new Uri(ports.FrontEndOf(1), "dashboard/")}");

        await Task.WhenAll(Enumerable.Range(1, size - 1).Select(_ => AddSiloAsync()));
        var voters = await ReportAsync($"Grew to {size} silos");

        for (var kill = 0; kill < 2; kill++)
        {
            var killed = voters[0];
            Take(killed).Kill();
            await AddSiloAsync();
            voters = await ReportAsync($"Killed silo {killed}, and started another");
        }

        foreach (var old in _silos.Keys.ToList())
        {
            await AddSiloAsync();
            await Take(old).StopAsync(token);
        }

        voters = await ReportAsync("Replaced all silos, one after another");

        // Voters go first, which is the harder case.
        await Task.WhenAll([.. voters.Union(_silos.Keys).Take(size - Voters).ToList().Select(silo => Take(silo).StopAsync(token))]);
        await ReportAsync($"Shrank to {Voters} silos");
    }

    private async Task<bool> PrintSumsAsync()
    {
        var stored = await _customers.StopAsync(token);
        Console.WriteLine($"Deposits: {_customers.Deposits} acknowledged, {stored} stored, {_customers.LostDeposits} lost.");
        Console.WriteLine($"Locks: {_customers.Visits} held, {_customers.Overlaps} with two holders.");
        return _customers is { LostDeposits: 0, Overlaps: 0 };
    }

    /// <summary>Waits until the customers are served and all replicas are on running silos. Returns these silos.</summary>
    private async Task<int[]> ReportAsync(string step)
    {
        int[] voters;
        while ((voters = await FindVotersAsync()).Length != Math.Min(Voters, _silos.Count) || !voters.All(_silos.ContainsKey))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(200), token);
        }

        await _customers.WaitUntilServedAsync(token);
        Console.WriteLine(
            $"{_clock.Elapsed.TotalSeconds,4:0} s  {step}. Silos: {string.Join(' ', _silos.Keys)}. Voters: {string.Join(' ', voters)}. "
            + $"So far {_customers.Deposits} deposits, {_customers.Visits} locks, {_customers.Failures} failed requests.");
        return voters;
    }

    private async Task<int[]> FindVotersAsync()
    {
        var lists = await Task.WhenAll(
            _silos.Keys.Select(silo => Replicas.FindSettledVotersAsync(Path.Combine(folder, BankSilo.FolderOf(silo)), token)));
        var names = lists.FirstOrDefault(list => list.Length > 0) ?? [];
        return [.. Enumerable.Range(1, _lastSilo).Where(silo => names.Contains(ports.StoreOf(silo).Authority))];
    }

    private Task AddSiloAsync()
    {
        var started = StartAsync("silo", ++_lastSilo);
        _silos[_lastSilo] = _processes[^1];
        return started;
    }

    private Task StartAsync(string role, int number)
    {
        _processes.Add(new ChildProcess(role, number, ports, folder));
        return _processes[^1].WaitUntilReadyAsync(token);
    }

    private ChildProcess Take(int silo) =>
        _silos.Remove(silo, out var process) ? process : throw new ArgumentOutOfRangeException(nameof(silo));
}
