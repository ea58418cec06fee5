using System.Diagnostics;

namespace OrleansCluster;

/// <summary>Starts, kills and stops processes, like an orchestrator. It never changes the membership of the store.</summary>
internal sealed class Show(Settings settings, bool isShort, string folder, CancellationTokenSource limit) : IDisposable
{
    public const int SizeMax = 7;
    private const int Voters = 3;

    /// <summary>The time for each step. The length of the whole show depends on the machine.</summary>
    private static readonly TimeSpan StepMax = TimeSpan.FromMinutes(5);

    private readonly List<ChildProcess> _processes = [];
    private readonly SortedDictionary<int, ChildProcess> _silos = [];
    private readonly Customers _customers = new(settings.Ports, TimeSpan.FromMilliseconds(isShort ? 300 : 100));
    private readonly StoreAdministrator _administrator = new(limit.Token);
    private readonly Pods? _pods = settings.Kubeconfig is { } kubeconfig ? new(kubeconfig) : null;
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly CancellationToken _token = limit.Token;
    private int _lastSilo;

    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(int size, bool isShort, Settings settings)
    {
        if (size is <= Voters or > SizeMax)
        {
            await Console.Error.WriteLineAsync($"--size is {size}; choose {Voters + 1} to {SizeMax}.");
            return 2;
        }

        using var limit = new CancellationTokenSource(StepMax);
        using var show = new Show(settings, isShort, Directory.CreateTempSubdirectory("bank-").FullName, limit);
        try
        {
            await show.ChangeClusterAsync(size);
            return await show.PrintSumsAsync() ? 0 : 1;
        }
        catch (Exception failure) when (failure is InvalidOperationException or OperationCanceledException or HttpRequestException)
        {
            var logs = show._processes.Select(process => $"--- {process.Name}\n{process.Log}");
            var reason = limit.IsCancellationRequested ? "A step took five minutes. On a busy machine, try --size=4." : failure.Message;
            await Console.Error.WriteLineAsync($"{string.Join('\n', logs)}\nThe show failed: {reason}");
            return 1;
        }
    }

    public void Dispose()
    {
        _customers.Dispose();
        _processes.ForEach(process => process.Dispose());
        _pods?.Dispose();
        Directory.Delete(folder, recursive: true);
    }

    private async Task ChangeClusterAsync(int size)
    {
        // The only step for which an operator is needed, once in the life of a cluster.
        var first = Directory.CreateDirectory(FolderOf(1)).FullName;
        await File.WriteAllTextAsync(Path.Combine(first, "create-cluster"), string.Empty, _token);
        await AddSilosAsync(1);
        if (settings.Password is { } password)
        {
            await _administrator.EnableUsersAsync(first, password);
        }

        await Task.WhenAll(Enumerable.Range(1, 2).Select(web => Start("web", web, settings.ToVariables()).WaitUntilReadyAsync(_token)));
        _customers.Start();
        await ReportAsync("Started 1 silo and 2 front ends");
        Console.WriteLine($"        Orleans' dashboard shows the grains of the store at {settings.Ports.FrontEndOf(1)}dashboard/");

        await AddSilosAsync(size - 1);
        var voters = await ReportAsync($"Grew to {size} silos");

        for (var kill = 0; kill < (isShort ? 1 : 2); kill++)
        {
            var killed = voters[0];
            await RemoveSiloAsync(killed, isKilled: true);
            await AddSilosAsync(1);
            voters = await ReportAsync($"Killed silo {killed}, and started another");
        }

        if (!isShort)
        {
            foreach (var old in _silos.Keys.ToList())
            {
                await AddSilosAsync(1);
                await RemoveSiloAsync(old);
                limit.CancelAfter(StepMax);
            }

            voters = await ReportAsync("Replaced all silos, one after another");
        }

        // Voters go first, which is the harder case.
        await Task.WhenAll(voters.Union(_silos.Keys).Take(size - Voters).ToList().Select(silo => RemoveSiloAsync(silo)));
        voters = await ReportAsync($"Shrank to {Voters} silos");

        // The new silos get the directories of the old ones, like pods that get their volumes back. The front ends keep running.
        await Task.WhenAll(voters.Select(silo => RemoveSiloAsync(silo, isKilled: isShort)));
        foreach (var (index, old) in voters.Index())
        {
            Directory.Move(FolderOf(old), FolderOf(_lastSilo + 1 + index));
        }

        await AddSilosAsync(voters.Length);
        await ReportAsync($"{(isShort ? "Killed" : "Stopped")} all silos, and started them at new addresses");
    }

    private async Task<bool> PrintSumsAsync()
    {
        var stored = await _customers.StopAsync(_token);
        Console.WriteLine($"Deposits: {_customers.Deposits} acknowledged, {stored} stored, {_customers.LostDeposits} lost.");
        Console.WriteLine($"Locks: {_customers.Visits} held, {_customers.Overlaps} with two holders.");
        if (_pods is not null)
        {
            Console.WriteLine($"Pods with Orleans' labels: {string.Join(' ', await _pods.ListLabeledAsync(_token))}.");
            await Task.WhenAll(_silos.Keys.ToList().Select(silo => RemoveSiloAsync(silo, isKilled: true)));
        }

        return _customers is { LostDeposits: 0, Overlaps: 0 };
    }

    /// <summary>Waits until the customers are served and all replicas are on running silos. Returns these silos.</summary>
    private async Task<int[]> ReportAsync(string step)
    {
        int[] voters;
        while ((voters = await FindVotersAsync()).Length != Math.Min(Voters, _silos.Count) || !voters.All(_silos.ContainsKey))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(200), _token);
        }

        await _customers.WaitUntilServedAsync(_token);
        limit.CancelAfter(StepMax);
        Console.WriteLine(
            $"{_clock.Elapsed.TotalSeconds,4:0} s  {step}. Silos: {string.Join(' ', _silos.Keys)}. Voters: {string.Join(' ', voters)}. "
            + $"So far {_customers.Deposits} deposits, {_customers.Visits} locks, {_customers.Failures} failed requests.");
        return voters;
    }

    private async Task<int[]> FindVotersAsync()
    {
        var lists = await Task.WhenAll(_silos.Keys.Select(silo => _administrator.FindSettledVotersAsync(FolderOf(silo))));
        var names = lists.FirstOrDefault(list => list.Length > 0) ?? [];
        return [.. Enumerable.Range(1, _lastSilo).Where(silo => names.Contains(settings.Ports.StoreOf(silo).Authority))];
    }

    private async Task AddSilosAsync(int count)
    {
        for (var added = 0; added < count; added++)
        {
            var (silo, variables) = (++_lastSilo, settings.ToVariables());
            await (_pods?.CreateAsync(silo, settings.Ports, variables, _token) ?? Task.CompletedTask);
            _silos[silo] = Start("silo", silo, variables);
        }

        await Task.WhenAll(_processes.TakeLast(count).Select(silo => silo.WaitUntilReadyAsync(_token)));
    }

    private async Task RemoveSiloAsync(int silo, bool isKilled = false)
    {
        var process = _silos[silo];
        _silos.Remove(silo);
        if (isKilled)
        {
            process.Kill();
        }
        else
        {
            await process.StopAsync(_token);
        }

        await (_pods?.DeleteAsync(silo, _token) ?? Task.CompletedTask);
    }

    private ChildProcess Start(string role, int number, Dictionary<string, string?> variables)
    {
        _processes.Add(new ChildProcess(role, number, variables, folder));
        return _processes[^1];
    }

    private string FolderOf(int silo) => Path.Combine(folder, BankSilo.FolderOf(silo));
}
