using System.Text;
using Coordination.Replication.Tests.Watching;
using Coordination.Replication.Waiting;
using Coordination.Replication.Watching;
using Coordination.StateMachine;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.Replication.Tests.Waiting;

public sealed class WaiterTableTests
{
    private static readonly Func<ReadOnlySpan<byte>, bool> IsFlat = static name => !name.Contains((byte)'/');
    private static readonly string[] Prefixes = ["a/", "a/b/", "c/"];

    private readonly PartitionState _state = new(new HistoryStore());
    private readonly WaiterTable _table;

    public WaiterTableTests()
    {
        _table = new WaiterTable(_state.View);
        _state.Apply(1, 1, new LeaseGrantCommand(1, 60));
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void Each_waiter_knows_what_a_read_of_its_queue_shows(int seed)
    {
        var random = new Random(seed);
        List<Waiter> waiters = [];
        for (var step = 0; step < 3000; step++)
        {
            var key = Bytes($"{Prefixes[random.Next(3)]}{random.Next(8 * seed)}");
            Operation write = random.Next(2) == 0 ? Delete(key) : new PutOperation(key, default, Lease: Math.Min(1, random.Next(5)));
            Commit([write], hasEvents: random.Next(50) > 0);
            if (Read(KeyRange.OfKey(key)) is [var own])
            {
                var queue = Rules(Prefixes[random.Next(3)], random.Next(1, 4)) with { IsWaiterName = random.Next(2) == 0 ? IsFlat : null };
                waiters.Add(new Waiter(key) { Queue = queue, Token = own.CreateRevision });
            }

            foreach (var waiter in waiters)
            {
                var state = waiter.Update(_table)!.Value;
                Assert.Equal(Read(KeyRange.OfKey(waiter.Key.Span)) is [var found] ? found.ModRevision : 0, state.Key.ModRevision);
                Assert.True(waiter.Queue is null || state.HasTurn == (CountAhead(waiter) < waiter.Queue.Permits), $"step {step}");
                waiter.Queue = state.HasTurn ? null : waiter.Queue;
            }

            if (waiters.Count > 10 * seed && waiters[random.Next(waiters.Count)] is var leaving && waiters.Remove(leaving))
            {
                _table.Remove(leaving);
            }
        }

        waiters.ForEach(_table.Remove);
        Assert.True(_table.IsEmpty);
    }

    [Fact]
    public void A_release_wakes_only_the_holder_and_the_next_waiter()
    {
        var waiters = Enumerable.Range(0, 1000).Select(Enter).ToList();

        Commit([Delete(Bytes("a/0"))]);

        Assert.Equal(waiters[..2], waiters.Where(static waiter => waiter.IsWoken));
    }

    [Fact]
    public void A_waiter_has_no_state_until_its_revision_is_applied()
    {
        var waiter = new Waiter(Bytes("a/1")) { Queue = Rules("a/"), Token = 3, Revision = 3 };
        Assert.Null(waiter.Update(_table));
        Enter(0);
        Assert.False(waiter.IsWoken);

        Enter(1);

        Assert.Equal(new WaiterState(3, new KeyState(3, 3, 1)), waiter.Update(_table));
    }

    [Fact]
    public void A_queue_can_outgrow_the_limit_but_is_not_loaded_above_it()
    {
        Waiter[] first = [Enter(0), Enter(1)];
        Commit([.. Enumerable.Range(0, WaiterTable.LoadedKeysMax).Select(static i => new PutOperation(Bytes($"a/data-{i}"), default))]);
        var last = Enter(2);

        Array.ForEach([.. first, last], _table.Remove);

        Assert.False(_table.Check(last, out _));
    }

    [Fact]
    public void Tries_scan_a_name_with_many_keys_only_once()
    {
        var visited = 0;
        var queue = Rules("a/") with { IsWaiterName = name => ++visited > 0 && IsFlat(name) };
        Commit([.. Enumerable.Range(0, 1000).Select(static i => new PutOperation(Bytes($"a/nested/{i}"), default, Lease: 1))]);

        for (var attempt = 0; attempt < 10; attempt++)
        {
            var (isFree, probe) = (attempt % 2 == 0, new Waiter(Bytes("a/2")) { Queue = queue });
            Commit([isFree ? Delete(Bytes("a/1")) : new PutOperation(Bytes("a/1"), default, Lease: 1)]);
            Assert.Equal(isFree, probe.Update(_table)!.Value.HasTurn);
            _table.Remove(probe);
        }

        Assert.InRange(visited, 1000, 1010);
    }

    [Fact]
    public void A_replica_that_stops_wakes_its_waiters_and_serves_none()
    {
        Waiter[] waiters = [Enter(0), Enter(1)];

        _table.Publish(view: null, writes: null);

        Assert.All(waiters, waiter => Assert.True(waiter.IsWoken && !_table.Check(waiter, out _)));
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static DeleteRangeOperation Delete(byte[] key) => new(KeyRange.OfKey(key));

    private static QueueRules Rules(string prefix, int permits = 1) => new(KeyRange.OfPrefix(Bytes(prefix)), permits, IsFlat);

    private Waiter Enter(int number)
    {
        Commit([new PutOperation(Bytes($"a/{number}"), default, Lease: 1)]);
        var waiter = new Waiter(Bytes($"a/{number}")) { Queue = Rules("a/"), Token = _state.View.Revision };
        waiter.Update(_table);
        return waiter;
    }

    private void Commit(Operation[] writes, bool hasEvents = true)
    {
        var revision = _state.Apply(_state.AppliedIndex + 1, 1, new TxnCommand(new TxnOperation([], writes, []))).Revision;
        _state.Commit();
        _table.Publish(_state.View, [new AppliedWrite(revision, hasEvents ? [.. _state.LastEvents] : []) { IsLarge = !hasEvents }]);
    }

    private IReadOnlyList<KeyValue> Read(KeyRange range)
    {
        _state.View.Read(new RangeOperation(range), out var result);
        return result.Items;
    }

    private int CountAhead(Waiter waiter) => Read(waiter.Queue!.Keys).Count(key => key.CreateRevision < waiter.Token
        && (waiter.Queue.IsWaiterName is null || (key.Lease != 0 && IsFlat(key.Key.AsSpan(waiter.Queue.Keys.Start.Length)))));

    /// <summary>Checks its state only after a wake-up.</summary>
    private sealed class Waiter(byte[] key) : TableWaiter(key)
    {
        private WaiterState? _state;

        public bool IsWoken { get; private set; } = true;

        public override void Wake() => IsWoken = true;

        public WaiterState? Update(WaiterTable table)
        {
            Assert.True(!IsWoken || table.Check(this, out _state));
            IsWoken = false;
            return _state;
        }
    }
}
