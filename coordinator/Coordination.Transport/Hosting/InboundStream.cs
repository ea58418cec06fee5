using Coordination.Transport.Links;

namespace Coordination.Transport.Hosting;

/// <summary>An open stream from a peer.</summary>
internal sealed class InboundStream(CancellationToken cancellation) : IDisposable
{
    private readonly CancellationTokenSource _ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation);

    /// <summary>Gets the token that ends the stream.</summary>
    public CancellationToken Ending => _ending.Token;

    /// <summary>Gets the frames of the stream, if it is a direct connection.</summary>
    public FrameCounts Frames { get; } = new();

    /// <summary>Gets or sets the thread that reads the stream, if it has its own.</summary>
    public ReceivingThread? Thread { get; set; }

    /// <summary>Ends the stream. It can have ended before.</summary>
    public async Task EndAsync()
    {
        try
        {
            await _ending.CancelAsync().ConfigureAwait(false);
        }
        catch (ObjectDisposedException)
        {
            // The stream has just ended.
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _ending.Dispose();
}
