using Coordination.Api.Timelines;
using Coordination.Replication.Leases;
using Coordination.StateMachine.Commands;
using Google.Protobuf;

namespace Coordination.Api.Tests.Timelines.Recording;

public sealed class LockRecorderTests
{
    private const string Name = "locks/a";

    private readonly RecordedReplica _replica = new();

    [Fact]
    public void A_hold_begins_when_the_previous_one_ends_and_waiters_have_none()
    {
        var (first, second, third) = (_replica.Enter(Name, 1, "shop.1"), _replica.Enter(Name, 2), _replica.Enter(Name, 3));
        _replica.Release(Name, 2, second);
        _replica.Release(Name, 1, first, "shop.1");

        var entries = _replica.Read(Name).Entries;

        Assert.Equal([(third, ""), (first, "released")], entries.Select(static entry => (entry.FencingToken, entry.Reason)));
        Assert.Equal(("2026-01-31T00:00:02.000Z", "2026-01-31T00:00:08.000Z"), (entries[1].Start, entries[1].End));
        Assert.Equal((entries[1].End, ""), (entries[0].Start, entries[0].End));
        Assert.True(entries[1] is { Application: "shop", User: "shop.1", Host: "web", Process: "p1", Pid: 7 }, $"{entries[1]}");
    }

    [Theory]
    [InlineData("expire", null, "expired: its lease was not renewed")]
    [InlineData("revoke", "shop.1", "released")]
    [InlineData("revoke", "shop.2", "released")]
    [InlineData("revoke", "root", "removed by root")]
    [InlineData("release", "root", "removed by root")]
    [InlineData("delete", "shop.1", "removed by shop.1")]
    [InlineData("delete", null, "removed by another client")]
    [InlineData("overwrite", "root", "removed by root")]
    [InlineData("note", "shop.1", "failed: no space")]
    [InlineData("note", "shop.2", "released")]
    public void The_command_and_its_user_give_the_reason(string action, string? user, string expected)
    {
        var token = _replica.Enter(Name, 1, "shop.1");
        var note = new LeaseEndNote { Lease = 1, User = "shop.1", Ending = Ending.Failed, Detail = "no space" };

        Action end = action switch
        {
            "expire" => () => _replica.Apply(LeaseEndMarks.Expire(1)),
            "release" => () => _replica.Release(Name, 1, token, user),
            "delete" => () => _replica.Delete($"{Name}/1", user),
            "overwrite" => () => _replica.Put($"{Name}/1", "no lease", user: user),
            _ => () => _replica.Apply(new LeaseRevokeCommand(1), user),
        };
        if (action == "note")
        {
            Assert.Equal(token, _replica.Apply(LeaseEndMarks.WriteNote(note.ToByteArray())));
        }

        end();

        Assert.Equal([$"p1 7 on web: {expected}"], _replica.Describe(Name));
    }

    [Fact]
    public void An_expiry_is_not_called_a_release_while_a_member_has_an_earlier_release()
    {
        _replica.Host.MarksLeaseEnds = false;
        _replica.Enter(Name, 1);
        _replica.Apply(new LeaseRevokeCommand(1));

        Assert.Equal("lease_ended", _replica.Read(Name).Entries.Single().Reason);
    }

    [Fact]
    public void The_plain_deletion_of_etcds_clients_is_a_release()
    {
        _replica.Put("mutex/1", string.Empty, 1);
        _replica.Delete("mutex/1");

        Assert.Equal([": released"], _replica.Describe("mutex"));
    }

    [Fact]
    public void A_waiter_that_is_deleted_with_the_holder_has_no_hold()
    {
        _replica.Enter(Name, 1);
        _replica.Enter(Name, 2);
        _replica.Delete("locks/", "root", isPrefix: true);

        Assert.Equal(["p1 7 on web: removed by root"], _replica.Describe(Name));
    }

    [Fact]
    public void Readers_hold_together_until_a_writer_waits()
    {
        _replica.Enter($"{Name}/read", 1);
        _replica.Enter($"{Name}/read", 2);
        _replica.Enter($"{Name}/write", 3);
        _replica.Enter($"{Name}/read", 4);
        _replica.Enter("locks/read", 5);
        _replica.Enter("locks/read", 6);

        Assert.Equal(["p1 7 on web: still held", "p2 7 on web: still held"], _replica.Describe(Name));
        Assert.Equal(["p5 7 on web: still held"], _replica.Describe("locks/read"));
    }

