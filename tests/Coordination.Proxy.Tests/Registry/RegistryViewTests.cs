using System.Text.Json;
using Coordination.Proxy.Tests.Routing;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy.Tests.Registry;

public sealed class RegistryViewTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly RegistryView _view;

    public RegistryViewTests()
    {
        _view = Make();
    }

    [Fact]
    public void Each_registry_only_changes_its_own_services()
    {
        _view.Load("", "orders/1");
        _view.Load("west", "orders/1", "orders/2");
        _view.Load("", "carts/1");

        Assert.Equal(["carts/1", "orders@west/1", "orders@west/2"], Known());
    }

    [Fact]
    public async Task A_change_replaces_only_its_service_and_the_view_shares_it_with_the_copy()
    {
        var copy = _view.CopyOf("west");
        _view.Load("west", "orders/1", "carts/1");
        var before = _view.Content.Services;
        await using var updates = copy.UpdatesAsync(TestContext.Current.CancellationToken)
            .GetAsyncEnumerator(TestContext.Current.CancellationToken);
        await updates.MoveNextAsync();

        // A slow reader gets both changes as one.
        foreach (var key in (string[])["services/orders/2", "services/orders/3"])
        {
            copy.Apply(PrefixChange.First([new KeyValue(key, """{"address":"a"}""", 2, 2, 1, default)], revision: 2), isFirst: false);
        }

        await updates.MoveNextAsync();
        _view.Update(updates.Current);

        Assert.Equal((false, "orders@west"), (updates.Current.IsReload, Assert.Single(updates.Current.Services)));
        Assert.Equal(["carts@west/1", "orders@west/1", "orders@west/2", "orders@west/3"], Known());
        Assert.Same(before["carts@west"], _view.Content.Services["carts@west"]);
        Assert.Same(copy.Current.Services["orders@west"], _view.Content.Services["orders@west"]);
    }

    [Fact]
    public void A_service_of_the_first_registry_cannot_take_the_name_of_one_in_another()
    {
        _view.Load("west", "orders/1");
        _view.Load("", "orders@west/2");

        Assert.Equal(["orders@west/1"], Known());
    }

    [Fact]
    public void Invalid_instances_in_the_state_file_of_an_earlier_release_are_left_out()
    {
        _view.Restore(RegistrySnapshot.Empty.WithInstances(
        [
            Sample.Instance("a", "1"), Sample.Instance("a", "2") with { Address = "not a host" },
            Sample.Instance("a", "3") with { Port = 70_000 },
        ]));

        Assert.Equal(["a/1"], Known());
    }

    [Theory]
    [InlineData(7UL, 3)]
    [InlineData(8UL, 500)]
    public void Lost_instances_are_kept_for_a_time_together_with_the_current_ones(ulong cluster, long revision)
    {
        _view.UpdateStore("", new StoreIdentity(7, 100));
        _view.Load("", "orders/1", "orders/2", "carts/1");
        _view.SetDocument(new StoredDocument(1, "{}"));
        var same = _view.DataLossToken("");

        Assert.True(_view.UpdateStore("", new StoreIdentity(cluster, revision)));
        Assert.True(same.IsCancellationRequested);
        _view.SetDocument(null);
        _view.Load("", "orders/2");

        Assert.Equal(["carts/1", "orders/1", "orders/2"], Known());
        Assert.Equal([("carts", "1"), ("orders", "1")], _view.Registries[0].Kept.Order());
        Assert.NotNull(_view.Known!.Value.Snapshot.Document);

        // An instance that registers again is no longer kept.
        _view.Register("orders/1", revision + 1);
        Assert.Equal([("carts", "1")], _view.Registries[0].Kept);

        _view.Change("", static copy => copy.EndKeeping(copy.Current.KeepsUntil!.Value));
        Assert.Equal(["orders/1", "orders/2"], Known());
        Assert.Null(_view.Registries[0].KeepsUntil);
        Assert.Null(_view.Known!.Value.Snapshot.Document);
    }

    [Theory]
    [InlineData("admin/1:80", true, false)]
    [InlineData("admin/1:80", false, false)]
    [InlineData("moved/1:80", false, false)]
    [InlineData("admin/1:81", true, true)]
    [InlineData("alias/1:80", true, true)]
    [InlineData("alias/1:80", false, true)]
    public void A_lost_instance_is_dropped_when_another_service_takes_its_address(string registered, bool isInFirstRead, bool isKept)
    {
        _view.UpdateStore("", new StoreIdentity(7, 100));
        _view.Load("", "web/1:80", "alias/1:80", "moved/1:82");
        _view.UpdateStore("", new StoreIdentity(8, 3));

        _view.Load("", isInFirstRead ? [registered] : []);
        if (!isInFirstRead)
        {
            _view.Register(registered);
        }

        Assert.Equal(isKept, Known().Contains("web/1"));
    }

    [Fact]
    public void Lost_rollouts_are_kept_as_long_as_lost_instances()
    {
        _view.UpdateStore("", new StoreIdentity(7, 100));
        _view.Load("", "orders/1");
        _view.SetRollouts([new RolloutSplit("orders", "1", "2", 0)]);

        _view.UpdateStore("", new StoreIdentity(7, 3));
        _view.SetRollouts([new RolloutSplit("carts", "1", "2", 5)]);
        _view.Load("");
        Assert.Equal(["carts", "orders"], _view.Known!.Value.Snapshot.Rollouts.Keys);

        _view.Change("", static copy => copy.EndKeeping(copy.Current.KeepsUntil!.Value));
        Assert.Equal(["carts"], _view.Known!.Value.Snapshot.Rollouts.Keys);
    }

    [Fact]
    public void Lost_instances_are_kept_when_a_watch_finds_the_loss_although_the_revision_is_higher()
    {
        _view.UpdateStore("", new StoreIdentity(7, 100));
        _view.Load("", "orders/1");
        var same = _view.DataLossToken("");

        _view.CopyOf("").RecordDataLoss();

        Assert.True(same.IsCancellationRequested);
        Assert.False(_view.UpdateStore("", new StoreIdentity(7, 3)));
        _view.Load("");
        Assert.Equal([("orders", "1")], _view.Registries[0].Kept);
    }

    [Fact]
    public void Removals_of_a_store_without_data_loss_apply_immediately()
    {
        _view.UpdateStore("", new StoreIdentity(7, 100));
        _view.Load("", "orders/1");

        Assert.False(_view.UpdateStore("", new StoreIdentity(7, 100)));
        Assert.False(_view.UpdateStore("", new StoreIdentity(7, 101)));
        _view.Load("");

        Assert.Empty(Known());
    }

    [Fact]
    public void Watch_events_during_a_store_check_are_not_taken_for_a_data_loss()
    {
        _view.UpdateStore("", new StoreIdentity(7, 100));
        var known = _view.CopyOf("").Current.Store;
        _view.Register("orders/1", 101);

        Assert.False(_view.CopyOf("").UpdateStore(new StoreIdentity(7, 100), known));
        Assert.Equal(new StoreIdentity(7, 101), _view.CopyOf("").Current.Store);

        // Of several concurrent checks, only one reports the data loss.
        known = _view.CopyOf("").Current.Store;
        Assert.True(_view.CopyOf("").UpdateStore(new StoreIdentity(7, 3), known));
        Assert.False(_view.CopyOf("").UpdateStore(new StoreIdentity(7, 3), known));
    }

    [Fact]
    public void A_data_loss_only_affects_its_own_registry()
    {
        _view.UpdateStore("", new StoreIdentity(7, 100));
        _view.UpdateStore("west", new StoreIdentity(9, 100));
        _view.Load("", "orders/1");
        _view.Load("west", "orders/1");

        Assert.True(_view.UpdateStore("west", new StoreIdentity(9, 1)));
        Assert.False(_view.UpdateStore("", new StoreIdentity(7, 101)));
        _view.Load("west");
        _view.Load("");

        Assert.Equal(["orders@west/1"], Known());
    }

    [Fact]
    public void Lost_instances_are_removed_after_the_keep_time()
    {
        _view.UpdateStore("", new StoreIdentity(7, 100));
        _view.Load("", "orders/1");
        _view.UpdateStore("", new StoreIdentity(7, 1));
        _time.Advance(TimeSpan.FromMinutes(10));

        _view.Load("");

        Assert.Empty(Known());
    }

    [Fact]
    public void The_state_file_applies_to_registries_that_have_not_responded()
    {
        var stored = RegistrySnapshot.Empty.WithInstances(
            [Sample.Instance("orders", "old"), Sample.Instance("orders@west", "old"), Sample.Instance("orders@gone", "old")]);
        _view.Load("", "orders/new");

        _view.Restore(stored);

        Assert.Equal(["orders/new", "orders@west/old"], Known());
    }

    [Theory]
    [InlineData(5, 1_800_000_000_000, true)]
    [InlineData(1_800_000_000_000, 1_800_000_060_000, true)]
    [InlineData(1_800_000_000_000, 1_800_000_000_020, false)]
    [InlineData(5, 1_000_000_005, false)]
    [InlineData(0, 1_800_000_000_000, false)]
    public void A_restore_with_raised_revisions_is_detected_by_the_term_in_the_state_file(ulong before, ulong after, bool isLoss)
    {
        _view.UpdateStore("", new StoreIdentity(7, 100) { Term = before });
        _view.Load("", "orders/1");
        var next = Make();
        next.Restore(StoredState.Of(_view.Known!.Value.Snapshot).ToSnapshot());

        Assert.Equal(isLoss, next.UpdateStore("", new StoreIdentity(7, 200) { Term = after }));
        Assert.False(next.UpdateStore("", new StoreIdentity(7, 201) { Term = after }));
    }

    [Fact]
    public void A_data_loss_while_the_proxy_was_stopped_is_detected_by_the_state_file()
    {
        _view.UpdateStore("", new StoreIdentity(7, 100));
        _view.Load("", "orders/1");
        var state = StoredState.Of(_view.Known!.Value.Snapshot);

        var next = Make();
        next.Restore(state.ToSnapshot());
        Assert.True(next.UpdateStore("", new StoreIdentity(7, 2)));
        next.Load("");

        Assert.Equal(["orders/1"], next.Known!.Value.Snapshot.Services.SelectMany(Names));

        // The kept instances survive another restart.
        var last = Make();
        last.Restore(StoredState.Of(next.Known!.Value.Snapshot).ToSnapshot());
        Assert.False(last.UpdateStore("", new StoreIdentity(7, 3)));
        last.Load("");
        Assert.Equal(["orders/1"], last.Known!.Value.Snapshot.Services.SelectMany(Names));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_instance_that_registers_after_a_data_loss_and_stops_unseen_is_not_kept(bool restarts)
    {
        _view.UpdateStore("", new StoreIdentity(7, 100));
        _view.Load("", "orders/lost", "orders/stopped");
        Assert.True(_view.UpdateStore("", new StoreIdentity(7, 2)));
        _view.Load("", "orders/stopped");
        var saved = JsonSerializer.Serialize(StoredState.Of(_view.Known!.Value.Snapshot), StateJson.Default.StoredState);
        var next = restarts ? Make() : _view;
        next.Restore(JsonSerializer.Deserialize(saved, StateJson.Default.StoredState)!.ToSnapshot());

        next.Load("");

        Assert.Equal(["orders/lost"], next.Known!.Value.Snapshot.Services.SelectMany(Names));
    }

    [Fact]
    public void A_service_without_instances_is_kept_for_the_configured_time()
    {
        var keep = RemovedService.KeepDefault;
        _view.Load("", "orders/1", "orders/2", "carts/1");
        _view.Deregister("orders/1");
        Assert.Empty(RemovedServices());
        _view.Deregister("orders/2");
        _view.Load("");
        Assert.Equal(["carts/1", "orders/2"], RemovedServices());

        // A service with new instances is normal again. When they are removed, its time starts from the beginning.
        _time.Advance(keep / 2);
        _view.Register("carts/3", 5);
        Assert.Equal(["orders/2"], RemovedServices());
        _view.Deregister("carts/3");

        _time.Advance(keep / 2);
        _view.DropRemovedServices();
        Assert.Equal(["carts/3"], RemovedServices());
        _time.Advance(keep / 2);
        _view.DropRemovedServices();
        Assert.Empty(RemovedServices());
    }

    private RegistryView Make()
    {
        var options = new CoordinationProxyOptions();
        options.Registries.Add(new RegistryOptions { Name = "west" });
        return new RegistryView(RegistryNames.Of("west"), Options.Create(options), _time);
    }

    private IEnumerable<string> RemovedServices() =>
        _view.Known!.Value.Snapshot.RemovedServices.SelectMany(service => service.Value.Instances.Keys.Select(id => $"{service.Key}/{id}"));

    private IEnumerable<string> Known() => _view.Known!.Value.Snapshot.Services.SelectMany(Names);

    private static IEnumerable<string> Names(
        KeyValuePair<string, System.Collections.Immutable.ImmutableSortedDictionary<string, ServiceInstance>> service) =>
        service.Value.Keys.Select(id => $"{service.Key}/{id}");
}
