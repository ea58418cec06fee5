using System.IO.Pipelines;
using System.Runtime.CompilerServices;

namespace Coordination.Server.Listening.Turns;

/// <summary>
/// The input of one connection. A burst needs a turn, and keeps it until all its bytes were read. A single small request or renewal
/// waits only for earlier data on the same connection. Supports one reader. The heartbeat can run on another thread.
/// </summary>
/// <param name="transport">The bytes of the socket.</param>
/// <param name="turns">The turns of the member.</param>
/// <param name="countWaiting">Returns the number of bytes in the socket. It costs a system call.</param>
internal sealed class TurnReader(PipeReader transport, ReadTurns turns, Func<int> countWaiting) : PipeReader, IDisposable
{
    /// <summary>Fewer bytes hold only a few calls.</summary>
    public const int BurstBytesMin = 256;

    /// <summary>The transport offers the socket at least this much space, so a shorter read has emptied it.</summary>
    public const int FullReadBytesMin = 2 << 10;

    /// <summary>A turn ends after one to two seconds, even if its burst continues or its reader is blocked.</summary>
    private const int HeartbeatsPerTurn = 2;

    private readonly Lock _lock = new();
    private volatile SemaphoreSlim? _turn;
    private int _heartbeats;
    private bool _hadFullRead;
    private bool _isDisposed;

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var reading = transport.ReadAsync(cancellationToken);
        if (_turn is not null && !reading.IsCompleted && CountWaiting() == 0)
        {
            EndTurn();
        }

        var result = await reading;

        // The rest of a buffer is read again, and says nothing about the socket.
        _hadFullRead = result.Buffer.Length >= FullReadBytesMin || (_hadFullRead && _turn is not null);
        if (_turn is null && result.Buffer.Length >= BurstBytesMin)
        {
            await TakeTurnAsync(turns.For(CountWaiting()));
        }

        return result;
    }

    /// <inheritdoc/>
    public override bool TryRead(out ReadResult result) => transport.TryRead(out result);

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed) => transport.AdvanceTo(consumed);

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => transport.AdvanceTo(consumed, examined);

    /// <inheritdoc/>
    public override void CancelPendingRead() => transport.CancelPendingRead();

    /// <inheritdoc/>
    public override void Complete(Exception? exception = null) => transport.Complete(exception);

    /// <summary>Called by Kestrel's heartbeat, every second.</summary>
    public void OnHeartbeat()
    {
        if (_turn is not null && Interlocked.Increment(ref _heartbeats) >= HeartbeatsPerTurn)
        {
            EndTurn();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            EndTurn();
        }
    }

    private int CountWaiting() => _hadFullRead ? countWaiting() : 0;

    private async Task TakeTurnAsync(SemaphoreSlim turn)
    {
        await turn.WaitAsync();
        lock (_lock)
        {
            (_heartbeats, _turn) = (0, turn);
            if (_isDisposed)
            {
                EndTurn();
            }
        }
    }

    private void EndTurn()
    {
        lock (_lock)
        {
            _turn?.Release();
            _turn = null;
        }
    }
}
