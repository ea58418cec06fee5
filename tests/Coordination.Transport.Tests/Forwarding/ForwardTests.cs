using System.Collections.Concurrent;
using System.IO.Pipelines;
using Coordination.Raft.Identity;
using Coordination.Transport.Forwarding;
using Coordination.Transport.Links;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Transport.Tests.Forwarding;

public sealed class ForwardTests
{
    [Fact]
    public async Task Request_returns_the_peers_response()
    {
        await using var a = await TestMember.StartAsync(1);
        await using var b = await TestMember.StartAsync(2);
        b.Receiver.Answer = static (request, _) => ValueTask.FromResult(
            new ForwardAnswer(request.Partition.Value + request.Kind, request.Payload));
        await a.ConnectAsync(b.Id, b.Url);

        var result = await ForwardWhenOpenAsync(a, b.Id, Request(payload: 42));

        Assert.Equal((ForwardOutcome.Answered, 12u), (result.Outcome, result.Answer.Failure));
        Assert.Equal(42, NumberOf(result.Answer.Payload));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public async Task Requests_take_gRPC_if_the_peer_or_a_proxy_accepts_no_other_connection(bool isAnnounced, bool onlyHttp)
    {
        // A port that only serves HTTP does not answer the greeting, so the direct connection ends by the timeout.
        await using var a = await TestMember.StartAsync(TestMember.Options(1) with { HandshakeTimeout = TimeSpan.FromSeconds(2) });
        await using var b = await TestMember.StartAsync(TestMember.Options(2) with { AcceptsDirectConnections = isAnnounced });
        b.OnlyHttp = onlyHttp;
        await a.ConnectAsync(b.Id, b.Url);

        Assert.Equal(42, NumberOf((await ForwardWhenOpenAsync(a, b.Id, Request(payload: 42))).Answer.Payload));
    }

    [Fact]
    public async Task Concurrent_requests_can_be_answered_in_any_order()
    {
        const int Count = 500;
        await using var a = await TestMember.StartAsync(1);
        await using var b = await TestMember.StartAsync(2);
        ConcurrentStack<(ForwardRequest Request, TaskCompletionSource<ForwardAnswer> Answer)> waiting = [];
        var all = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await a.ConnectAsync(b.Id, b.Url);
        await ForwardWhenOpenAsync(a, b.Id, Request(0));
        b.Receiver.Answer = (request, _) =>
        {
            var answer = new TaskCompletionSource<ForwardAnswer>(TaskCreationOptions.RunContinuationsAsynchronously);
            waiting.Push((request, answer));
            if (waiting.Count == Count)
            {
                all.SetResult();
            }

            return new ValueTask<ForwardAnswer>(answer.Task);
        };

        var results = Enumerable.Range(0, Count).Select(i => Forward(a, b.Id, Request(i))).ToArray();
        await all.Task.InTime();
        Assert.Equal(Count, a.StatusOf(b.Id).ForwardsPending);
        while (waiting.TryPop(out var last))
        {
            last.Answer.SetResult(new ForwardAnswer(0, last.Request.Payload));
        }

        for (var i = 0; i < Count; i++)
        {
            Assert.Equal(i, NumberOf((await results[i].InTime()).Answer.Payload));
        }

        Assert.Equal(0, a.StatusOf(b.Id).ForwardsPending);
    }

    [Fact]
    public async Task A_request_without_a_connection_was_not_sent()
    {
        await using var a = await TestMember.StartAsync(1);
        await using var nowhere = new Relay();
        await a.Network.SetAsync(new MemberId(2), [nowhere.Url]);

        Assert.Equal(ForwardResult.NotSent, await Forward(a, new MemberId(2), Request(1)).InTime());
    }

    [Fact]
    public async Task Sent_requests_have_an_unknown_outcome_after_a_broken_connection()
    {
        await using var a = await TestMember.StartAsync(1);
        await using var b = await TestMember.StartAsync(2);
        await using var relay = new Relay(b.Url);
        await a.ConnectAsync(b.Id, relay.Url);
        await ForwardWhenOpenAsync(a, b.Id, Request(0));
        var seen = NeverAnswer(b);
        var first = Forward(a, b.Id, Request(1));
        await seen.Task.InTime();

        relay.Cut();

        Assert.Equal(ForwardResult.Unknown, await first.InTime());
        b.Receiver.Answer = static (request, _) => ValueTask.FromResult(new ForwardAnswer(0, request.Payload));
        await a.Log.NextAsync("is reachable");
        Assert.Equal(ForwardOutcome.Answered, (await ForwardWhenOpenAsync(a, b.Id, Request(2))).Outcome);
    }

    [Fact]
    public async Task Every_request_gets_its_own_outcome_despite_repeated_losses()
    {
        const int Burst = 50;
        var number = 0;
        await using var a = await TestMember.StartAsync(1);
        await using var b = await TestMember.StartAsync(2);
        await using var relay = new Relay(b.Url);
        ConcurrentDictionary<int, bool> carriedOut = [];
        b.Receiver.Answer = (request, _) =>
        {
            carriedOut[NumberOf(request.Payload)] = true;
            return ValueTask.FromResult(new ForwardAnswer(0, request.Payload));
        };
        await a.ConnectAsync(b.Id, relay.Url);
        for (var round = 0; round < 5; round++)
        {
            await ForwardWhenOpenAsync(a, b.Id, Request(-1));
            relay.CutAfter(3000 + (round * 1000));
            for (var isUp = true; isUp; number += Burst)
            {
                var results = await Task.WhenAll(
                    Enumerable.Range(number, Burst).Select(i => Forward(a, b.Id, Request(i)))).InTime();
                for (var i = 0; i < Burst; i++)
                {
                    var (outcome, answer) = results[i];
                    Assert.True(outcome != ForwardOutcome.Answered || NumberOf(answer.Payload) == number + i, "An answer went astray.");
                    Assert.False(outcome == ForwardOutcome.NotSent && carriedOut.ContainsKey(number + i), "A lie about a request.");
                    isUp &= outcome == ForwardOutcome.Answered;
                }
            }

            await a.Log.NextAsync("is reachable");
        }
    }

    [Fact]
    public async Task An_urgent_request_passes_those_that_wait_for_the_link()
    {
        await using var a = await TestMember.StartAsync(1);
        await using var b = await TestMember.StartAsync(2);
        await using var relay = new Relay(b.Url);
        await a.ConnectAsync(b.Id, relay.Url);
        await ForwardWhenOpenAsync(a, b.Id, Request(0));
        relay.Hold(DirectPurpose.Forwards, new TaskCompletionSource().Task);

        var waiting = Forward(a, b.Id, Request(1));
        var urgent = await ForwardWhenOpenAsync(a, b.Id, Request(2) with { IsUrgent = true });

        Assert.Equal(2, NumberOf(urgent.Answer.Payload));
        Assert.False(waiting.IsCompleted && (await waiting).Outcome == ForwardOutcome.Answered);
    }

    [Fact]
    public async Task A_request_that_has_waited_too_long_for_the_link_is_not_sent()
    {
        var time = new FakeTimeProvider();
        await using var member = await TestMember.StartAsync(1);
        var session = new ForwardSession(TestMember.Options(1), member.Receiver, new PeerCounters(), time);
        var outdated = session.SendAsync(Request(1), CancellationToken.None);
        time.Advance(TestMember.Options(1).ForwardWaitMax + TimeSpan.FromSeconds(1));
        var recent = session.SendAsync(Request(2), CancellationToken.None);

        Pipe requests = new(), answers = new();
        var running = session.RunAsync(
            new FramedWriter<RequestBatch>(requests.Writer.AsStream(), new FrameCounts()),
            new FramedReader<AnswerBatch>(answers.Reader.AsStream(), AnswerBatch.Parser, int.MaxValue, new FrameCounts()),
            TestContext.Current.CancellationToken);
        var sent = new FramedReader<RequestBatch>(requests.Reader.AsStream(), RequestBatch.Parser, int.MaxValue, new FrameCounts());
        await sent.MoveNext(TestContext.Current.CancellationToken);
        await answers.Writer.CompleteAsync();
        await running.InTime();
        session.End();

        Assert.Equal(2, NumberOf(Assert.Single(sent.Current.Requests).Payload.Memory));
        Assert.Equal((ForwardResult.NotSent, ForwardResult.Unknown), (await outdated, await recent));
    }

    [Fact]
    public async Task Requests_above_the_limit_are_not_sent()
    {
        await using var a = await TestMember.StartAsync(TestMember.Options(1) with { ForwardsMax = 2 });
        await using var b = await TestMember.StartAsync(2);
        await a.ConnectAsync(b.Id, b.Url);
        await ForwardWhenOpenAsync(a, b.Id, Request(0));
        NeverAnswer(b);

        var first = Forward(a, b.Id, Request(1));
        var second = Forward(a, b.Id, Request(2));

        Assert.Equal(ForwardResult.NotSent, await Forward(a, b.Id, Request(3)).InTime());
        Assert.False(first.IsCompleted || second.IsCompleted);
    }

    [Fact]
    public async Task Peer_limits_its_concurrent_requests()
    {
        await using var a = await TestMember.StartAsync(1);
        await using var b = await TestMember.StartAsync(TestMember.Options(2) with { ForwardedWorkMax = 2 });
        await a.ConnectAsync(b.Id, b.Url);
        await ForwardWhenOpenAsync(a, b.Id, Request(0));
        var working = 0;
        var most = 0;
        b.Receiver.Answer = async (request, _) =>
        {
            var now = Interlocked.Increment(ref working);
            most = Math.Max(most, now);
            await Task.Yield();
            Interlocked.Decrement(ref working);
            return new ForwardAnswer(0, request.Payload);
        };

        await Task.WhenAll(Enumerable.Range(0, 200).Select(i => Forward(a, b.Id, Request(i)))).InTime();

        Assert.InRange(most, 1, 2);
    }

    [Fact]
    public async Task Cancelled_call_frees_its_place()
    {
        await using var a = await TestMember.StartAsync(TestMember.Options(1) with { ForwardsMax = 1 });
        await using var b = await TestMember.StartAsync(2);
        await a.ConnectAsync(b.Id, b.Url);
        await ForwardWhenOpenAsync(a, b.Id, Request(0));
        var seen = NeverAnswer(b);
        using var impatience = new CancellationTokenSource();
        var first = a.Network.ForwardAsync(b.Id, Request(1), impatience.Token);
        await seen.Task.InTime();

        await impatience.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first.InTime());
        b.Receiver.Answer = static (request, _) => ValueTask.FromResult(new ForwardAnswer(0, request.Payload));

        Assert.Equal(2, NumberOf((await Forward(a, b.Id, Request(2)).InTime()).Answer.Payload));
    }

