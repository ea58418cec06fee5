using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Microsoft.AspNetCore.Connections;

namespace Coordination.Proxy;

/// <summary>
/// Adds <c>Content-Length: 0</c> to a POST or PUT in HTTP/1.0 that has no length. nginx forwards requests without a body in that form, and
/// Kestrel refuses them. It examines only the beginning of a connection, so it costs later requests nothing. Any thread.
/// </summary>
internal static class MissingLength
{
    private const int HeadBytesMax = 64 * 1024;

    /// <summary>After this time, Kestrel gets the connection unchanged, and applies its own timeouts.</summary>
    private static readonly TimeSpan HeadTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The connection middleware for ports without TLS.</summary>
    public static async Task InvokeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var transport = connection.Transport;
        if (await TakeHeadAsync(transport.Input) is not { } head)
        {
            await next(connection);
            return;
        }

        // The request ends the connection, so anything that follows it is never read.
        var pipe = new Pipe(new PipeOptions(pauseWriterThreshold: 0));
        await pipe.Writer.WriteAsync(Encoding.Latin1.GetBytes($"{head}\r\nContent-Length: 0\r\n\r\n"));
        connection.Transport = new Transport(pipe.Reader, transport.Output);
        try
        {
            await next(connection);
        }
        finally
        {
            connection.Transport = transport;
            await pipe.Writer.CompleteAsync();
            await pipe.Reader.CompleteAsync();
        }
    }

    /// <summary>Consumes and returns the head of such a request, without the empty line. Otherwise it consumes nothing.</summary>
    private static async ValueTask<string?> TakeHeadAsync(PipeReader input)
    {
        using var timeout = new CancellationTokenSource(HeadTimeout);
        try
        {
            for (var examined = 0L; ;)
            {
                var read = await input.ReadAsync(timeout.Token);
                var buffer = read.Buffer;
                var isCandidate = IsCandidate(buffer, out var head);
                if (head is not null && LacksLength(head))
                {
                    input.AdvanceTo(buffer.GetPosition(head.Length + 4));
                    return head;
                }

                if (!isCandidate || head is not null || read.IsCompleted || read.IsCanceled || buffer.Length > HeadBytesMax)
                {
                    input.AdvanceTo(buffer.Start, buffer.GetPosition(examined));
                    return null;
                }

                examined = buffer.Length;
                input.AdvanceTo(buffer.Start, buffer.End);
            }
        }
        catch (Exception closed) when (closed is IOException or OperationCanceledException)
        {
            // Kestrel handles a silent or broken connection.
            return null;
        }
    }

    /// <summary>Returns whether the first line is that of a POST or PUT in HTTP/1.0, and the head if it is complete.</summary>
    private static bool IsCandidate(ReadOnlySequence<byte> buffer, out string? head)
    {
        head = null;
        var reader = new SequenceReader<byte>(buffer);
        if (!(reader.IsNext("POST "u8) || reader.IsNext("PUT "u8)) || !reader.TryReadTo(out ReadOnlySpan<byte> line, (byte)'\n')
            || !line.EndsWith(" HTTP/1.0\r"u8))
        {
            return false;
        }

        reader.Rewind(reader.Consumed);
        head = reader.TryReadTo(out ReadOnlySequence<byte> lines, "\r\n\r\n"u8) ? Encoding.Latin1.GetString(lines) : null;
        return true;
    }

    /// <summary>A request that keeps its connection stays invalid, because a body would be read as the next request.</summary>
    private static bool LacksLength(string head) => !head.Split('\n').Any(static line =>
        line.StartsWith("Content-Length", StringComparison.OrdinalIgnoreCase)
        || line.StartsWith("Transfer-Encoding", StringComparison.OrdinalIgnoreCase)
        || (line.StartsWith("Connection", StringComparison.OrdinalIgnoreCase)
            && !line.TrimEnd().Replace(" ", "", StringComparison.Ordinal).Equals("Connection:close", StringComparison.OrdinalIgnoreCase)));

    private sealed record Transport(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
