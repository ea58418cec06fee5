using Coordination.Api.Admission;
using Coordination.Partitioning.Memory;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Api.Tests.Admission;

public sealed class ConnectionStreamsTests
{
    /// <summary>A third of it holds the spare streams of five connections, but not of six.</summary>
    private const long Capacity = 3 * 550 * Cost.SpareStreamBytes;

    private readonly FakeTimeProvider _time = new();
    private readonly ClientMemory _memory;

    public ConnectionStreamsTests() => _memory = new ClientMemory(static _ => Capacity, TimeSpan.Zero, _time, NullLogger.Instance);

    [Fact]
    public void After_many_bursts_a_connection_keeps_its_streams_but_gets_no_more()
    {
        var busy = Crowd();
        using var late = new ConnectionStreams(_memory);

        Assert.Equal(90, Burst(busy[0], 90));
        Assert.Equal(2, Burst(late, 3));
        Assert.Equal(50, Burst(late, 50, Priority.Urgent));
    }

    [Fact]
    public void Refused_calls_do_not_raise_what_a_connection_gets()
    {
        Crowd();
        using var late = new ConnectionStreams(_memory);

        Assert.All(Enumerable.Range(0, 20), _ => Assert.Equal(2, Burst(late, 50)));
    }

    [Fact]
    public void Open_watches_do_not_count_against_a_connection()
    {
        using var watching = new ConnectionStreams(_memory);
        Assert.All(Enumerable.Range(0, 1_000), _ => Assert.True(watching.BeginCall(Priority.Normal)));
        Assert.Equal(0, _memory.SpareStreamBytes);
        PassPeriod(watching);
        Crowd();

        Assert.Equal(2, Burst(watching, 2));
    }

    [Fact]
    public async Task One_stream_begins_in_each_turn_while_the_member_has_too_many()
    {
        Crowd();
        using var late = new ConnectionStreams(_memory);

        Assert.True(late.TryBeginStream());
        Assert.False(late.TryBeginStream());
        await late.WaitForTurnAsync();
        Assert.True(late.TryBeginStream());
    }

    [Fact]
    public void A_single_burst_passes_in_one_turn_so_that_renewals_behind_it_are_not_delayed()
    {
        using var streams = new ConnectionStreams(new(static _ => 600 << 20, TimeSpan.Zero, _time, NullLogger.Instance));

        Assert.All(Enumerable.Range(0, 4_000), _ => Assert.True(streams.TryBeginStream()));
    }

    [Fact]
    public void Spare_streams_end_with_their_connection_or_after_two_periods()
    {
        var busy = Crowd();

        busy[0].Dispose();
        PassPeriod(busy);
        Assert.Equal(5 * 99 * Cost.SpareStreamBytes, _memory.SpareStreamBytes);
        PassPeriod(busy);
        Assert.Equal(0, _memory.SpareStreamBytes);
    }

    /// <summary>Returns how many of the calls were admitted. These end together, and the refused ones immediately.</summary>
    private static int Burst(ConnectionStreams streams, int calls, Priority priority = Priority.Normal)
    {
        var admitted = 0;
        for (var i = 0; i < calls; i++)
        {
            Assert.True(streams.TryBeginStream());
            if (streams.BeginCall(priority))
            {
                admitted++;
            }
            else
            {
                streams.EndCall();
            }
        }

        for (var i = 0; i < admitted; i++)
        {
            streams.EndCall();
        }

        return admitted;
    }

    private ConnectionStreams[] Crowd()
    {
        ConnectionStreams[] busy = [.. Enumerable.Range(0, 6).Select(_ => new ConnectionStreams(_memory))];
        Assert.All(busy, static streams => Assert.Equal(100, Burst(streams, 100)));
        return busy;
    }

    private void PassPeriod(params ConnectionStreams[] connections)
    {
        _time.Advance(TimeSpan.FromSeconds(5));
        Array.ForEach(connections, static streams => streams.Expire());
    }
}
