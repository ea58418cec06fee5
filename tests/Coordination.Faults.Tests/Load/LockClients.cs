using System.Collections.Concurrent;
using Coordination.Client;
using Coordination.Faults.Tests.Members;
using Coordination.Linearizability.Histories;
using Coordination.Linearizability.Locks;
using Coordination.Recipes;

namespace Coordination.Faults.Tests.Load;

/// <summary>Clients of the SDK that compete for one lock, and record when they hold it. Thread-safe.</summary>
public sealed class LockClients(FaultyCluster cluster, HistoryClock clock)
{
    /// <summary>The prefix of the lock, which is outside of every <see cref="KeySpace"/>.</summary>
    public const string Prefix = "~locks/";

    public static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Work = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentQueue<LockHold> _holds = new();
    private volatile Keeper? _keeper;

    /// <summary>Gets the periods that have ended.</summary>
    public IReadOnlyCollection<LockHold> Holds => _holds;

    /// <summary>Completes when a client in a site has the lock. That client keeps it until the SDK reports that it is lost.</summary>
    public Task KeepIn(NetworkSite site)
    {
        var keeper = new Keeper(site, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        _keeper = keeper;
        return keeper.Acquired.Task;
    }

    /// <summary>Runs one client until it is stopped.</summary>
    public async Task Run(int number, CancellationToken stop)
    {
        var members = cluster.FindMembersNear(number);

        // This process reaches all members, also across a cut. A client that discovered the other site would rightly keep its lock.
        var options = new CoordinationClientOptions { DiscoverMembers = false };
        members.ToList().ForEach(member => options.Endpoints.Add(member.ClientUrl));
        await using var client = new CoordinationClient(options);
        var mutex = new DistributedMutex(client.Root, $"{Prefix}trial", new LockOptions { TimeToLive = TimeToLive });
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await using var handle = await mutex.AcquireAsync(stop);
                var keeps = _keeper is { } keeper && keeper.Site == members[0].Site && keeper.Acquired.TrySetResult();
                await Hold(number, handle, keeps ? FaultyCluster.RecoveryMax : Work, stop);
            }
            catch (Exception failure) when (failure is CoordinationException or OperationCanceledException)
            {
                // The client is cut off, or the trial has ended.
                await Pace.Take(Work, CancellationToken.None);
            }
        }
    }

    /// <summary>The period ends at the last time at which the SDK still reported the lock as held.</summary>
    private async Task Hold(int number, LockHandle handle, TimeSpan duration, CancellationToken stop)
    {
        var acquired = clock.Now;
        long? held = null;
        for (var now = acquired; !handle.IsLost && now < acquired + duration.Ticks && !stop.IsCancellationRequested; now = clock.Now)
        {
            held = now;
            await Pace.Take(LookInterval, CancellationToken.None);
        }

        if (held is { } until)
        {
            _holds.Enqueue(new LockHold("trial", number, acquired, until, handle.FencingToken.Value));
        }
    }

    private sealed record Keeper(NetworkSite Site, TaskCompletionSource Acquired);
}
