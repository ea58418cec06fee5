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

    private readonly Process _process;

    /// <param name="store">The name of the store.</param>
    /// <param name="address">Its address.</param>
    /// <param name="isOneOfMany">True to compile each method only once. Eight tiered compilers would occupy two cores for a minute.</param>
    public LockCallers(string store, string address, bool isOneOfMany = false)
    {
        var self = Path.ChangeExtension(typeof(LockCallers).Assembly.Location, null);
        var start = new ProcessStartInfo(self, [Role, store, address]) { RedirectStandardInput = true, RedirectStandardOutput = true };
        start.Environment["DOTNET_TieredCompilation"] = isOneOfMany ? "0" : "1";
        _process = Process.Start(start) ?? throw new LoadException($"cannot start {self}");
    }

    public int Id => _process.Id;

    /// <summary>Runs workloads until the input ends.</summary>
    public static async Task<int> ServeAsync(string store, string address)
    {
        await using var client = store is LockServers.Redlock or LockServers.Postgres
            ? null
            : new CoordinationClient(ToOptions(address));
        IDistributedLockProvider locks = store switch
        {
            LockServers.Redlock => new RedisDistributedSynchronizationProvider(
                address.Split(',').Select(static server => ConnectionMultiplexer.Connect(server).GetDatabase()).ToList()),
            LockServers.Postgres => new PostgresDistributedSynchronizationProvider(address),
            _ => new CoordinationDistributedSynchronizationProvider(client!.InNamespace("locks/")),
        };
        while (await Console.In.ReadLineAsync() is { } line)
        {
            var words = line.Split(' ');
            var length = TimeSpan.FromMilliseconds(Parse(words[2]));
            var began = Stopwatch.GetTimestamp();
            var results = await Task.WhenAll(Enumerable.Range(0, (int)Parse(words[1])).Select(caller => Task.Run(
                () => RepeatAsync(WorkOf(Enum.Parse<LockWorkload>(words[0]), $"{Environment.ProcessId}-{caller}"), began, length))));
            Console.WriteLine($"{results.Sum(static result => result.Count)} {results.Max(static result => result.Longest).Ticks}");
        }

        return 0;

        Func<Task> WorkOf(LockWorkload workload, string name)
        {
            var named = locks.CreateLock(workload == LockWorkload.OneName ? "one" : name);
            return workload == LockWorkload.TwoPuts ? PutTwiceAsync : async () => await (await named.AcquireAsync()).DisposeAsync();

            async Task PutTwiceAsync()
            {
                await client!.KeyValues.PutAsync(name, "acquired");
                await client.KeyValues.PutAsync(name, "released");
            }
        }
    }

    /// <summary>Runs a workload. Returns the repetitions that ended in time, and the duration of the slowest of all.</summary>
    public async Task<(long Count, TimeSpan Longest)> RunAsync(
        LockWorkload workload, int callers, TimeSpan length, CancellationToken cancellation)
    {
        await _process.StandardInput.WriteLineAsync($"{workload} {callers} {(long)length.TotalMilliseconds}");
        return (await _process.StandardOutput.ReadLineAsync(cancellation))?.Split(' ') is [var count, var longest]
            ? (Parse(count), TimeSpan.FromTicks(Parse(longest)))
            : throw new LoadException("a process of callers has failed");
    }

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }

    private static CoordinationClientOptions ToOptions(string address)
    {
        var options = new CoordinationClientOptions { PreferLeader = true };
        foreach (var member in address.Split(','))
        {
            options.Endpoints.Add(new Uri($"http://{member}"));
        }

        return options;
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
