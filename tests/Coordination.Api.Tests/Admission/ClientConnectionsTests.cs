using Coordination.Partitioning.Memory;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Api.Tests.Admission;

public sealed class ClientConnectionsTests
{
    private const int Bytes = ClientMemory.SecuredConnectionBytes;
    private const int Capacity = 3_200 * Bytes;

    private readonly FakeTimeProvider _time = new();
    private readonly ClientMemory _memory;

    public ClientConnectionsTests() => _memory = new ClientMemory(static _ => Capacity, TimeSpan.Zero, _time, NullLogger.Instance);

    [Fact]
    public void A_watch_closes_the_connections_that_have_been_idle_longest_and_no_busy_one()
    {
        var all = Enumerable.Range(0, 2_400).Select(number => Open(number % 2 == 0 ? null : number)).ToList();
        Assert.DoesNotContain(all, static connection => connection.IsClosed);

        Assert.True(TryTake(MemoryUse.Watch, Bytes));

        var closed = all.Where(static connection => connection.IsClosed).ToList();
        Assert.InRange(closed.Count, 481, 600);
        Assert.Equal(all.Where(static connection => connection.IdleSince is not null).Take(closed.Count), closed);
    }

    [Fact]
    public void Connections_without_a_caller_go_before_older_ones_unless_they_are_new()
    {
        var known = Enumerable.Range(0, 1_000).Select(_ => Open(_time.GetTimestamp())).ToList();
        _time.Advance(TimeSpan.FromMinutes(1));
        var strangers = Enumerable.Range(0, 1_399).Select(_ => Open(_time.GetTimestamp())).ToList();
        _time.Advance(TimeSpan.FromMinutes(1));
        var recent = Open(_time.GetTimestamp());
        strangers.Append(recent).ToList().ForEach(static connection => connection.HasCaller = false);

        Assert.True(TryTake(MemoryUse.Watch, Bytes));

        Assert.Contains(strangers, static connection => connection.IsClosed);
        Assert.DoesNotContain([.. known, recent], static connection => connection.IsClosed);
    }

    [Fact]
    public void A_flood_of_watches_and_a_large_read_close_none_of_a_few_idle_connections()
    {
        var all = Enumerable.Range(0, 400).Select(number => Open(number)).ToList();

        Assert.Contains(Enumerable.Range(0, 3_200), _ => !TryTake(MemoryUse.Watch, Bytes));
        Assert.False(TryTake(MemoryUse.Result, Capacity));

        Assert.DoesNotContain(all, static connection => connection.IsClosed);
    }

    [Fact]
    public void Sessions_leave_memory_for_every_other_use_and_return_theirs()
    {
        var sessions = 0;
        while (TryTake(MemoryUse.Stream, Bytes) && _memory.TryBeginSession(Bytes))
        {
            sessions++;
        }

        Assert.Equal(2_240, sessions);
        Assert.True(TryTake(MemoryUse.Watch, Capacity / 10) && TryTake(MemoryUse.Result, Capacity / 10));
        _memory.EndSession((long)sessions * Bytes);
        _memory.Return(MemoryUse.Stream, (sessions + 1L) * Bytes);
        Assert.Equal(Capacity / 5, _memory.UsedBytes);
    }

    [Fact]
    public void A_read_closes_the_idle_connections_that_are_in_its_way_unless_it_can_never_fit()
    {
        var all = Enumerable.Range(0, 2_400).Select(number => Open(number)).ToList();

        Assert.False(TryTake(MemoryUse.Result, Capacity));
        Assert.DoesNotContain(all, static connection => connection.IsClosed);
        Assert.True(TryTake(MemoryUse.Result, Capacity / 3));
    }

    private bool TryTake(MemoryUse use, long bytes) => _memory.Take(new(use, bytes)) == Shortage.None;

    private Connection Open(long? idleSince)
    {
        var connection = new Connection(_memory, idleSince);
        Assert.True(TryTake(MemoryUse.Stream, Bytes));
        _memory.Connections.Add(connection);
        return connection;
    }

    private sealed class Connection(ClientMemory memory, long? idleSince) : IClientConnection
    {
        public long? IdleSince => idleSince;

        public bool HasCaller { get; set; } = true;

        public bool IsClosed { get; private set; }

        public void Close()
        {
            IsClosed = true;
            memory.Return(MemoryUse.Stream, Bytes);
        }
    }
}
