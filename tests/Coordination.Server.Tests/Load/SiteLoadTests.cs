using System.Diagnostics;
using System.Globalization;
using Coordination.Client;
using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Coordination.Recipes;
using Grpc.Core;

namespace Coordination.Server.Tests.Load;

/// <summary>
/// A cluster of the documented size refuses nothing within its documented load, and keeps every lock, waiter and instance. Its disks pause
/// while backups run, first with all members, and then with one down.
/// </summary>
[Trait("Tier", "System")]
public sealed class SiteLoadTests
{
    private const int InstancesPerProxy = 100;
    private const int PauseSeconds = 2;
    private const string LastKey = "services/last/1";

    private static readonly TimeSpan ChangeInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan TimeToLive = new RegistrationOptions().TimeToLive;

    private readonly Stopwatch _clock = Stopwatch.StartNew();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public Task The_smallest_cluster_keeps_its_clients() => RunAsync(256 << 20, instances: 100, isFull: false);

    /// <summary>The first row of docs/operations/sizing.md. The clients of the others need their own machines.</summary>
    [Fact(Explicit = true), Trait("Tier", "Long")]
    public Task A_cluster_for_1000_instances_keeps_its_clients() => RunAsync(365_000_000, instances: 1_000, isFull: true);

    private async Task RunAsync(long bytes, int instances, bool isFull)
    {
        await using var site = new LoadedSite(bytes, hasContainers: isFull);
        await site.StartAsync();
        try
        {
            await LoadAsync(site, bytes, instances, isFull);
        }
        catch
        {
            foreach (var member in Enumerable.Range(0, 3).Where(site.Cluster.IsStarted))
            {
                Print(string.Join('\n', site.Cluster[member].Output.Split('\n').TakeLast(20)));
            }

            throw;
        }
    }

    private async Task LoadAsync(LoadedSite site, long bytes, int instances, bool isFull)
    {
        var registered = new IInstanceRegistration[instances];
        await Parallel.ForAsync(0, instances, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (number, token) =>
            registered[number] = await site.Connect().Services.RegisterAsync(
                new ServiceInstance { Service = $"service-{number / 10}", Address = "127.0.0.1", Port = 10_000 + number },
                new RegistrationOptions { TimeToLive = TimeToLive }, token));
        List<Task> proxies = [];
        while (proxies.Count < instances / InstancesPerProxy)
        {
            proxies.Add(await FollowAsync(site.Connect()));
        }

        // The member that goes down has the clients.
        Print($"{instances} instances are registered");
        var (reader, down) = (site.Connect(), site.First);
        int[] survivors = [(down + 1) % 3, (down + 2) % 3];
        var options = new LockOptions { TimeToLive = TimeToLive };
        var held = await site.Connect().Locks.AcquireAsync("a", options, Token);
        List<Task<long>> waiters = [];
        for (var i = 0; i < 8; i++)
        {
            waiters.Add(i < survivors.Length ? WaitAsync(site.Members[survivors[i]]) : WaitAsync(site.Connect(), options));
            await Eventually.Returns(() => ReadLeasedAsync(reader, "locks/a/"), keys => keys.Count == waiters.Count + 1);
        }

        var before = await ReadLeasedAsync(reader, "");
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var work = Task.WhenAll(ChangeAsync(registered, ending.Token), BackUpAsync(site.Members[survivors[0]], ending.Token));
        try
        {
            await PauseAsync(site, isFull ? [survivors[0], down] : [down]);
            await CheckAsync(site, down, bytes);
            Assert.InRange(await CountEvictedSessionsAsync(site, down), 0, instances / 2);
            Print($"killing member {down}");
            await site.Cluster.Kill(down, Token);
            await site.FindLeaderAsync();
            await PauseAsync(site, survivors);

            // A lease that is no longer renewed expires in this time.
            await Pace.Take(isFull ? TimeToLive : TimeSpan.Zero, Token);
        }
        finally
        {
            await ending.CancelAsync();
        }

        await Task.WhenAll(survivors.Select(member => CheckAsync(site, member, bytes)));
        await work;
        Assert.Empty(before.Except(await ReadLeasedAsync(reader, "")));
        Assert.False(held.IsLost || waiters.Any(static waiter => waiter.IsCompleted));
        await held.DisposeAsync();
        var turns = await Task.WhenAll(waiters).WaitAsync(TimeSpan.FromMinutes(1), Token);
        Assert.Equal(turns.Order(), turns);
        await reader.KeyValues.PutAsync(LastKey, """{"address":"127.0.0.1"}""", cancellationToken: Token);
        await Task.WhenAll(proxies).WaitAsync(TimeSpan.FromMinutes(1), Token);
    }

