using System.Diagnostics;
using System.Globalization;
using Coordination.Benchmarks.Load;
using Coordination.Client;
using Coordination.DistributedLock;
using Medallion.Threading;
using Medallion.Threading.Postgres;
using Medallion.Threading.Redis;
using StackExchange.Redis;

namespace Coordination.Benchmarks.Locks;

/// <summary>
/// A process with callers of locks: this program in a different role. It reads a workload from each line of its input, runs it, and prints
/// the result. All packages have their default options.
/// </summary>
internal sealed class LockCallers : IDisposable
{
    /// <summary>The command name for this role. Its arguments are the name of the store and its address.</summary>
    public const string Role = "lock-callers";

    private static readonly TimeSpan DelayMax = TimeSpan.FromMinutes(2);

    private readonly Process _process;

    /// <param name="start">The command from <see cref="LockServers.DescribeCallers"/>.</param>
    public LockCallers(ProcessStartInfo start)
    {
        (start.RedirectStandardInput, start.RedirectStandardOutput) = (true, true);
        _process = Process.Start(start) ?? throw new LoadException($"cannot start {start.FileName}");
    }

    public int Id => _process.Id;

    /// <summary>Runs workloads until the input ends.</summary>
    public static async Task<int> ServeAsync(string store, string address)
    {
        var servers = address.Split(',');
        CoordinationClient[] clients = store is LockServers.Redlock or LockServers.Postgres
            ? []
            : [.. servers.Select((_, first) => Connect([.. servers[first..], .. servers[..first]]))];
        IDistributedLockProvider[] providers = store switch
        {
            LockServers.Redlock =>
            [
                new RedisDistributedSynchronizationProvider(
                    servers.Select(static server => ConnectionMultiplexer.Connect(server).GetDatabase()).ToList()),
            ],
            LockServers.Postgres => [new PostgresDistributedSynchronizationProvider(address)],
            _ => [.. clients.Select(static client => new CoordinationDistributedSynchronizationProvider(client.InNamespace("locks/")))],
        };
        while (await Console.In.ReadLineAsync() is { } line)
        {
            var words = line.Split(' ');
            var (workload, length) = (Enum.Parse<LockWorkload>(words[0]), TimeSpan.FromMilliseconds(Parse(words[2])));
            var began = Stopwatch.GetTimestamp();
            var results = await Task.WhenAll(Enumerable.Range(0, (int)Parse(words[1])).Select(caller => Task.Run(
                () => RepeatAsync(WorkOf(workload, $"{Environment.ProcessId}-{caller}", Parse(words[3])), began, length))));
            Console.WriteLine($"{results.Sum(static result => result.Count)} {results.Max(static result => result.Longest).Ticks}");
        }

        await Task.WhenAll(clients.Select(static client => client.DisposeAsync().AsTask()));
        return 0;

        Func<Task> WorkOf(LockWorkload workload, string name, long server)
        {
            var named = providers[server].CreateLock(workload == LockWorkload.OneName ? "one" : name);
            return workload == LockWorkload.TwoPuts ? PutTwiceAsync : async () => await (await named.AcquireAsync()).DisposeAsync();

            async Task PutTwiceAsync()
            {
                await clients[server].KeyValues.PutAsync(name, "acquired");
                await clients[server].KeyValues.PutAsync(name, "released");
            }
        }
    }

    /// <summary>Runs a workload at a server. Returns the repetitions that ended in time, and the longest duration of all.</summary>
    public async Task<(long Count, TimeSpan Longest)> RunAsync(
        LockWorkload workload, int callers, TimeSpan length, int server, CancellationToken cancellation)
    {
        await _process.StandardInput.WriteLineAsync($"{workload} {callers} {(long)length.TotalMilliseconds} {server}");
        return (await _process.StandardOutput.ReadLineAsync(cancellation).AsTask().WaitAsync(length + DelayMax, cancellation))
            ?.Split(' ') is [var count, var longest]
            ? (Parse(count), TimeSpan.FromTicks(Parse(longest)))
            : throw new LoadException("a process of callers has failed");
    }

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }

    private static CoordinationClient Connect(string[] members)
    {
        var options = new CoordinationClientOptions();
        foreach (var member in members)
        {
            options.Endpoints.Add(new Uri($"http://{member}"));
        }

        return new CoordinationClient(options);
    }

    private static async Task<(long Count, TimeSpan Longest)> RepeatAsync(Func<Task> work, long began, TimeSpan length)
    {
        var longest = TimeSpan.Zero;
        for (var count = 0L; ; count++)
        {
            var started = Stopwatch.GetTimestamp();
            await work();
            longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, Stopwatch.GetElapsedTime(started).Ticks));
            if (Stopwatch.GetElapsedTime(began) > length)
            {
                return (count, longest);
            }
        }
    }

    private static long Parse(string number) => long.Parse(number, CultureInfo.InvariantCulture);
}
