using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Consul.Tests;

public sealed class HeartbeatBatchesTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly HeartbeatBatches _batches;

    public HeartbeatBatchesTests() => _batches = new HeartbeatBatches(_time);

    [Fact]
    public async Task Heartbeats_wait_for_the_end_of_the_interval_only_while_there_are_many()
    {
        Task[] beats = [.. Enumerable.Range(0, 10).Select(_ => BeatAsync(Connect()))];
        Assert.Equal(HeartbeatBatches.BusyMin - 1, beats.Count(static beat => beat.IsCompleted));

        _time.Advance(HeartbeatBatches.Interval);
        await Task.WhenAll(beats);
        var next = BeatAsync(Connect());
        Assert.False(next.IsCompleted);

        _time.Advance(HeartbeatBatches.Interval);
        await next;
        Assert.True(BeatAsync(Connect()).IsCompletedSuccessfully);
    }

    [Fact]
    public void Heartbeats_that_follow_each_other_on_a_connection_do_not_wait()
    {
        var connection = Connect();

        Assert.All(Enumerable.Range(0, 100), _ => Assert.True(BeatAsync(connection).IsCompletedSuccessfully));
    }

    [Fact]
    public async Task Each_heartbeat_of_a_batch_gets_the_result_of_its_own_renewal()
    {
        Task[] others = [.. Enumerable.Range(0, 10).Select(_ => BeatAsync(Connect()))];
        var renewal = new TaskCompletionSource();
        var beat = _batches.RunAsync(Connect(), () => renewal.Task);

        _time.Advance(HeartbeatBatches.Interval);
        await Task.WhenAll(others);
        Assert.False(beat.IsCompleted);

        renewal.SetException(new TimeoutException());
        await Assert.ThrowsAsync<TimeoutException>(() => beat);
    }

    private static DefaultHttpContext Connect()
    {
        var http = new DefaultHttpContext();
        http.Features.Set<IConnectionItemsFeature>(new DefaultConnectionContext());
        return http;
    }

    private Task BeatAsync(HttpContext http) => _batches.RunAsync(http, static () => Task.CompletedTask);
}
