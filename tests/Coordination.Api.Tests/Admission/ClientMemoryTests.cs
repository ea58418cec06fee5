using Coordination.Api.Admission;
using Coordination.Api.Applications;
using Coordination.Api.Calls;
using Coordination.Api.Recipes;
using Coordination.Api.Tests.Json;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.V1;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Api.Tests.Admission;

public sealed class ClientMemoryTests
{
    private const long Megabyte = 1_000_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(7);
    private static readonly Refusal Overloaded = Refusals.Overloaded("large requests and responses are in progress");

    private readonly FakeTimeProvider _time = new();
    private readonly ClientMemory _memory;

    public ClientMemoryTests() => _memory = new ClientMemory(static _ => 100 * Megabyte, Timeout, _time, NullLogger.Instance);

    [Fact]
    public void A_full_heap_keeps_the_streams_of_a_thousand_unfinished_requests()
    {
        var memory = new ClientMemory(static _ => 0, Timeout, _time, NullLogger.Instance) { TryAddStream = static (_, _, _) => false };

        Assert.Equal(1_000, Enumerable.Range(0, 2_000).Count(_ => memory.CanKeepStream(1)));
        _time.Advance(UnfinishedRequests.KeptTime);
        Assert.False(memory.CanKeepStream(1));
        _time.Advance(UnfinishedRequests.KeptTime);
        Assert.True(memory.CanKeepStream(1));
    }

    [Fact]
    public async Task A_large_read_waits_for_the_end_of_another_and_a_small_one_does_not()
    {
        using var first = Holding(50);
        using var second = Holding(0);

        var waiting = second.TakeAsync(50 * Megabyte).AsTask();
        using var small = Holding(1);
        Assert.False(waiting.IsCompleted);
        first.Dispose();
        await waiting;

        Assert.Equal(51 * Megabyte, _memory.UsedBytes);
    }

    [Fact]
    public async Task One_large_request_waits_for_room_in_the_heap_and_the_others_are_refused()
    {
        var hasRoom = false;
        var memory = new ClientMemory(static _ => 100 * Megabyte, Timeout, _time, NullLogger.Instance) { HasRoom = (_, _) => hasRoom };
        using Call first = new(memory), second = new(memory);

        var waiting = first.HoldOrWaitAsync(40 * Megabyte).AsTask();
        await Assert.ThrowsAsync<RefusedException>(() => second.HoldOrWaitAsync(40 * Megabyte).AsTask());
        Assert.False(waiting.IsCompleted);
        hasRoom = true;
        _time.Advance(TimeSpan.FromSeconds(1));
        await waiting;

        Assert.Equal(40 * Megabyte, memory.UsedBytes);
    }

    [Fact]
    public async Task The_watch_of_a_large_document_holds_its_size_until_it_ends()
    {
        const int DocumentBytes = 200_000;
        await using var api = await HttpApi.StartAsync();
        var service = new DocumentService(api.Client);
        await service.PutAsync(new() { Name = "large", Text = new string('a', DocumentBytes) });
        using var call = Holding(0);
        call.Enter();
        var stream = new ClosedStream(_memory);

        await Assert.ThrowsAsync<IOException>(
            () => service.WatchAsync(new() { Name = "large" }, stream, TestContext.Current.CancellationToken));

        Assert.Equal(DocumentBytes - Cost.RecipeWaitBytes, stream.UsedBytesAtWrite);
        Assert.Equal(0, _memory.UsedBytes);
    }

    [Fact]
    public void The_calls_of_an_application_leave_memory_for_the_watches_of_others()
    {
        var shop = new ApplicationAccount("shop", NullLogger.Instance);
        using Ticket first = new(_memory, CallPolicies.V2, Entrance.Http), second = new(_memory, CallPolicies.V2, Entrance.Http);
        using var other = Holding(0);
        using (first.OpenWatch(30 * Megabyte))
        {
            first.ChargeTo(shop);
            second.ChargeTo(shop);

            Assert.Throws<RefusedException>(() => second.OpenWatch(Megabyte));
            other.OpenWatch(30 * Megabyte).Dispose();
        }

        Assert.Equal(0, shop.WatchBytes);
        first.HoldRequest(40 * Megabyte);
        Assert.Throws<RefusedException>(() => second.HoldRequest(10 * Megabyte));
        other.HoldRequest(40 * Megabyte);
    }

    [Fact]
    public void Unread_responses_stop_only_their_own_connection_and_end_with_it()
    {
        var pool = System.Buffers.MemoryPool<byte>.Shared;
        using ConnectionBuffers stalled = new(_memory, pool, null), quiet = new(_memory, pool, null);
        using var small = quiet.Rent(4096);
        stalled.Rent(16 << 20).Dispose();
        Assert.False(stalled.HasBacklog);

        using (stalled.Rent(16 << 20))
        {
            Assert.Equal((true, false), (stalled.HasBacklog, quiet.HasBacklog));
            stalled.Dispose();
        }

        Assert.Equal(4096, _memory.BufferedBytes);
    }

