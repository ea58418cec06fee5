using Coordination.Recipes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Orleans.Tests.Activations;

/// <summary>Recipes in a grain that has the client as a parameter of its constructor.</summary>
public sealed class GrainRecipeTests(Stores stores, ScriptedSilo silo) : IClassFixture<ScriptedSilo>
{
    /// <summary>Nothing expires during a test.</summary>
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);

    private readonly string _prefix = $"{stores.NewName()}/";

    private static CancellationToken Token => Stores.Token;

    private CoordinationNamespace Outside => silo.Client.InNamespace(_prefix);

    [Fact]
    public async Task Deactivation_releases_everything_that_the_grain_holds()
    {
        var grain = await silo.RunAsync(async grain =>
        {
            var store = StoreOf(grain);
            var options = new LockOptions { TimeToLive = Long };
            await new DistributedMutex(store, "mutex", options).AcquireAsync();
            await new DistributedSemaphore(store, "semaphore", 2, options).AcquireAsync();
            await new Election(store, "election", new ElectionOptions { TimeToLive = Long }).CampaignAsync("grain");
            await new MemberGroup(store, "group").JoinAsync("grain", "here", Long);
            await new ServiceRegistry(store).RegisterAsync(NewInstance(), new RegistrationOptions { TimeToLive = Long });
            var session = await store.Leases.OpenSessionAsync(Long);
            await store.KeyValues.PutAsync("own", "value", new PutOptions { Lease = session.Id });
            await grain.State.WriteStateAsync();
        });
        Assert.InRange((await ReadLeasedKeysAsync()).Count, 6, int.MaxValue);

        await ScriptedSilo.DeactivateAsync(grain);

        await Eventually.Holds(async () => await ReadLeasedKeysAsync() is []);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => new DistributedMutex(StoreOf(grain), "mutex").AcquireAsync(Token));
    }

    [Fact]
    public async Task Lock_is_held_during_the_grains_deactivation_and_released_without_its_delay()
    {
        var options = new LockOptions { TimeToLive = Long, LockDelay = TimeSpan.FromMinutes(1) };
        LockHandle? handle = null;
        var grain = await silo.RunAsync(
            new GrainScript(async grain => handle = await new DistributedMutex(StoreOf(grain), "lock", options).AcquireAsync())
            {
                OnDeactivate = _ => handle!.PutAsync("last", "written"),
            });

        await ScriptedSilo.DeactivateAsync(grain);

        await using var next = await new DistributedMutex(Outside, "lock", options).TryAcquireAsync(TimeSpan.FromSeconds(20), Token);
        Assert.NotNull(next);
        Assert.NotNull((await Outside.KeyValues.GetAsync("last", cancellationToken: Token)).KeyValue);
    }

    [Fact]
    public async Task Failed_activation_releases_its_lock()
    {
        var options = new LockOptions { TimeToLive = Long };

        await Assert.ThrowsAnyAsync<Exception>(() => silo.RunAsync(new GrainScript(static _ => Task.CompletedTask)
        {
            OnActivate = async grain =>
            {
                var handle = await new DistributedMutex(StoreOf(grain), "lock", options).AcquireAsync();
                await handle.PutAsync("held", "yes");
                throw new InvalidOperationException("The activation fails.");
            },
        }));

        Assert.NotNull((await Outside.KeyValues.GetAsync("held", cancellationToken: Token)).KeyValue);
        await Eventually.Holds(async () => await ReadLeasedKeysAsync() is []);
    }

    [Fact]
    public async Task Deactivation_ends_waits_and_watches_but_not_the_locks_of_others()
    {
        await using var held = await new DistributedMutex(Outside, "lock", new LockOptions { TimeToLive = Long }).AcquireAsync(Token);
        Task[] waits = [];
        var grain = await silo.RunAsync(grain =>
        {
            var store = StoreOf(grain);
            waits = [new DistributedMutex(store, "lock").AcquireAsync(), store.Watches.WatchAsync("none").CountAsync().AsTask()];
            return Task.CompletedTask;
        });
        await Eventually.Holds(async () => await ReadLeasedKeysAsync() is [_, _]);

        await ScriptedSilo.DeactivateAsync(grain);

        foreach (var wait in waits)
        {
            await Assert.ThrowsAsync<ObjectDisposedException>(() => wait.WaitAsync(Stores.WaitMax, Token));
        }

        await Eventually.Holds(async () => await ReadLeasedKeysAsync() is [var key] && key == held.Key);
    }

    [Fact]
    public async Task Grain_that_disposes_its_client_leaves_the_client_of_the_silo_open()
    {
        await silo.RunAsync(async grain =>
        {
            await new DistributedMutex(StoreOf(grain), "lock", new LockOptions { TimeToLive = Long }).AcquireAsync();
            await grain.Client.DisposeAsync();
        });

        await using var next = await new DistributedMutex(Outside, "lock").TryAcquireAsync(Stores.WaitMax, Token);
        Assert.NotNull(next);
    }

    [Fact]
    public async Task Work_of_a_leader_runs_on_the_scheduler_and_ends_before_the_leadership()
    {
        TaskCompletionSource<bool> started = new(), cancelled = new(), ended = new();
        LeaderService? service = null;
        var grain = await silo.RunAsync(grain =>
        {
            service = new LeaderService(new Election(StoreOf(grain), "election"), "grain", WorkAsync, NullLogger<LeaderService>.Instance);
            return service.StartAsync(CancellationToken.None);

            async Task WorkAsync(Leadership leadership, CancellationToken token)
            {
                using var registration = token.Register(() => cancelled.SetResult(grain.IsOnScheduler));
                started.SetResult(grain.IsOnScheduler);
                await cancelled.Task;
                await leadership.WriteAsync([Operation.Put("last", "written")], CancellationToken.None);
                ended.SetResult(grain.IsOnScheduler);
            }
        });
        Assert.True(await started.Task.WaitAsync(Stores.WaitMax, Token));

        await ScriptedSilo.DeactivateAsync(grain);

        Assert.All(await Task.WhenAll(cancelled.Task, ended.Task).WaitAsync(Stores.WaitMax, Token), Assert.True);
        await service!.ExecuteTask!.WaitAsync(Stores.WaitMax, Token);
        await Eventually.Holds(async () => await ReadLeasedKeysAsync() is []);
        service.Dispose();
    }

    [Fact]
    public async Task Callbacks_of_tokens_checks_and_changes_run_on_the_scheduler()
    {
        TaskCompletionSource<bool> lost = new(), replaced = new(), changed = new(), checkedAgain = new();
        LockHandle? handle = null;
        await silo.RunAsync(async grain =>
        {
            handle = await new DistributedMutex(StoreOf(grain), "lock").AcquireAsync();
            handle.LostToken.Register(() => lost.SetResult(grain.IsOnScheduler));

            var checks = 0;
            var check = new Check(() => _ = ++checks > 1 && checkedAgain.TrySetResult(grain.IsOnScheduler));
            var registry = new ServiceRegistry(StoreOf(grain));
            var registration = await registry.RegisterAsync(NewInstance(), new RegistrationOptions { Checks = [check] });
            registration.ReplacedToken.Register(() => replaced.SetResult(grain.IsOnScheduler));
            await registry.UpdateAsync("orders", "one", instance =>
            {
                changed.TrySetResult(grain.IsOnScheduler);
                return instance;
            });
        });

        await handle!.DisposeAsync();
        await using var other = await new ServiceRegistry(Outside).RegisterAsync(NewInstance(), cancellationToken: Token);

        Assert.All(
            await Task.WhenAll(lost.Task, replaced.Task, changed.Task, checkedAgain.Task).WaitAsync(Stores.WaitMax, Token), Assert.True);
    }

    private static ServiceInstance NewInstance() => new() { Service = "orders", Id = "one", Address = "127.0.0.1", Port = 8080 };

    private CoordinationNamespace StoreOf(ScriptedGrain grain) => grain.Client.InNamespace(_prefix);

    private async Task<List<Key>> ReadLeasedKeysAsync() =>
    [
        .. (await silo.Client.KeyValues.GetRangeAsync(KeyRange.Prefix(_prefix), cancellationToken: Token)).KeyValues
            .Where(static key => key.Lease != LeaseId.None).Select(key => new Key(key.Key.Bytes[_prefix.Length..])),
    ];

    private sealed class Check : HealthCheck
    {
        private readonly Action _run;

        public Check(Action run) => (_run, Interval) = (run, TimeSpan.FromMilliseconds(50));

        public override Task<HealthReport> CheckAsync(CancellationToken cancellationToken)
        {
            _run();
            return Task.FromResult(new HealthReport(InstanceHealth.Passing));
        }
    }
}