    private async Task PauseAsync(LoadedSite site, int[] members)
    {
        foreach (var member in members)
        {
            Print($"pausing the disk of member {member}; member {await site.FindLeaderAsync()} leads");
            await DiskPause.RunAsync(site.Cluster[member], PauseSeconds, () => Pace.Take(TimeSpan.FromSeconds(PauseSeconds), Token));
            await site.Cluster.Serves(member, Token);
        }
    }

    /// <summary>The client retries refusals, so only the member knows all of them. "Too many requests" has the code Unknown.</summary>
    private async Task CheckAsync(LoadedSite site, int member, long bytes)
    {
        var metrics = await site.ReadMetricsAsync(member);
        var ends = metrics.Where(static line => line.Split('{')[0] == "grpc_server_handled_total" && line.Split(' ')[^1] != "0").ToList();
        Print(string.Join('\n', [
            $"member {member}", .. ends.Where(static line => !line.Split('"').Contains("OK")),
            .. metrics.Where(static line => line.StartsWith("coordination_client_memory", StringComparison.Ordinal))]));
        Assert.NotEmpty(ends);
        Assert.DoesNotContain(ends, static line => line.Split('"').Any(static label => label is "ResourceExhausted" or "Unknown"));
        await LimitedMember.AssertHasRoomAsync(site.Cluster[member], bytes);
    }

    private static async Task<int> CountEvictedSessionsAsync(LoadedSite site, int member) => (await site.ReadMetricsAsync(member))
        .Where(static line => line.Contains("grpc_code=\"Unavailable\",grpc_method=\"Attach\"", StringComparison.Ordinal))
        .Sum(static line => int.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));

    private void Print(string text) => TestContext.Current.TestOutputHelper!.WriteLine($"{_clock.Elapsed.TotalSeconds:0} s: {text}");

    private static async Task<List<(Key Key, long Created)>> ReadLeasedAsync(CoordinationClient client, string prefix) =>
    [
        .. (await client.KeyValues.GetRangeAsync(KeyRange.Prefix(prefix), cancellationToken: Token)).KeyValues
            .Where(static key => key.Lease != LeaseId.None).Select(static key => (key.Key, key.CreateRevision)),
    ];

    /// <summary>Reads the registry as a proxy does. Returns a task that follows it until the last change.</summary>
    private static async Task<Task> FollowAsync(CoordinationClient client)
    {
        var feed = PrefixFeed.FollowAsync(client.Root, ServiceRegistry.PrefixDefault, Token).GetAsyncEnumerator(Token);
        Assert.True(await feed.MoveNextAsync());
        return ContinueAsync();

        async Task ContinueAsync()
        {
            await using (feed)
            {
                while (feed.Current.Keys.Find(LastKey) is null)
                {
                    Assert.True(await feed.MoveNextAsync());
                }
            }
        }
    }

    /// <summary>Takes the lock and releases it. Returns when it was held.</summary>
    private static async Task<long> WaitAsync(CoordinationClient client, LockOptions options)
    {
        await using var held = await client.Locks.AcquireAsync("a", options, Token);
        return Stopwatch.GetTimestamp();
    }

    /// <summary>The same with etcd's service, where any error costs the waiter its place.</summary>
    private static async Task<long> WaitAsync(CallInvoker calls)
    {
        var locks = new Protocol.Etcd.Locks.Lock.LockClient(calls);
        var lease = await new Lease.LeaseClient(calls).LeaseGrantAsync(new() { TTL = 3600 }, cancellationToken: Token);
        var held = await locks.LockAsync(new() { Name = new Key("locks/a").ToByteString(), Lease = lease.ID }, cancellationToken: Token);
        var heldAt = Stopwatch.GetTimestamp();
        await locks.UnlockAsync(new() { Key = held.Key }, cancellationToken: Token);
        return heldAt;
    }

    private static async Task ChangeAsync(IInstanceRegistration[] instances, CancellationToken ended)
    {
        List<Task> changes = [];
        while (!ended.IsCancellationRequested)
        {
            changes.Add(instances[changes.Count % instances.Length].ReportAsync(InstanceHealth.Warning, $"{changes.Count}", Token));
            await Pace.Take(ChangeInterval, Token);
        }

        await Task.WhenAll(changes);
    }

    private static async Task BackUpAsync(CallInvoker calls, CancellationToken ended)
    {
        for (var isComplete = false; !ended.IsCancellationRequested || !isComplete; await Pace.Take(TimeSpan.FromSeconds(1), Token))
        {
            var isLast = ended.IsCancellationRequested;
            try
            {
                using var snapshot = new Maintenance.MaintenanceClient(calls).Snapshot(new(), cancellationToken: Token);
                isComplete = await snapshot.ResponseStream.ReadAllAsync(Token).CountAsync(Token) > 0;
            }
            catch (RpcException election) when (election.StatusCode == StatusCode.Unavailable && !isLast)
            {
                isComplete = false;
            }
        }
    }
}
