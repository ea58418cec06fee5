using Coordination.Partitioning.Memory;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Api.Tests.Admission;

public sealed class Http2ConnectionsTests
{
    private const int CountMax = 320;
    private const long Capacity = CountMax * Http2Connections.BytesEach;

    private readonly Http2Connections _connections = new(new FakeTimeProvider());

    [Fact]
    public void Busy_connections_keep_their_places_until_they_end()
    {
        var busy = Open(CountMax + 1, isIdle: false);

        Assert.Equal(CountMax, busy.Count);
        Assert.DoesNotContain(busy, static connection => connection.IsClosed);
        _connections.Remove(busy[0]);
        Assert.Single(Open(2, isIdle: false));
    }

    [Fact]
    public void Idle_connections_make_room_but_count_until_they_have_ended()
    {
        var idle = Open(10 * CountMax, isIdle: true);

        Assert.InRange(idle.Count, CountMax + 1, CountMax * 5 / 4);
        idle.FindAll(static connection => connection.IsClosed).ForEach(_connections.Remove);
        Assert.NotEmpty(Open(1, isIdle: false));
    }

    [Theory]
    [InlineData(CountMax / 4, Capacity / 4 * 3)]
    [InlineData(CountMax, Capacity / 16)]
    public void Calls_share_what_the_connections_leave_and_a_busy_connection_leaves_room_for_others(int connections, long bytes)
    {
        Open(connections, isIdle: false);
        _connections.AddCallBytes(bytes - 10);

        Assert.True(_connections.HasRoom(new(MemoryUse.Call, 10), Capacity));
        Assert.False(_connections.HasRoom(new(MemoryUse.Call, 11), Capacity));
        Assert.False(_connections.HasRoom(new(MemoryUse.Call, 10, SparedBytes: 1), Capacity));
    }

    /// <summary>Returns the connections that got a place.</summary>
    private List<Connection> Open(int count, bool isIdle) =>
        [.. Enumerable.Range(0, count).Select(number => new Connection(isIdle ? number : null))
            .Where(connection => _connections.TryAdd(connection, Capacity))];

    private sealed class Connection(long? idleSince) : IClientConnection
    {
        public long? IdleSince => idleSince;

        public bool HasCaller => true;

        public bool IsClosed { get; private set; }

        public void Close() => IsClosed = true;
    }
}
