using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace Coordination.Client;

/// <summary>
/// Closes the connections of a channel if they are silent while their address responds on a new one. That happens when a balancer hides a
/// frozen member, or a NAT gateway has dropped its state. Pings would need 15 seconds, because servers do not allow frequent ones. A slow
/// server or link keeps its connections, because it still sends bytes. Thread-safe.
/// </summary>
/// <param name="probe">A URL that the server answers from its memory. Any response counts.</param>
/// <param name="step">The silence before the probe here, before the probe on a new connection, and after that has succeeded.</param>
/// <param name="respondsElsewhere">Sends the probe on a new connection, and returns whether it got a response.</param>
internal sealed class SilenceGuard(Uri probe, TimeSpan step, Func<Task<bool>> respondsElsewhere) : DelegatingHandler
{
    /// <summary>The balancer can lead a new connection to the same member.</summary>
    private const int ProbesMax = 3;
    private const long NoRequest = -1;

    private readonly Lock _lock = new();
    private readonly HashSet<Connection> _open = [];
    private long _reads;
    private long _readsAtLastRequest = NoRequest;
    private int _isWatching;

    private long Reads => Volatile.Read(ref _reads);

    private bool IsUnanswered => Volatile.Read(ref _readsAtLastRequest) == Reads;

    /// <summary>Returns the stream of a new connection of the channel.</summary>
    public NetworkStream Observe(Socket socket)
    {
        var connection = new Connection(socket, this);
        lock (_lock)
        {
            _open.Add(connection);
        }

        return connection;
    }

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Volatile.Write(ref _readsAtLastRequest, Reads);
        if (Volatile.Read(ref _isWatching) == 0 && Interlocked.Exchange(ref _isWatching, 1) == 0)
        {
            _ = WatchAsync();
        }

        return base.SendAsync(request, cancellationToken);
    }

    private async Task WatchAsync()
    {
        do
        {
            try
            {
                var reads = Reads;
                if (await StaysSilentAsync(reads).ConfigureAwait(false))
                {
                    Interlocked.CompareExchange(ref _readsAtLastRequest, NoRequest, reads);
                    await CheckAsync(reads).ConfigureAwait(false);
                }
            }
            finally
            {
                Interlocked.Exchange(ref _isWatching, 0);
            }
        }
        while (IsUnanswered && Interlocked.Exchange(ref _isWatching, 1) == 0);
    }

    private async Task CheckAsync(long reads)
    {
        Connection[] silent;
        lock (_lock)
        {
            silent = [.. _open];
        }

        if (silent.Length == 0)
        {
            return;
        }

        using var ended = new CancellationTokenSource();
        var asking = ProbeHereAsync(ended.Token);
        var (isSilent, isAlive) = (await StaysSilentAsync(reads).ConfigureAwait(false), false);
        for (var probes = 0; isSilent && !isAlive && probes < ProbesMax; probes++)
        {
            isAlive = await respondsElsewhere().ConfigureAwait(false);

            // A server that was paused responds on both connections at about the same time.
            isSilent = await StaysSilentAsync(reads).ConfigureAwait(false) && !asking.IsCompleted;
        }

        if (isSilent && isAlive)
        {
            Array.ForEach(silent, static connection => connection.Dispose());
        }

        await ended.CancelAsync().ConfigureAwait(false);
        await asking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task ProbeHereAsync(CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, probe)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        (await base.SendAsync(request, cancellationToken).ConfigureAwait(false)).Dispose();
    }

    /// <summary>Uses the system clock, because tests can stop the injected one.</summary>
    private async Task<bool> StaysSilentAsync(long reads)
    {
        await Task.Delay(step, TimeProvider.System).ConfigureAwait(false);
        return Reads == reads;
    }

    private sealed class Connection(Socket socket, SilenceGuard guard) : NetworkStream(socket, ownsSocket: true)
    {
        [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var count = await base.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
            Interlocked.Increment(ref guard._reads);
            return count;
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing)
            {
                lock (guard._lock)
                {
                    guard._open.Remove(this);
                }
            }

            base.Dispose(disposing);
        }
    }
}
