using System.Collections.Concurrent;

namespace Coordination.Transport.Hosting;

/// <summary>
/// Allows one open stream from each peer. After a network failure a peer reconnects long before its old connection times out here. The new
/// stream ends the old one, which keeps messages in order. Thread-safe.
/// </summary>
internal sealed class InboundStreams
{
    private readonly ConcurrentDictionary<MemberId, InboundStream> _streams = [];

    /// <summary>Gets the open streams.</summary>
    public IEnumerable<InboundStream> All => _streams.Values;

    /// <summary>Serves a stream until it ends or the same peer opens a new one.</summary>
    public async Task ServeAsync(MemberId sender, Func<InboundStream, Task> serve, CancellationToken cancellation)
    {
        using var stream = new InboundStream(cancellation);
        InboundStream? before = null;
        _streams.AddOrUpdate(sender, stream, (_, older) =>
        {
            before = older;
            return stream;
        });
        try
        {
            if (before is not null)
            {
                await before.EndAsync().ConfigureAwait(false);
            }

            await serve(stream).ConfigureAwait(false);
        }
        finally
        {
            _streams.TryRemove(KeyValuePair.Create(sender, stream));
        }
    }

    /// <summary>Returns the open stream of a peer, or null if there is none.</summary>
    public InboundStream? Find(MemberId sender) => _streams.GetValueOrDefault(sender);
}
