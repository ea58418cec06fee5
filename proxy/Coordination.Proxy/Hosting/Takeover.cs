using System.Net.Sockets;
using System.Runtime.Versioning;

namespace Coordination.Proxy;

/// <summary>
/// Takes over the listening sockets of the previous process, and later passes them to the next one (ADR 0029). The processes find each
/// other through a Unix socket. One caller at a time.
/// </summary>
/// <remarks>
/// 1. The new process connects and receives the sockets. The old one continues to accept connections.
/// 2. The new process starts. If it fails, its connection closes and nothing has changed.
/// 3. It begins to accept connections, and sends one byte.
/// 4. The old process stops accepting and closes the connection.
/// 5. The new process moves its own Unix socket to the path.
/// </remarks>
[SupportedOSPlatform("linux")]
internal sealed partial class Takeover(string path) : IDisposable
{
    private const int StepMillisecondsMax = 10_000;

    private readonly TaskCompletionSource _mayAccept = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly Socket _previous = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly string _temporary = $"{path}.{Environment.ProcessId}";

    /// <summary>Gets a value that indicates whether this process replaces a running one.</summary>
    public bool HasPrevious { get; private set; }

    /// <summary>Receives the sockets of the previous process, if one is running. Call it before any port is opened.</summary>
    /// <exception cref="IOException">The path cannot be used, or the previous process does not respond.</exception>
    public void Begin()
    {
        try
        {
            // Other users must not get the sockets. Connections are refused until Listen, so the permissions are set in time.
            File.Delete(_temporary);
            _listener.Bind(new UnixDomainSocketEndPoint(_temporary));
            File.SetUnixFileMode(_temporary, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            _listener.Listen();
            HasPrevious = TryConnect();
            SharedSockets.Enable(
                HasPrevious ? SocketMessages.ReceiveAll(_previous) : [], HasPrevious ? _mayAccept.Task : Task.CompletedTask);
        }
        catch (Exception failure) when (failure is IOException or SocketException or UnauthorizedAccessException or ArgumentException)
        {
            throw new IOException(
                $"The proxy cannot use --takeover-socket {path}: {failure.Message.TrimEnd('.')}. It needs a short path in a folder "
                    + "that this user can write to. A running proxy must be responsive, and have no other takeover in progress.",
                failure);
        }
    }

    /// <summary>Begins to accept connections, and makes the previous process stop. Call it after a successful start.</summary>
    public void Complete(ILogger logger)
    {
        _mayAccept.SetResult();
        if (HasPrevious)
        {
            var process = SocketMessages.GetPeerProcess(_previous);

            // Errors mean that the previous process has ended or hangs. This process has the sockets in any case.
            _previous.Send([1], SocketFlags.None, out _);
            _previous.Receive(new byte[1].AsSpan(), SocketFlags.None, out _);
            Log.TookOver(logger, process);
        }

        _previous.Dispose();
        SharedSockets.CloseUnused();
        File.Move(_temporary, path, overwrite: true);
    }

    /// <summary>Offers the sockets until a new process has started with them, or until the token is cancelled.</summary>
    /// <param name="handOver">Stops accepting connections. It gets the id of the new process.</param>
    /// <param name="logger">The logger.</param>
    /// <param name="cancellationToken">Cancelled when this process stops.</param>
    public async Task OfferAsync(Action<int> handOver, ILogger logger, CancellationToken cancellationToken)
    {
        using var listener = _listener;
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                using var next = await listener.AcceptAsync(cancellationToken);
                next.SendTimeout = StepMillisecondsMax;
                var process = SocketMessages.GetPeerProcess(next);
                SharedSockets.SendAll(next);
                if (await next.ReceiveAsync(new byte[1], cancellationToken) == 1)
                {
                    Log.HandedOver(logger, process);
                    handOver(process);
                    return;
                }

                Log.Failed(logger, $"process {process} ended before it was ready");
            }
            catch (Exception failure) when (failure is IOException or SocketException)
            {
                Log.Failed(logger, failure.Message);

                // Accept fails immediately while the process has no free descriptors.
                await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (OperationCanceledException)
            {
                // This process stops.
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _previous.Dispose();
        _listener.Dispose();
    }

    private bool TryConnect()
    {
        var file = new FileInfo(path);
        if (file is { Exists: true, Length: > 0 } || Directory.Exists(path))
        {
            throw new IOException("It is not a socket");
        }

        try
        {
            _previous.ReceiveTimeout = StepMillisecondsMax;
            _previous.Connect(new UnixDomainSocketEndPoint(path));
            return true;
        }
        catch (SocketException absent) when (!file.Exists || absent.SocketErrorCode == SocketError.ConnectionRefused)
        {
            return false;
        }
    }

    private static partial class Log
    {
        [LoggerMessage(EventId = 7610, Level = LogLevel.Information, Message = "took over the ports from process {Process}")]
        public static partial void TookOver(ILogger logger, int process);

        [LoggerMessage(
            EventId = 7611, Level = LogLevel.Information,
            Message = "process {Process} has taken over the ports; this process finishes its connections and stops")]
        public static partial void HandedOver(ILogger logger, int process);

        [LoggerMessage(EventId = 7612, Level = LogLevel.Warning, Message = "a takeover failed, so this process keeps the ports: {Reason}")]
        public static partial void Failed(ILogger logger, string reason);
    }
}
