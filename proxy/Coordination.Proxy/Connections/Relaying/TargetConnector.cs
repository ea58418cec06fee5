using System.Net;
using System.Net.Sockets;

namespace Coordination.Proxy;

/// <summary>Connects a client to the first target that accepts. Any thread.</summary>
internal sealed partial class TargetConnector(RelayListener listener, ITargetSource targets, TimeProvider time, ILogger logger)
{
    /// <summary>The time for one target to accept a connection.</summary>
    private static readonly TimeSpan TryMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TotalMax = TimeSpan.FromSeconds(10);

    private readonly LogThrottle _throttle = new(logger, time);

    /// <summary>Returns a connection to the first target that accepts; null if none accepts in time, or if it is cancelled.</summary>
    /// <param name="client">The address of the client.</param>
    /// <param name="header">The header for targets that expect the PROXY protocol; null if no target does.</param>
    /// <param name="cancellationToken">Cancels the attempts.</param>
    public async Task<(IRelayTarget Target, Socket Socket)?> ConnectAsync(
        IPAddress client, ProxyHeader? header, CancellationToken cancellationToken)
    {
        List<IRelayTarget> tried = [];
        var begin = time.GetTimestamp();
        while (time.GetElapsedTime(begin) < TotalMax && await targets.ChooseAsync(client, tried, cancellationToken) is { } target)
        {
            var (socket, failure) = await TryAsync(target, header, cancellationToken);
            if (cancellationToken.IsCancellationRequested)
            {
                // A cancellation says nothing about the target.
                socket?.Dispose();
                return null;
            }

            if (!LocalFaults.Contains(failure))
            {
                target.Report(isConnected: socket is not null);
            }

            if (socket is not null)
            {
                targets.Report(RelayOutcome.Connected);
                return (target, socket);
            }

            tried.Add(target);
            if (_throttle.Allows())
            {
                var reason = ReasonOf(failure!);
                Log.NotConnected(logger, listener.Purpose, target.Name, reason);
            }
        }

        if (!cancellationToken.IsCancellationRequested)
        {
            targets.Report(RelayOutcome.NoTarget);
        }

        if (_throttle.Allows())
        {
            Log.NoTarget(logger, listener.Purpose, tried.Count);
        }

        return null;
    }

    /// <summary>Sends data without delay, and enables keep-alive to detect lost machines.</summary>
    public static void Prepare(Socket socket)
    {
        socket.NoDelay = true;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
    }

    private static string ReasonOf(Exception failure) =>
        failure is SocketException ? failure.Message : $"no response within {TryMax}";

    private async Task<(Socket? Socket, Exception? Failure)> TryAsync(
        IRelayTarget target, ProxyHeader? header, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(TryMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        Socket? socket = null;
        try
        {
            socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await SystemResolver.ConnectAsync(socket, target.Address, either.Token);
            Prepare(socket);
            SilenceLimit.Set(socket, listener.SilenceMax);
            if (header is not null && target.ProxyProtocol > 0)
            {
                await socket.SendAsync(header.Write(target.ProxyProtocol), either.Token);
            }

            return (socket, null);
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            socket?.Dispose();
            return (null, failure);
        }
        catch
        {
            socket?.Dispose();
            throw;
        }
    }

    private static partial class Log
    {
        [LoggerMessage(EventId = 7102, Level = LogLevel.Information, Message = "cannot connect to {Target} of {Purpose}: {Reason}")]
        public static partial void NotConnected(ILogger logger, string purpose, string target, string reason);

        [LoggerMessage(
            EventId = 7103, Level = LogLevel.Warning, Message = "closed a connection to {Purpose}: none of {Tried} targets accepted it")]
        public static partial void NoTarget(ILogger logger, string purpose, int tried);
    }
}
