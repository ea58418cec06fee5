using System.IO.Pipelines;
using System.Net;
using Coordination.Silo.Contracts;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Orleans;
using Orleans.Runtime;

namespace Coordination.Silo.Gateway;

/// <summary>
/// Lets the clients of a standalone server reach only the store's grains, and there only the methods that check users. A connection that
/// sends anything else is closed. Thread-safe.
/// </summary>
internal sealed partial class GatewayGuard(ClientMessages messages, ILogger logger) : IIncomingGrainCallFilter
{
    private static readonly PipeOptions Inline = new(readerScheduler: PipeScheduler.Inline, useSynchronizationContext: false);

    /// <summary>Gives Orleans the checked messages of a connection.</summary>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var transport = connection.Transport;
        var admitted = new Pipe(Inline);
        connection.Transport = new Transport(admitted.Reader, transport.Output);
        var copying = CopyAsync(connection, transport.Input, admitted.Writer);
        try
        {
            await next(connection);
        }
        finally
        {
            await admitted.Reader.CompleteAsync();
            transport.Input.CancelPendingRead();
            await copying;
        }
    }

    /// <inheritdoc/>
    /// <remarks>The method of a call is in its body. <see cref="ClientMessages"/> has made sure that the sender can be trusted.</remarks>
    public Task Invoke(IIncomingGrainCallContext context)
    {
        var isFromClient = context.SourceId is { } source && source.IsClient()
            && !source.Key.AsSpan().StartsWith(ClientMessages.HostedClient);
        var methods = context.Request.GetInterfaceType();
        return !isFromClient || methods == typeof(IStoreGrain) || methods == typeof(IStoreLayoutGrain)
            || methods.Name == "IClusterManifestSystemTarget"
            ? context.Invoke()
            : throw new UnauthorizedAccessException($"Clients cannot call {methods.Name}. Use the CoordinationClient.");
    }

    private async Task CopyAsync(ConnectionContext connection, PipeReader input, PipeWriter output)
    {
        Exception? failure = null;
        try
        {
            for (var hasPreamble = false; await input.ReadAsync() is { IsCanceled: false } read;)
            {
                var rest = read.Buffer;
                hasPreamble = hasPreamble || messages.TryCopyPreamble(ref rest, output);
                while (hasPreamble && messages.TryCopy(ref rest, output))
                {
                }

                input.AdvanceTo(rest.Start, rest.End);
                if ((await output.FlushAsync()).IsCompleted || read.IsCompleted)
                {
                    break;
                }
            }
        }
        catch (InvalidDataException refusal)
        {
            LogRefused(connection.RemoteEndPoint, refusal.Message);
        }
        catch (Exception broken)
        {
            // Orleans gets the failure, as it would from the connection.
            failure = broken;
        }
        finally
        {
            await input.CompleteAsync();
            await output.CompleteAsync(failure);
        }
    }

    [LoggerMessage(EventId = 6040, Level = LogLevel.Warning, Message = "closed the connection of the Orleans client {Client}: {Reason}")]
    private partial void LogRefused(EndPoint? client, string reason);

    private sealed record Transport(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
