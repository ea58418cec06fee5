using System.Threading.Channels;
using Coordination.Api.Admission;
using Coordination.Partitioning.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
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
        var flood = Enumerable.Range(0, 100).Select(_ => _gate.WaitAsync(client: 1, Token)).ToList();
        var quiet = _gate.WaitAsync(client: 2, Token);

        await EndRound(milliseconds: 0);

        await Task.WhenAll([quiet, .. flood[..(QuotaMin - 1)]]);
        Assert.Equal(QuotaMin - 1, flood.Count(static call => call.IsCompleted));
    }

    [Fact]
    public async Task Aborted_calls_are_refused_and_use_no_quota()
    {
        Overload();
        var aborted = _gate.WaitAsync(client: 1, new CancellationToken(canceled: true));

        await EndRound(milliseconds: 0);

        await Assert.ThrowsAsync<RefusedException>(() => aborted);
        Assert.Equal(QuotaMin, Enter(1000));
    }

    [Fact]
    public async Task A_failed_round_opens_the_gate()
    {
        Overload();
        var waiting = _gate.WaitAsync(client: 1, Token);

        (await _rounds.Reader.ReadAsync(Token)).SetException(new InsufficientMemoryException());

        await waiting;
        Assert.Equal(1000, Enter(1000));
    }

    [Theory]
    [InlineData("/etcdserverpb.Lease/LeaseKeepAlive", false)]
    [InlineData("/coordination.v1.LockStreams/Attach", false)]
    [InlineData("/coordination.v1.Services/Heartbeat", false)]
    [InlineData("/v1/sessions/7/renew", false)]
    [InlineData("/v1/session/renew/7", false)]
    [InlineData("/v1/services/web/instances/1/heartbeat", false)]
    [InlineData("/livez", false)]
    [InlineData("/readyz/linearizable_read", false)]
    [InlineData("/grpc.health.v1.Health/Check", false)]
    [InlineData("/v1/kv/a/renew", true)]
    [InlineData("/etcdserverpb.KV/Txn", true)]
    [InlineData("/v1/health/service/web", true)]
    public void Renewals_and_probes_never_wait(string path, bool waits)
    {
        var http = new DefaultHttpContext { Request = { Path = path } };
        http.Features.Set<IHttpRequestLifetimeFeature>(new HttpRequestLifetimeFeature());
        Overload();

        Assert.Equal(waits, !_gate.EnterAsync(http.Features).IsCompleted);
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
