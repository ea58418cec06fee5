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
/// the allocated bytes and the microseconds of each repetition. All packages have their default options.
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
            : [.. servers.Select((_, first) => new CoordinationClient([.. servers[first..], .. servers[..first]]))];
        IDistributedLockProvider[] providers = store switch
        {
            LockServers.Redlock =>
            [
                new RedisDistributedSynchronizationProvider(
                    servers.Select(static server => ConnectionMultiplexer.Connect(server).GetDatabase()).ToList()),
            ],
            LockServers.Postgres => [new PostgresDistributedSynchronizationProvider(address)],
            _ => [.. clients.Select(static client => new CoordinationDistributedSynchronizationProvider(client.Root))],
        };
        while (await Console.In.ReadLineAsync() is { } line)
        {
            var words = line.Split(' ');
            var (workload, length) = (Enum.Parse<LockWorkload>(words[0]), TimeSpan.FromMilliseconds(Parse(words[2])));
            var locks = providers[Parse(words[3])];
            var (began, allocated) = (Stopwatch.GetTimestamp(), GC.GetTotalAllocatedBytes(precise: true));
            var results = await Task.WhenAll(Enumerable.Range(0, (int)Parse(words[1]))
                .Select(caller => workload == LockWorkload.OneName ? "one" : $"{Environment.ProcessId}-{caller}")
                .Select(name => Task.Run(() => RepeatAsync(locks.CreateLock($"{SecureCluster.Application}/{name}"), began, length))));
            allocated = GC.GetTotalAllocatedBytes(precise: true) - allocated;
            Console.WriteLine($"{allocated} {string.Join(' ', results.SelectMany(static durations => durations))}");
        }

        await Task.WhenAll(clients.Select(static client => client.DisposeAsync().AsTask()));
        return 0;
    }

    /// <summary>Runs a workload at a server. Returns the allocated memory, and the duration of each repetition.</summary>
    public async Task<(long Bytes, long[] Microseconds)> RunAsync(
        LockWorkload workload, int callers, TimeSpan length, int server, CancellationToken cancellation)
    {
        await _process.StandardInput.WriteLineAsync($"{workload} {callers} {(long)length.TotalMilliseconds} {server}");
        return (await _process.StandardOutput.ReadLineAsync(cancellation).AsTask().WaitAsync(length + DelayMax, cancellation))
            ?.Split(' ') is [var bytes, .. var durations]
            ? (Parse(bytes), Array.ConvertAll(durations, Parse))
            : throw new LoadException("a process of callers has failed");
    }

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }

    private static async Task<List<int>> RepeatAsync(IDistributedLock named, long began, TimeSpan length)
    {
        List<int> microseconds = [];
        do
        {
            var started = Stopwatch.GetTimestamp();
            await (await named.AcquireAsync()).DisposeAsync();
            microseconds.Add((int)Stopwatch.GetElapsedTime(started).TotalMicroseconds);
        }
        while (Stopwatch.GetElapsedTime(began) <= length);
        return microseconds;
    }

    private static long Parse(string number) => long.Parse(number, CultureInfo.InvariantCulture);
}
