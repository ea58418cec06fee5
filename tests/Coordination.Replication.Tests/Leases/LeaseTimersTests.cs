using Coordination.Replication.Leases;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Store;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Replication.Tests.Leases;

public sealed class LeaseTimersTests
{
    private readonly FakeTimeProvider _time = new();
    private LeaseTimers _timers;

    public LeaseTimersTests() => _timers = new LeaseTimers(_time, TimeSpan.FromSeconds(1));

    [Fact]
    public void Shortest_time_to_live_is_one_and_a_half_election_timeouts() => Assert.Equal(2, _timers.MinTtlSeconds);

    [Fact]
    public void Lease_is_due_after_its_time_to_live()
    {
        Lead();
        _timers.Granted(1, 10);
        Advance(9.9);
        Assert.Empty(Due());
        Assert.Equal(new LeaseRemainder(10, 0), _timers.FindRemaining(1));
        Advance(0.1);
        Assert.Equal([1L], Due());
        Assert.Empty(Due());
    }

    [Fact]
    public void Revoked_leases_leave_the_queue_and_the_others_still_expire()
    {
        Lead();
        _timers.Granted(1, 10);
        for (var id = 2; id < 10_000; id++)
        {
            _timers.Granted(id, 86_400);
            _timers.Revoked(id);
        }

        Assert.InRange(_timers.Queued, 1, 1100);
        Advance(10);
        Assert.Equal([1L], Due());
    }

    [Fact]
    public async Task Renewal_restarts_the_time_to_live()
    {
        Lead();
        _timers.Granted(1, 10);
        Advance(9);
        Assert.Equal(new LeaseRenewal(true, 10), await _timers.RenewAsync(1));
        Advance(9);
        Assert.Empty(Due());
        Advance(1);
        Assert.Equal([1L], Due());
    }

    [Fact]
    public void Batch_leaves_out_the_leases_whose_renewal_must_wait_for_the_log()
    {
        Assert.Empty(_timers.Renew([1]));
        _timers.StartLeading([new StoredLease(1, 10, 0), new StoredLease(2, 5, 0), new StoredLease(3, 600, 500)], TimeSpan.Zero);
        Advance(9);

        // The second one has expired, the third one has a checkpoint, and the fourth one does not exist.
        Assert.Equal([10, LeaseTimers.NotRenewed, LeaseTimers.NotRenewed, 0], _timers.Renew([1, 2, 3, 4]));
        Advance(9);
        Assert.Equal([2L], Due());
    }

    [Fact]
    public async Task Renewal_of_an_expired_lease_waits_for_its_revocation()
    {
        Lead();
        _timers.Granted(1, 10);
        Advance(10);
        var renewal = _timers.RenewAsync(1);
        Assert.False(renewal.IsCompleted);
        Assert.Equal([1L], Due());
        Assert.False(renewal.IsCompleted);
        _timers.Revoked(1);
        Assert.Equal(new LeaseRenewal(true, 0), await renewal);
        Assert.Equal(new LeaseRenewal(true, 0), await _timers.RenewAsync(1));
    }

    [Fact]
    public void Lease_is_due_again_after_its_revocation_was_rejected()
    {
        Lead();
        _timers.Granted(1, 10);
        _timers.Refused(1);
        Advance(10);
        Assert.Equal([1L], Due());
        Assert.Empty(Due());
        _timers.Refused(1);
        Assert.Equal([1L], Due());
        _timers.Revoked(1);
        _timers.Refused(1);
        Assert.Empty(Due());
    }

    [Fact]
    public async Task Pending_renewal_ends_when_the_replica_loses_its_leadership()
    {
        Lead();
        _timers.Granted(1, 10);
        Advance(10);
        var renewal = _timers.RenewAsync(1);
        _timers.StopLeading();
        Assert.False((await renewal).IsLeader);
        Assert.False((await _timers.RenewAsync(1)).IsLeader);
        Assert.Null(_timers.FindRemaining(1));
    }

