namespace Coordination.Transport.Links;

/// <summary>
/// Counts the frames of a direct connection, and finds out whether it has lost bytes. TCP prevents that only up to the next proxy or
/// tunnel. Then the rest of the stream is read as part of one large frame, or nothing arrives any more, while the other connections to the
/// peer work. One thread reads and one writes; any thread can check.
/// </summary>
internal sealed class FrameCounts
{
    /// <summary>
    /// A frame of which fewer bytes arrive between two checks makes no progress. A large one can take long on a slow network.
    /// </summary>
    private const long ProgressBytesMin = 64 * 1024;

    /// <summary>The same limit for a frame whose end the peer has written, so that its length is plausible.</summary>
    private const long SlowProgressBytesMin = 1024;

    /// <summary>The number of checks that a slow frame can pause for, because TCP waits before it repeats lost packets.</summary>
    private const int PausesMax = 5;

    private readonly Lock _checking = new();
    private long _written;
    private long _read;
    private long _bytesRead;
    private long _bytesWritten;
    private long _frameEnd;
    private long _bytesPolled;
    private bool _wasInFrame;
    private long? _framePolled;
    private int _pausesLeft;
    private volatile Reading _reading;
    private long _readBefore;
    private long _bytesReadBefore;
    private bool _wasWaiting;

    /// <summary>What the reader does.</summary>
    private enum Reading
    {
        /// <summary>It processes a frame, and does not read.</summary>
        Nothing,

        /// <summary>It waits for the next frame.</summary>
        NextFrame,

        /// <summary>It has a part of a frame, and waits for the rest.</summary>
        RestOfFrame,
    }

    /// <summary>Gets the number of frames that were written.</summary>
    public long Written => Volatile.Read(ref _written);

    /// <summary>Gets the size of the frames that were written, or are being written.</summary>
    public long BytesWritten => Volatile.Read(ref _bytesWritten);

    /// <summary>Gets the number of bytes that have arrived without completing their frame.</summary>
    public long PartialBytes => Volatile.Read(ref _bytesRead);

    /// <summary>Gets a value that indicates whether the reader waits for the rest of a frame.</summary>
    public bool IsInFrame => _reading == Reading.RestOfFrame;

    /// <summary>Called with the size of a frame before it is written.</summary>
    public void OnWriting(int bytes) => Volatile.Write(ref _bytesWritten, _bytesWritten + bytes);

    /// <summary>Called with the size of a frame when its header has arrived.</summary>
    public void OnHeader(int bytes) => Volatile.Write(ref _frameEnd, _frameEnd + bytes);

    /// <summary>Called after a frame was written.</summary>
    public void OnWritten() => Volatile.Write(ref _written, _written + 1);

    /// <summary>Called before the reader waits for a frame.</summary>
    public void OnReading() => _reading = Reading.NextFrame;

    /// <summary>Called when a part of a frame has arrived.</summary>
    public void OnPart(int bytes)
    {
        Volatile.Write(ref _bytesRead, _bytesRead + bytes);
        _reading = Reading.RestOfFrame;
    }

    /// <summary>Called when a frame is complete.</summary>
    public void OnRead()
    {
        _reading = Reading.Nothing;
        Volatile.Write(ref _read, _read + 1);
    }

    /// <summary>
    /// Returns whether the network limits the connection: a frame was incomplete at this call and the previous one, and bytes arrive. One
    /// thread calls it, several times a second.
    /// </summary>
    public bool PollCongestion()
    {
        var (isInFrame, bytes) = (IsInFrame, PartialBytes);
        var isCongested = isInFrame && _wasInFrame && bytes - _bytesPolled >= SlowProgressBytesMin;
        _bytesPolled = isCongested || !isInFrame ? bytes : _bytesPolled;
        _wasInFrame = isInFrame;
        return isCongested;
    }

    /// <summary>
    /// Returns whether frames take about as long as the time between two calls, or longer. Unlike <see cref="PollCongestion"/>, it does
    /// not count a busy, fast link. One thread calls it, several times a second.
    /// </summary>
    public bool PollSlowFrames()
    {
        var before = _framePolled;
        _framePolled = IsInFrame ? Volatile.Read(ref _read) : null;
        return _framePolled - before <= 1;
    }

    /// <summary>
    /// Returns whether this side has waited for frames of the other side since the previous check, and none has arrived. Call it every few
    /// seconds.
    /// </summary>
    /// <param name="writtenByPeer">The number of frames that the other side has written; null if it is unknown.</param>
    /// <param name="bytesByPeer">The other side's <see cref="BytesWritten"/>; 0 if it is unknown.</param>
    public bool HasLost(long? writtenByPeer, long bytesByPeer = 0)
    {
        lock (_checking)
        {
            var read = Volatile.Read(ref _read);
            var bytesRead = Volatile.Read(ref _bytesRead);
            var isWaiting = _reading switch
            {
                Reading.RestOfFrame => true,
                Reading.NextFrame => writtenByPeer > read,
                _ => false,
            };
            var isPlausible = bytesByPeer > 0 && bytesByPeer >= Volatile.Read(ref _frameEnd);
            var bytesMin = isPlausible ? SlowProgressBytesMin : ProgressBytesMin;
            var hasProgress = read != _readBefore || bytesRead - _bytesReadBefore >= bytesMin;
            var hasLost = isWaiting && _wasWaiting && !hasProgress && _pausesLeft == 0;
            _pausesLeft = isPlausible && IsInFrame ? Math.Clamp(_pausesLeft + (hasProgress ? 1 : -1), 0, PausesMax) : 0;
            _wasWaiting = isWaiting;
            _readBefore = read;
            _bytesReadBefore = bytesRead;
            return hasLost;
        }
    }
}
