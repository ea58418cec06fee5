using System.Net;
using System.Net.Sockets;

namespace Coordination.Proxy;

/// <summary>A connection to an instance. It returns its place when it is closed.</summary>
internal class InstanceStream(Socket socket, ConnectionPlaces places) : NetworkStream(socket, ownsSocket: true)
{
    private int _isClosed;

    /// <summary>Takes a place and connects.</summary>
    /// <param name="instance">The address of the instance.</param>
    /// <param name="silenceMax">See <see cref="UpstreamSocket.ConnectAsync"/>.</param>
    /// <param name="create">Creates the stream.</param>
    /// <param name="cancellationToken">Cancels the attempt.</param>
    public static async ValueTask<InstanceStream> ConnectAsync(
        EndPoint instance, TimeSpan silenceMax, Func<Socket, ConnectionPlaces, InstanceStream> create, CancellationToken cancellationToken)
    {
        var places = ConnectionPlaces.Instances;
        if (!places.TryEnter())
        {
            throw new SocketException((int)SocketError.TooManyOpenSockets);
        }

        try
        {
            return create(await UpstreamSocket.ConnectAsync(instance, silenceMax, cancellationToken), places);
        }
        catch
        {
            places.Leave();
            throw;
        }
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        if (Interlocked.Exchange(ref _isClosed, 1) == 0)
        {
            places.Leave();
        }
    }
}