    [Fact]
    public void New_leader_gives_every_lease_its_full_time_and_the_extension()
    {
        _timers.StartLeading([new StoredLease(1, 10, 0), new StoredLease(2, 100, 5)], TimeSpan.FromSeconds(1));
        Assert.Equal(11, _timers.FindRemaining(1)?.RemainingSeconds);
        Assert.Equal(6, _timers.FindRemaining(2)?.RemainingSeconds);
        Advance(6);
        Assert.Equal([2L], Due());
    }

    [Fact]
    public void Revocation_that_could_not_be_proposed_is_retried()
    {
        Lead();
        _timers.Granted(1, 10);
        Advance(10);
        Assert.Equal([1L], Due());
        _timers.Postpone(1);
        Assert.Equal([1L], Due());
    }

    [Fact]
    public void Number_of_due_leases_is_limited()
    {
        Lead();
        for (long id = 1; id <= 10; id++)
        {
            _timers.Granted(id, id);
        }

        Advance(10);
        var due = new List<long>();
        _timers.TakeDue(due, 4);
        Assert.Equal([1L, 2L, 3L, 4L], due);
        Assert.Equal([5L, 6L, 7L, 8L, 9L, 10L], Due());
    }

    [Theory]
    [InlineData(5, 1)]
    [InlineData(60, 55)]
    public void Mass_expiry_does_not_delay_another_lease(int massTtl, int secondsLater)
    {
        Lead();
        for (long id = 1; id <= 30_000; id++)
        {
            _timers.Granted(id, massTtl);
        }

        Advance(secondsLater + 0.1);
        _timers.Granted(-1, 5);
        Advance(5);

        // Each lease has so many keys that only two fit into a tick.
        var due = new List<long>();
        Assert.True(_timers.TakeDue(due, 1_000, static _ => 500));
        Assert.Contains(-1, due);
        Assert.Equal(29_999, Due().Count);
    }

    [Fact]
    public async Task Renewal_completes_when_the_checkpoint_is_removed()
    {
        Lead();
        _timers.Granted(1, 600);
        _timers.Granted(2, 60);
        Advance(100);
        Assert.Equal([new LeaseRemaining(1, 500)], _timers.TakeCheckpoints(TimeSpan.FromMinutes(5)));
        _timers.Checkpointed([new LeaseRemaining(1, 500)]);
        var first = _timers.RenewAsync(1);
        var second = _timers.RenewAsync(1);
        Assert.Equal([new LeaseRemaining(1, 0)], _timers.TakeCheckpointResets());
        Assert.Empty(_timers.TakeCheckpointResets());

        // Until then, the next leader would give the lease 500 seconds.
        Assert.False(first.IsCompleted);
        Assert.Empty(_timers.TakeCheckpoints(TimeSpan.FromMinutes(5)));
        _timers.Checkpointed([new LeaseRemaining(1, 0)]);
        Assert.Equal(new LeaseRenewal(true, 600), await first);
        Assert.Equal(new LeaseRenewal(true, 600), await second);
        var third = _timers.RenewAsync(1);
        Assert.True(third.IsCompleted);
        Assert.Equal(new LeaseRenewal(true, 600), await third);
    }

    [Fact]
    public async Task Renewal_that_waits_for_a_checkpoint_ends_when_the_replica_loses_its_leadership()
    {
        _timers.StartLeading([new StoredLease(1, 600, 5)], TimeSpan.Zero);
        var renewal = _timers.RenewAsync(1);
        Assert.False(renewal.IsCompleted);
        _timers.StopLeading();
        Assert.Equal(new LeaseRenewal(false, 0), await renewal);
    }

    [Fact]
    public async Task Removal_of_a_checkpoint_is_retried_if_it_could_not_be_proposed()
    {
        _timers.StartLeading([new StoredLease(1, 600, 5)], TimeSpan.Zero);
        var renewal = _timers.RenewAsync(1);
        _timers.Postpone(_timers.TakeCheckpointResets());
        Assert.Equal([new LeaseRemaining(1, 0)], _timers.TakeCheckpointResets());
        Assert.False(renewal.IsCompleted);
        _timers.Revoked(1);
        Assert.Equal(new LeaseRenewal(true, 0), await renewal);
    }

