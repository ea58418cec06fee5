using System.Net;
using Microsoft.Extensions.Logging;

namespace Coordination.Discovery;

/// <summary>
/// Builds the reply to a DNS query. If that needs another server, the reply is marked as pending, and the caller must call
/// <see cref="CompleteAsync"/>. Thread-safe, but callers must not share a reply.
/// </summary>
internal sealed partial class DnsResponder(
    DnsZone zone, ReplyLimiter limiter, DnsMetrics? metrics, int udpReplyBytes, ILogger logger, OutsideNames? outside = null)
{
    /// <summary>The largest UDP reply to clients on the same machine.</summary>
    public const int UdpReplyMax = 8_192;

    private const ushort Internet = 1;
    private const ushort AnyClass = 255;

    private int _hasFailed;

    /// <summary>Returns the reply to a UDP packet; empty if it must not be answered.</summary>
    /// <param name="message">The packet.</param>
    /// <param name="reply">Receives the reply.</param>
    /// <param name="client">The network of the client.</param>
    /// <param name="server">The address at which the packet arrived.</param>
    public ReadOnlyMemory<byte> AnswerPacket(ReadOnlySpan<byte> message, DnsReply reply, ClientNetwork client, IPAddress server)
    {
        if (!DnsQueryReader.TryRead(message, out var query))
        {
            return default;
        }

        reply.Begin(query, Math.Min(query.ReplySizeMax, client.IsSameMachine ? UdpReplyMax : udpReplyBytes), client.Host);
        if (query.Error == DnsResponseCode.NoError && !limiter.TryTake(client))
        {
            // As short as the question. A client that receives it repeats the question with TCP, which proves its address.
            // glibc takes an empty reply that is not authoritative for a failure.
            metrics?.OnLimited();
            (reply.IsCut, reply.IsOwn) = (true, true);
            return reply.Finish();
        }

        return Answer(query, reply, server);
    }

    /// <summary>Returns the reply to a message of a TCP connection; empty if it must not be answered.</summary>
    public ReadOnlyMemory<byte> AnswerMessage(ReadOnlySpan<byte> message, DnsReply reply, IPAddress server)
    {
        if (!DnsQueryReader.TryRead(message, out var query))
        {
            return default;
        }

        reply.Begin(query, DnsReply.SizeMax, client: 0);
        return Answer(query, reply, server);
    }

    /// <summary>Completes a pending reply. It copies its arguments, so the caller can reuse them immediately.</summary>
    public async Task<ReadOnlyMemory<byte>> CompleteAsync(ReadOnlyMemory<byte> message, DnsReply pending, IPAddress client, bool isTcp)
    {
        var reply = pending.Detach();
        if (await outside!.CompleteAsync(message.ToArray(), reply, client, isTcp).ConfigureAwait(false) is { } forwarded)
        {
            metrics?.OnForwarded();
            return forwarded;
        }

        metrics?.OnReply(reply.Code);
        return reply.Finish();
    }

    private ReadOnlyMemory<byte> Answer(in DnsQuery query, DnsReply reply, IPAddress server)
    {
        if (query.Error == DnsResponseCode.NoError)
        {
            if (query.Type is DnsRecordType.Transfer or DnsRecordType.IncrementalTransfer)
            {
                reply.Code = DnsResponseCode.NotImplemented;
            }
            else if (query.Class is not (Internet or AnyClass))
            {
                reply.Code = DnsResponseCode.Refused;
            }
            else
            {
                AnswerOrFail(query, reply, server);
                if (outside?.IsNeeded(query.Type, reply) == true)
                {
                    reply.IsPending = true;
                    return default;
                }
            }
        }

        metrics?.OnReply(reply.Code);
        return reply.Finish();
    }

    private void AnswerOrFail(in DnsQuery query, DnsReply reply, IPAddress server)
    {
        try
        {
            zone.Answer(query, reply, server);
        }
        catch (Exception fault)
        {
            // Any client can write to a registry, and any client can ask. An unexpected value must not end the loop of a port.
            reply.Clear();
            reply.Code = DnsResponseCode.ServerFailure;
            if (Interlocked.Exchange(ref _hasFailed, 1) == 0)
            {
                Log.Failed(logger, fault);
            }
        }
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7202, Level = LogLevel.Error,
            Message = "a DNS question could not be answered and got the reply SERVFAIL; further failures are not logged")]
        public static partial void Failed(ILogger logger, Exception fault);
    }
}
