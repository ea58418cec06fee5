using System.Threading.Channels;
using Coordination.Api.Admission;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Api.Tests.Admission;

public sealed class OverloadGateTests
{
    private const int QuotaMin = 4;

    private readonly FakeTimeProvider _time = new();
    private readonly Channel<TaskCompletionSource> _rounds = Channel.CreateUnbounded<TaskCompletionSource>();
    private readonly OverloadGate _gate;
    private bool _hasBacklog = true;

    public OverloadGateTests() => _gate = new OverloadGate(QuotaMin, () => _hasBacklog, WaitForRound, _time, NullLogger.Instance);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void A_pool_without_a_backlog_is_not_measured()
    {
        _hasBacklog = false;

        Assert.Equal(1000, Enter(1000));
        Assert.Equal(0, _rounds.Reader.Count);
    }

    [Fact]
    public async Task The_quota_falls_with_the_delay_and_grows_again()
    {
        Assert.Equal(1001, Enter(1001));
        await EndRound(milliseconds: 200);
        Assert.Equal(250, Enter(1000));
        await EndRound(milliseconds: 9000);
        Assert.Equal(QuotaMin, Enter(1000));

        for (var round = 0; round < 25; round++)
        {
            Enter(1000);
            await EndRound(milliseconds: 10);
        }

        Assert.Equal(1000, Enter(1000));
    }

    [Fact]
    public async Task A_quiet_client_overtakes_a_flood()
    {
        Overload();
        var flood = Enumerable.Range(0, 100).Select(_ => _gate.WaitAsync(client: 1, Priority.Normal, Token)).ToList();
        var quiet = _gate.WaitAsync(client: 2, Priority.Normal, Token);

        await EndRound(milliseconds: 0);

        await Task.WhenAll([quiet, .. flood[..(QuotaMin - 1)]]);
        Assert.Equal(QuotaMin - 1, flood.Count(static call => call.IsCompleted));
    }

    [Fact]
    public async Task The_newest_open_handshakes_share_the_quota_with_calls()
    {
        Overload();
        var calls = Enumerable.Range(0, 100).Select(_ => _gate.WaitAsync(client: 1, Priority.Bulk, Token)).ToList();
        var handshakes = Enumerable.Range(0, 100).Select(_ => _gate.WaitForHandshakeAsync(Token)).ToList();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _gate.WaitForHandshakeAsync(new CancellationToken(canceled: true)));

        await EndRound(milliseconds: 0);

        await Task.WhenAll([.. calls[..(QuotaMin / 2)], .. handshakes[^(QuotaMin / 2)..]]).WaitAsync(TimeSpan.FromMinutes(1), Token);
        Assert.Equal(QuotaMin, calls.Concat(handshakes).Count(static turn => turn.IsCompleted));
    }

    [Fact]
    public async Task Aborted_calls_are_refused_and_use_no_quota()
    {
        Overload();
        var aborted = _gate.WaitAsync(client: 1, Priority.Normal, new CancellationToken(canceled: true));

        await EndRound(milliseconds: 0);

        await Assert.ThrowsAsync<RefusedException>(() => aborted);
        Assert.Equal(QuotaMin, Enter(1000));
    }

    [Fact]
    public async Task A_failed_round_opens_the_gate()
    {
        Overload();
        var waiting = _gate.WaitAsync(client: 1, Priority.Normal, Token);
        var handshake = _gate.WaitForHandshakeAsync(Token);

        (await _rounds.Reader.ReadAsync(Token)).SetException(new InsufficientMemoryException());

        await Task.WhenAll(waiting, handshake);
        Assert.Equal(1000, Enter(1000));
    }

    [Fact]
    public async Task A_release_overtakes_the_lists_of_its_own_client()
    {
        Overload();
        var lists = Enumerable.Range(0, 100).Select(_ => _gate.WaitAsync(client: 1, Priority.Bulk, Token)).ToList();
        var release = _gate.WaitAsync(client: 1, Priority.High, Token);

        await EndRound(milliseconds: 0);

        await Task.WhenAll([release, .. lists[..(QuotaMin - 1)]]).WaitAsync(TimeSpan.FromMinutes(1), Token);
    }

    [Theory]
    [InlineData("/etcdserverpb.Lease/LeaseKeepAlive", false)]
    [InlineData("/coordination.v1.LockStreams/Attach", false)]
    [InlineData("/coordination.v1.Services/Heartbeat", false)]
    [InlineData("/coordination.v1.Sessions/RenewSession", false)]
    [InlineData("/coordination.v1.Queues/Extend", false)]
    [InlineData("/grpc.health.v1.Health/Check", false)]
    [InlineData("/etcdserverpb.KV/Txn", true)]
    [InlineData("/etcdserverpb.KV/Put", false)]
    [InlineData("/v3lockpb.Lock/Lock", true)]
    public void Renewals_probes_and_small_puts_never_wait(string path, bool waits)
    {
        var memory = new ClientMemory(static _ => 1 << 20, TimeSpan.Zero, _time, NullLogger.Instance);
        using var ticket = new Ticket(memory, CallPolicies.Of(path), Entrance.Unary);
        Overload();

        Assert.Equal(waits, !ticket.WaitForTurnAsync(_gate, length: 1000).IsCompleted);
    }

    private int Enter(int calls) => Enumerable.Range(0, calls).Count(_ => _gate.TryEnter());

    private void Overload()
    {
        Assert.True(_gate.TryEnter());
        _time.Advance(TimeSpan.FromMilliseconds(101));
        Assert.False(_gate.TryEnter());
    }

    private Task WaitForRound()
    {
        var round = new TaskCompletionSource();
        _rounds.Writer.TryWrite(round);
        return round.Task;
    }

    private async Task EndRound(int milliseconds)
    {
        _time.Advance(TimeSpan.FromMilliseconds(milliseconds));
        (await _rounds.Reader.ReadAsync(Token)).SetResult();
        await _rounds.Reader.WaitToReadAsync(Token);
    }
}
