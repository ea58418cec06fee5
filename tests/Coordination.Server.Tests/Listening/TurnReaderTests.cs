using System.IO.Pipelines;
using Coordination.Server.Listening.Turns;

namespace Coordination.Server.Tests.Listening;

public sealed class TurnReaderTests : IDisposable
{
    private const int Full = TurnReader.FullReadBytesMin;
    private const int LongBurst = ReadTurns.ShortBytesMax + 1;

    private readonly ReadTurns _turns = new(turnsMax: 1);
    private readonly Client _first;
    private readonly Client _second;

    public TurnReaderTests() => (_first, _second) = (new(_turns), new(_turns));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _first.Dispose();
        _second.Dispose();
    }

    [Fact]
    public async Task A_burst_waits_until_the_one_before_it_was_read_completely()
    {
        await _first.SendAsync(Full, waiting: LongBurst);

        await _first.SendAsync(1, waiting: LongBurst);
        var next = _first.ReadAsync();
        Assert.Equal(0, _turns.For(LongBurst).CurrentCount);

        var second = _second.SendAsync(Full, waiting: LongBurst);
        await _first.WriteAsync(Full, waiting: 0);
        await next;
        Assert.False(second.IsCompleted);

        _ = _first.ReadAsync();
        await second.WaitAsync(Token);
    }

    [Fact]
    public async Task A_short_burst_keeps_its_turn_until_the_next_read_and_a_renewal_needs_none()
    {
        await _first.SendAsync(TurnReader.BurstBytesMin, waiting: 0);

        Assert.True(_second.SendAsync(TurnReader.BurstBytesMin - 1, waiting: 0).IsCompletedSuccessfully);
        var second = _second.SendAsync(TurnReader.BurstBytesMin, waiting: 0);
        Assert.False(second.IsCompleted);

        _ = _first.ReadAsync();
        await second.WaitAsync(Token);
    }

    [Theory]
    [InlineData(2 * Full, 0)]
    [InlineData(Full, ReadTurns.ShortBytesMax)]
    public async Task Short_bursts_pass_a_long_one(int bytes, int waiting)
    {
        await _first.SendAsync(Full, waiting: LongBurst);

        Assert.True(_second.SendAsync(bytes, waiting).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task An_endless_burst_loses_its_turn_at_the_second_heartbeat_and_waits_again()
    {
        await _first.SendAsync(Full, waiting: LongBurst);
        var second = _second.SendAsync(Full, waiting: LongBurst);

        _first.Reader.OnHeartbeat();
        Assert.True(_first.SendAsync(Full, waiting: LongBurst).IsCompletedSuccessfully);
        _first.Reader.OnHeartbeat();

        await second.WaitAsync(Token);
        Assert.False(_first.SendAsync(Full, waiting: LongBurst).IsCompleted);
    }

    [Fact]
    public async Task Connections_return_their_turns_even_if_they_end_while_waiting()
    {
        await _first.SendAsync(Full, waiting: LongBurst);
        var second = _second.SendAsync(Full, waiting: LongBurst);

        _second.Dispose();
        _first.Dispose();
        _first.Dispose();

        await second.WaitAsync(Token);
        Assert.Equal(1, _turns.For(LongBurst).CurrentCount);
    }

    private sealed class Client : IDisposable
    {
        private readonly Pipe _transport = new(new PipeOptions(useSynchronizationContext: false));
        private int _waiting;

        public Client(ReadTurns turns) => Reader = new(_transport.Reader, turns, () => _waiting);

        public TurnReader Reader { get; }

        /// <summary>Lets the transport receive bytes, and leaves more in the socket.</summary>
        public async Task WriteAsync(int bytes, int waiting)
        {
            _waiting = waiting;
            await _transport.Writer.WriteAsync(new byte[bytes], Token);
        }

        public async Task ReadAsync() => Reader.AdvanceTo((await Reader.ReadAsync(Token)).Buffer.End);

        public async Task SendAsync(int bytes, int waiting)
        {
            await WriteAsync(bytes, waiting);
            await ReadAsync();
        }

        public void Dispose() => Reader.Dispose();
    }
}