    [Fact]
    public void Longest_time_to_live_does_not_overflow()
    {
        Lead();
        _timers.Granted(1, LeaseTimers.TtlSecondsMax);
        Assert.Empty(Due());
        Assert.True(_timers.FindRemaining(1)?.RemainingSeconds > 1_000_000_000);
    }

    [Fact]
    public void Lease_with_a_reused_id_is_another_lease()
    {
        Lead();
        _timers.Granted(1, 10);
        _timers.Revoked(1);
        _timers.Granted(1, 20);
        Advance(10);
        Assert.Empty(Due());
        Advance(10);
        Assert.Equal([1L], Due());
    }

    [Theory]
    [InlineData("pause")]
    [InlineData("no majority")]
    [InlineData("stalled disk")]
    public void Stall_counts_as_half_an_election_timeout(string stall)
    {
        Lead();
        _timers.Granted(1, 10);
        Advance(3);
        if (stall == "pause")
        {
            _time.Advance(TimeSpan.FromSeconds(30));
        }
        else
        {
            Tick(30, tick => stall == "no majority" ? (7UL, 0UL, 0UL) : (tick, tick, 0UL));
        }

        Assert.Empty(Due());
        Advance(6.3);
        Assert.Empty(Due());
        Advance(0.3);
        Assert.Equal([1L], Due());
    }

    [Fact]
    public async Task Renewal_before_the_first_tick_after_a_pause_gives_the_full_time()
    {
        Lead();
        _timers.Granted(1, 10);
        _time.Advance(TimeSpan.FromSeconds(30));
        Assert.Equal(new LeaseRenewal(true, 10), await _timers.RenewAsync(1));
        Advance(10);
        Assert.Empty(Due());
        Advance(0.1);
        Assert.Equal([1L], Due());
    }

    [Fact]
    public void Lease_expires_in_time_on_a_leader_that_always_lags()
    {
        Lead();
        _timers.Granted(1, 10);
        Tick(10, static tick => (tick, tick + 1_000, tick));
        Assert.Equal([1L], Due());
    }

    [Fact]
    public void Lease_expires_although_the_leader_stalls_again_and_again()
    {
        Lead();
        _timers.Granted(1, 10);
        for (var stalls = 0; stalls < 20; stalls++)
        {
            _time.Advance(TimeSpan.FromSeconds(5));
            Advance(0.1);
        }

        Assert.Equal([1L], Due());
    }

    /// <summary>Seed 10 of the test site: a restored cluster had a leader seven seconds before it opened its client ports.</summary>
    [Fact]
    public void Time_before_the_client_ports_are_open_does_not_count()
    {
        var listening = new TaskCompletionSource();
        _timers = new LeaseTimers(_time, TimeSpan.FromSeconds(1)) { Listening = listening.Task };
        _timers.StartLeading([new StoredLease(1, 10, 0)], TimeSpan.FromSeconds(1));
        Advance(60);
        Assert.Empty(Due());

        listening.SetResult();
        Advance(10.5);
        Assert.Empty(Due());
        Advance(0.1);
        Assert.Equal([1L], Due());
    }

    private void Lead() => _timers.StartLeading([], TimeSpan.Zero);

    /// <summary>Lets time pass in which the leader is the only voter and serves.</summary>
    private void Advance(double seconds) => Tick(seconds, static _ => (ulong.MaxValue, 0, 0));

    private void Tick(double seconds, Func<ulong, (ulong Round, ulong Committed, ulong Applied)> progress)
    {
        for (var tick = 1UL; tick <= Math.Round(seconds * 10); tick++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(100));
            var (round, committed, applied) = progress(tick);
            _timers.OnTick(round, committed, applied);
        }
    }

    private List<long> Due()
    {
        var due = new List<long>();
        _timers.TakeDue(due, int.MaxValue);
        return due;
    }
}