    [Theory]
    [InlineData(0, 80, 0, StatusCode.ResourceExhausted, "memory of this member")]
    [InlineData(1, 70, 0, StatusCode.ResourceExhausted, "memory of this member")]
    [InlineData(50, 80, 0, StatusCode.ResourceExhausted, "memory of this member")]
    [InlineData(50, 40, 0, StatusCode.Unavailable, "watches are open")]
    [InlineData(50, 40, 500, StatusCode.ResourceExhausted, "watches are open")]
    public void A_response_can_be_retried_if_others_have_its_memory(int watches, int response, int limit, StatusCode code, string cause)
    {
        using var call = Holding(0);
        using var open = call.OpenWatch(watches * Megabyte);

        var refused = Assert.Throws<RefusedException>(() => call.Take(response * Megabyte));
        var request = new Protocol.Etcd.RangeRequest { Limit = limit };
        var status = ClientRefusals.Complete(EtcdErrors.Of(refused.Refusal), refused, request, new FeatureCollection());

        Assert.Equal(code, status.StatusCode);
        Assert.Contains(cause, status.Detail, StringComparison.Ordinal);
        Assert.StartsWith("coordination: the response is too large", status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wait_ends_with_the_request_timeout()
    {
        using var first = Holding(50);
        using var second = Holding(0);

        var waiting = second.TakeAsync(50 * Megabyte).AsTask();
        _time.Advance(Timeout);

        Assert.Equal(Overloaded, (await Assert.ThrowsAsync<RefusedException>(() => waiting)).Refusal);
    }

    [Fact]
    public async Task Calls_that_hold_results_do_not_wait_for_each_other()
    {
        using var first = Holding(30);
        using var second = Holding(30);

        var refused = await Assert.ThrowsAsync<RefusedException>(() => second.TakeAsync(30 * Megabyte).AsTask());

        Assert.Equal(MemoryRefusals.Busy, refused.Refusal);
    }

    [Fact]
    public async Task Large_requests_that_leave_no_memory_for_their_results_do_not_all_time_out()
    {
        using Call first = Holding(0), second = Holding(0);
        first.HoldRequest(40 * Megabyte);
        second.HoldRequest(40 * Megabyte);
        var (refused, served) = (first.TakeAsync(Megabyte).AsTask(), second.TakeAsync(Megabyte).AsTask());

        _time.Advance(TimeSpan.FromSeconds(1));

        var limited = refused.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
        Assert.Equal(Overloaded, (await Assert.ThrowsAsync<RefusedException>(() => limited)).Refusal);
        first.Dispose();
        await served;
    }

    [Fact]
    public void Only_a_stalled_call_is_aborted_and_only_when_its_memory_is_needed()
    {
        using var stalled = Holding(10);
        using var slow = Holding(20);
        using var working = Holding(30);
        stalled.OnWaiting();
        slow.OnWaiting();
        _time.Advance(ClientMemory.StallTime);
        slow.OnWaiting();

        using var other = Holding(5);
        Assert.False(other.TryTake(1_000 * Megabyte));
        Assert.False(stalled.IsAborted);
        Assert.False(other.TryTake(60 * Megabyte));

        Assert.Equal((true, false, false), (stalled.IsAborted, slow.IsAborted, working.IsAborted));
    }

    [Fact]
    public void Watches_at_their_limit_leave_memory_for_renewals_and_reads()
    {
        using var leaking = Holding(0);
        using var watches = leaking.OpenWatch(_memory.LimitOf(MemoryUse.Watch));

        Assert.Throws<RefusedException>(() => leaking.OpenWatch(1));
        Assert.Equal(Shortage.None, _memory.Take(new(MemoryUse.Result, 20 * Megabyte)));
        Assert.Equal(Shortage.None, _memory.Take(new(MemoryUse.Stream, Megabyte)));
    }

    [Fact]
    public void Work_that_outlives_its_call_leaks_no_memory()
    {
        var call = Holding(1);
        call.Dispose();

        call.Take(Megabyte);
        call.HoldResponse(Megabyte);

        Assert.Equal(0, _memory.UsedBytes);
    }

    private Call Holding(long megabytes)
    {
        var call = new Call(_memory);
        call.Take(megabytes * Megabyte);
        return call;
    }

    private sealed class Call(ClientMemory memory) : CallMemory(memory, copies: 1)
    {
        public bool IsAborted { get; private set; }

        public override void Abort() => IsAborted = true;
    }

    private sealed class ClosedStream(ClientMemory memory) : IServerStreamWriter<DocumentVersion>
    {
        public WriteOptions? WriteOptions { get; set; }

        public long UsedBytesAtWrite { get; private set; }

        public Task WriteAsync(DocumentVersion message, CancellationToken cancellationToken) => WriteAsync(message);

        public Task WriteAsync(DocumentVersion message)
        {
            UsedBytesAtWrite = memory.UsedBytes;
            throw new IOException("The client has disconnected.");
        }
    }
}
