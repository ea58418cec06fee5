using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Coordination.Server.Listening;

namespace Coordination.Server.Trust;

/// <summary>
/// Holds the peer ports of a machine that is no member yet. It sends <see cref="Proof"/> to each connection, so that the cluster can check
/// the address before it changes its members. It also notices members that call this address. Runs until it is disposed.
/// </summary>
internal sealed class PeerProbe : IAsyncDisposable
{
    private const int ProofBytes = 16;
    private const byte TlsHandshake = 22;
    private static readonly TimeSpan ExchangeMax = TimeSpan.FromSeconds(5);

    /// <summary>Members call a missing member at least once a second.</summary>
    private static readonly TimeSpan ListenFor = TimeSpan.FromSeconds(3);

    private readonly List<Socket> _listeners = [];
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource<IPAddress> _caller = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _accepting;

    /// <exception cref="NodeStartException">A port cannot be opened.</exception>
    public PeerProbe(IEnumerable<Uri> urls)
    {
        foreach (var url in urls)
        {
            try
            {
                _listeners.Add(new Socket(SocketType.Stream, ProtocolType.Tcp));
                _listeners[^1].Bind(ListenUrls.From(url));
                _listeners[^1].Listen();
            }
            catch (SocketException failure)
            {
                _listeners.ForEach(static listener => listener.Dispose());
                throw new NodeStartException(
                    $"The node cannot listen on {url.OriginalString}: {failure.Message}. Check that --address is an address of this "
                    + "machine, and stop what uses the port.",
                    failure);
            }
        }

        _accepting = Task.WhenAll(_listeners.Select(AcceptAsync));
    }

    public byte[] Proof { get; } = RandomNumberGenerator.GetBytes(ProofBytes);

    /// <summary>Returns why a URL does not lead to the probe with a proof; null if it does.</summary>
    public static Task<string?> FindProblemAsync(Uri url, ReadOnlyMemory<byte> proof) =>
        FindProblemAsync(url, received => proof.Span.SequenceEqual(received));

    /// <summary>Returns whether a URL leads to any probe. A member sends nothing before its caller does.</summary>
    public static async Task<bool> IsAtAsync(Uri url) => await FindProblemAsync(url, static _ => true) is null;

    /// <summary>Waits a few seconds for a caller that begins a TLS handshake, as members do. Returns its address, or null.</summary>
    public async Task<IPAddress?> FindCallerAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        await Task.WhenAny(_caller.Task, Task.Delay(ListenFor, time, cancellationToken));
        cancellationToken.ThrowIfCancellationRequested();
        return _caller.Task.IsCompleted ? await _caller.Task : null;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _listeners.ForEach(static listener => listener.Dispose());
        _stopping.Dispose();
    }

    private static async Task<string?> FindProblemAsync(Uri url, Func<byte[], bool> accepts)
    {
        using var limit = new CancellationTokenSource(ExchangeMax);
        try
        {
            await using var connection = await Client.Endpoint.ConnectAsync(
                new DnsEndPoint(url.IdnHost, url.Port), tls: null, url.IdnHost, limit.Token);
            var received = new byte[ProofBytes];
            await connection.ReadExactlyAsync(received, limit.Token);
            return accepts(received) ? null : "another program answers there";
        }
        catch (Exception failure) when (failure is SocketException or IOException or OperationCanceledException)
        {
            return failure is SocketException ? failure.Message : "no answer, or another program has that address";
        }
    }

    private async Task AcceptAsync(Socket listener)
    {
        while (true)
        {
            // A silent caller must not delay the others.
            _ = AnswerAsync(await listener.AcceptAsync(_stopping.Token));
        }
    }

    private async Task AnswerAsync(Socket connection)
    {
        using var owned = connection;
        using var limit = new CancellationTokenSource(ExchangeMax);
        try
        {
            var (caller, first) = (((IPEndPoint)connection.RemoteEndPoint!).Address, new byte[1]);
            await connection.SendAsync(Proof, limit.Token);
            if (await connection.ReceiveAsync(first, limit.Token) == 1 && first[0] == TlsHandshake)
            {
                _caller.TrySetResult(caller.IsIPv4MappedToIPv6 ? caller.MapToIPv4() : caller);
            }
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            // The caller has left, or sends nothing.
        }
    }
}