    [Fact]
    public async Task Failure_in_the_receiver_leaves_the_outcome_unknown()
    {
        await using var a = await TestMember.StartAsync(1);
        await using var b = await TestMember.StartAsync(2);
        await a.ConnectAsync(b.Id, b.Url);
        await ForwardWhenOpenAsync(a, b.Id, Request(0));
        b.Receiver.Answer = static (_, _) => throw new InvalidOperationException("A bug of the engine.");

        Assert.Equal(ForwardResult.Unknown, await Forward(a, b.Id, Request(1)).InTime());
        await a.Log.NextAsync("is not reachable");
    }

    /// <summary>Retries until the request is sent, because a link is connected shortly before its stream of requests is open.</summary>
    private static async Task<ForwardResult> ForwardWhenOpenAsync(TestMember from, MemberId to, ForwardRequest request)
    {
        while (true)
        {
            var result = await Forward(from, to, request).InTime();
            if (result.Outcome != ForwardOutcome.NotSent)
            {
                return result;
            }

            await Task.Yield();
        }
    }

    private static Task<ForwardResult> Forward(TestMember from, MemberId to, ForwardRequest request) =>
        from.Network.ForwardAsync(to, request, CancellationToken.None);

    private static TaskCompletionSource NeverAnswer(TestMember member)
    {
        var seen = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        member.Receiver.Answer = async (_, cancellation) =>
        {
            seen.TrySetResult();
            await new TaskCompletionSource().Task.WaitAsync(cancellation);
            return default;
        };
        return seen;
    }

    private static ForwardRequest Request(int payload) => new(new PartitionId(7), 5, BitConverter.GetBytes(payload));

    private static int NumberOf(ReadOnlyMemory<byte> payload) => BitConverter.ToInt32(payload.Span);
}