    [Fact]
    public void A_lock_can_have_the_suffix_of_an_elections_descriptions()
    {
        _replica.Enter("locks/card.holders", 1);

        Assert.Equal(["p1 7 on web: still held"], _replica.Describe("locks/card.holders"));
    }

    [Fact]
    public void A_further_holder_of_a_semaphore_counts_when_it_says_so()
    {
        _replica.Enter(Name, 1);
        _replica.Enter(Name, 2);
        _replica.Put($"{Name}/2", RecordedReplica.Process("p2", hasAcquired: true), 2);

        Assert.Equal(["p1 7 on web: still held", "p2 7 on web: still held"], _replica.Describe(Name));
    }

    [Fact]
    public void A_blocked_waiter_has_no_hold_until_it_has_acquired_the_lock()
    {
        var blocked = RecordedReplica.Process("p1")[..^1] + ""","blocked":true}""";
        _replica.Release(Name, 1, _replica.Put($"{Name}/1", blocked, 1));
        _replica.Put($"{Name}/1", blocked, 1);
        _replica.Enter(Name, 2);
        Assert.Empty(_replica.Describe(Name));

        _replica.Put($"{Name}/1", RecordedReplica.Process("p1", hasAcquired: true), 1);

        Assert.Equal(["p1 7 on web: still held"], _replica.Describe(Name));
        Assert.Equal("2026-01-31T00:00:07.000Z", _replica.Read(Name).Entries.Single().Start);
    }

    [Theory]
    [InlineData("locks/a", "locks/a")]
    [InlineData("elections/a", "elections/a.holders")]
    public void A_waiter_that_never_confirms_its_hold_may_have_died_before_its_turn(string name, string descriptions)
    {
        long[] leases = [1, 2, 3];
        Array.ForEach(leases, lease => _replica.Enter(name, lease));
        _replica.Apply(LeaseEndMarks.Expire(1));
        _replica.Apply(LeaseEndMarks.Expire(2));
        _replica.Put($"{descriptions}/3", RecordedReplica.Process("p3", hasAcquired: true), 3);
        _replica.Apply(LeaseEndMarks.Expire(3));

        Assert.Equal(
            ["", "it never confirmed the hold, so it may have stopped while it waited", ""],
            _replica.Read(name).Entries.Select(static entry => entry.Detail));
    }

    [Fact]
    public void A_leader_has_its_proposal_its_process_and_its_handover()
    {
        _replica.Put("elections/a/1", "first", 1);
        _replica.Record();
        _replica.Put("elections/a.holders/1", RecordedReplica.Process("p1"), 1);
        _replica.Put("elections/a/2", "second\u001b[2J", 2);
        _replica.Put("elections/a.succession/handover", """{"to":"2","accepted":true}""", 9);
        _replica.Apply(new LeaseRevokeCommand(1));
        _replica.Apply(new LeaseRevokeCommand(2));

        Assert.Equal(["p1 7 on web: handed over", "second [2J: released"], _replica.Describe("elections/a"));
        Assert.Equal("first", _replica.Read("elections/a").Entries[^1].Value);
        Assert.Empty(_replica.Describe("elections/a.holders"));
    }

    [Fact]
    public void A_handover_ends_with_the_last_candidate()
    {
        var first = _replica.Enter("elections/a", 1);
        _replica.Put("elections/a.succession/handover", """{"to":"2","accepted":true}""", 9);
        _replica.Release("elections/a", 1, first);
        _replica.Put("elections/a.succession/handover", """{"to":"4","accepted":true}""", 9);
        _replica.Release("elections/a", 3, _replica.Enter("elections/a", 3));

        Assert.Equal(["p1 7 on web: handed over", "p3 7 on web: released"], _replica.Describe("elections/a"));
    }

    [Fact]
    public void A_lock_that_was_free_and_is_held_again_outlasts_many_one_time_names()
    {
        _replica.Release(Name, 1, _replica.Enter(Name, 1));
        var token = _replica.Enter(Name, 2);
        for (var order = 0; order < 300; order++)
        {
            _replica.Release($"locks/order/{order}", 3, _replica.Enter($"locks/order/{order}", 3));
            _replica.Record();
        }

        _replica.Release(Name, 2, token);

        Assert.Equal(["p1 7 on web: released", "p2 7 on web: released"], _replica.Describe(Name));
    }
}
