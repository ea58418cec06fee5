using Coordination.Replication.Leases;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Store;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Replication.Tests.Leases;

/// <summary>Follows one lease through the timers of three replicas that lead in turn.</summary>
public sealed class LeaderChangeTests
{
    private const int Ttl = 30;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _time = new();
    private readonly LeaseTimers[] _replicas;
    private StoredLease _stored = new(1, Ttl, 0);
    private LeaseTimers _leader;
    private int _entries;

    public LeaderChangeTests()
    {
        _replicas = [new(_time, Second), new(_time, Second), new(_time, Second)];
        _leader = _replicas[0];
    }

    [Theory]
    [InlineData(200, true)]
    [InlineData(25, true)]
    [InlineData(50, false)]
    [InlineData(9, false)]
    [InlineData(2, false)]
    public void Abandoned_lease_expires_although_the_leader_keeps_changing(int ticksPerLeader, bool crashes)
    {
        var ticks = 0;
        do
        {
            if (ticks % ticksPerLeader == 0)
            {
                Elect(ticks / ticksPerLeader % 3, crashes);
            }
        }
        while (++ticks < 10_000 && !Tick());

        // Checkpoints have whole seconds. With shorter leaderships, each replica counts only its own.
        Assert.InRange(ticks / 10, Ttl, ticksPerLeader < 10 ? _replicas.Length * Ttl : 1.3 * Ttl);
    }

    [Fact]
    public void Lease_never_expires_within_its_ttl_after_a_renewal()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            Apply([new LeaseRemaining(1, 0)]);
            Elect(0, isRestarted: false);
            var promised = _time.GetUtcNow().AddSeconds(Ttl);
            while (!Tick())
            {
                if (random.Next(2 + (seed % 50)) == 0)
                {
                    Elect(random.Next(3), isRestarted: random.Next(5) == 0);
                }

                promised = random.Next(200) == 0 && TryRenew() ? _time.GetUtcNow().AddSeconds(Ttl) : promised;
            }

            Assert.True(_time.GetUtcNow() >= promised, $"Seed {seed}");
        }
    }

    [Fact]
    public void Outage_does_not_count_and_a_renewed_lease_stays_out_of_the_log()
    {
        Elect(0, isRestarted: false);
        Survive(seconds: 9);
        _time.Advance(TimeSpan.FromHours(1));
        Elect(1, isRestarted: true);
        Survive(seconds: 21);
        Assert.True(TryRenew());

        var entries = _entries;
        Survive(seconds: Ttl - 1);
        Assert.Equal((entries, 0), (_entries, _stored.RemainingSeconds));
    }

    [Fact]
    public void Replica_does_not_resume_its_timer_after_a_snapshot()
    {
        Elect(0, isRestarted: false);
        Survive(seconds: 20);

        // The snapshot hides a renewal, which a new checkpoint has followed.
        _stored = _stored with { RemainingSeconds = Ttl };
        _leader.Replaced();
        Elect(0, isRestarted: false);

        Survive(seconds: Ttl);
    }

    [Fact]
    public void Restored_lease_stays_unconfirmed_through_leader_changes_and_expires_in_time()
    {
        _stored = StoredLease.Restored(1, Ttl);
        for (var replica = 0; replica < _replicas.Length; replica++)
        {
            Elect(replica, isRestarted: true);
            Survive(seconds: Ttl / _replicas.Length);
            Assert.True(_stored.IsUnconfirmed);
            Apply(_leader.TakeCheckpoints(Second));
            Assert.True(_stored.IsUnconfirmed);
        }

        // Each leader adds a second.
        Assert.Contains(Enumerable.Range(0, 10 * _replicas.Length), _ => Tick());
    }

    [Fact]
    public void One_renewal_confirms_a_restored_lease_permanently()
    {
        _stored = StoredLease.Restored(1, Ttl);
        Elect(0, isRestarted: true);

        Assert.True(TryRenew());

        Assert.False(_stored.IsUnconfirmed);
        Apply(_leader.TakeCheckpoints(Second));
        Elect(1, isRestarted: true);
        Survive(seconds: 9);
        Assert.InRange(_stored.RemainingSeconds, 1, Ttl);
    }

    private void Elect(int replica, bool isRestarted)
    {
        _leader.StopLeading();
        _leader = _replicas[replica] = isRestarted ? new LeaseTimers(_time, Second) : _replicas[replica];
        _leader.StartLeading([_stored], Second);
    }

    private void Survive(int seconds) => Assert.DoesNotContain(Enumerable.Range(0, 10 * seconds), _ => Tick());

    /// <summary>Returns whether the lease has expired.</summary>
    private bool Tick()
    {
        _time.Advance(Second / 10);
        _leader.OnTick(ulong.MaxValue, 0, 0);
        List<long> due = [];
        _leader.TakeDue(due, 1);
        Apply(_leader.TakeInheritedCheckpoints(1));
        return due.Count > 0;
    }

    private bool TryRenew()
    {
        var renewal = _leader.RenewAsync(1).AsTask();
        Apply(_leader.TakeCheckpointResets());
        return renewal.IsCompleted;
    }

    private void Apply(IReadOnlyList<LeaseRemaining> checkpoints)
    {
        if (checkpoints is [var only])
        {
            _entries++;
            _stored = _stored with { RemainingSeconds = only.Seconds };
            Array.ForEach(_replicas, replica => replica.Checkpointed(checkpoints));
        }
    }
}
