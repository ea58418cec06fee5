using Coordination.Api.Locking;
using Coordination.Api.Locking.Writes;
using static Coordination.Api.Tests.Requests.ShortRequests;

namespace Coordination.Api.Tests.Locking;

public sealed class WriteQueueTests
{
    private const long Due = 4;

    private readonly WriteQueue _queue = new(mergedMax: 3);

    [Fact]
    public void A_handover_is_one_transaction()
    {
        Enter("a/3", canWait: true);
        Enter("a/4", canWait: true);
        Assert.Equal("", Take());

        Release("a/1");
        Assert.Equal("a/3 a/1", Take());
        _queue.OnEnded();
        Release("a/2");
        Assert.Equal("a/4 a/2", Take());
    }

    [Fact]
    public void A_write_waits_for_a_running_transaction_only_until_it_is_due()
    {
        Enter("a/1");
        Assert.Equal("a/1", Take());
        Array.ForEach(["b/1", "c/1", "d/1", "e/1"], Release);

        Assert.Equal("", Take(Due - 1));
        Assert.Equal("b/1 c/1 d/1, e/1", Take(Due));
    }

    [Fact]
    public void No_entry_overtakes_another_or_shares_a_revision_with_one_that_it_waits_for()
    {
        Enter("a/write/1", canWait: true, queue: "a/");
        Enter("a/read/2", canWait: true, queue: "a/write/");
        Enter("a/write/3", queue: "a/");

        Assert.Equal("a/write/1, a/read/2, a/write/3", Take());
    }

    private void Enter(string key, bool canWait = false, string? queue = null)
    {
        var request = Attached.Acquire(1, key).Acquire;
        request.Queue = queue is null ? request.Queue : Key(queue);
        _queue.Add(new QueuedWrite(new Acquisition(1, request, waiters: null!).CreateEntry(canWait)) { Due = Due });
    }

    private void Release(string key) => _queue.Add(new QueuedWrite(LockStep.CreateRelease(1, Key(key), token: 2)) { Due = Due });

    private string Take(long now = 0) => string.Join(
        ", ", (_queue.Take(now) ?? []).Select(batch => string.Join(' ', batch.Writes.Select(write => write.Step.Key.ToStringUtf8()))));
}
