using System.Buffers;
using System.IO.Pipelines;
using Coordination.Api.Admission;
using Coordination.Api.Requests.Work;
using Coordination.Api.Watching;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Google.Protobuf;

namespace Coordination.Api.Unary;

/// <summary>
/// Sends a large response as fast as the client reads it, so that the connection never has a copy of all of it. A range is encoded key by
/// key. For one call.
/// </summary>
internal sealed class LargeResponseWriter(PipeWriter body, CallMemory call)
{
    private const int FieldHeadBytesMax = 16;

    private long _unsentBytes;

    /// <exception cref="IOException">The client has left.</exception>
    public async Task WriteAsync(IMessage message, int length)
    {
        if (length <= ReservingBody.PartBytes)
        {
            message.WriteTo(body);
        }
        else
        {
            await (message is RangeResponse range ? WriteAsync(range) : WriteAsync(message.ToByteArray())).ConfigureAwait(false);
        }

        await FlushAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// Sends a response and reads its keys in parts. If a read fails, it pads the message to the announced length. Clients report a
    /// truncated message as an internal error and ignore the status.
    /// </summary>
    /// <exception cref="IOException">The client has left.</exception>
    /// <returns>The refusal that must be the status of the call; null if the response is complete.</returns>
    public async Task<Refusal?> WriteAsync(RangeResponse range, StreamedRange keys)
    {
        var (left, refusal) = ((long)keys.Length, MemoryRefusals.ResponseOutdated);
        new RangeResponse { Header = range.Header }.WriteTo(body);
        try
        {
            await foreach (var part in keys.ReadAsync().ConfigureAwait(false))
            {
                left -= StreamedRange.LengthOf(part);
                await WriteAsync(part).ConfigureAwait(false);
                call.OnWorking();
            }
        }
        catch (RefusedException refused)
        {
            refusal = refused.Refusal;
        }

        await (left == 0 ? Task.CompletedTask : FillAsync(left)).ConfigureAwait(false);
        range.Header = null;
        WriteRest(range);
        await FlushAsync().ConfigureAwait(false);
        return left == 0 ? null : refusal;
    }

    /// <summary>Writes an unknown field in place of keys. Its length has a fixed width, and even one key is longer than its head.</summary>
    private async Task FillAsync(long bytes)
    {
        const byte UnknownField = (15 << 3) | 2;
        const int HeadBytes = 6;
        var left = bytes - HeadBytes;
        body.Write([UnknownField, .. Enumerable.Range(0, HeadBytes - 1).Select(LengthByte)]);
        for (var zeros = new byte[ReservingBody.PartBytes]; left > 0; left -= zeros.Length)
        {
            await WriteAsync(zeros.AsMemory(0, (int)Math.Min(left, zeros.Length))).ConfigureAwait(false);
        }

        byte LengthByte(int place) => (byte)(((left >> (7 * place)) & 0x7f) | (place < HeadBytes - 2 ? 0x80L : 0));
    }

    private async Task WriteAsync(RangeResponse range)
    {
        new RangeResponse { Header = range.Header }.WriteTo(body);
        await WriteAsync(range.Kvs).ConfigureAwait(false);

        // The remaining fields, including those of a newer member that this one does not know.
        range.Header = null;
        range.Kvs.Clear();
        WriteRest(range);
    }

    private async Task WriteAsync(IEnumerable<KeyValue> keys)
    {
        foreach (var key in keys)
        {
            var length = key.CalculateSize();
            WriteHead(RangeResponse.KvsFieldNumber, length);
            if (length > ReservingBody.PartBytes)
            {
                await WriteAsync(key).ConfigureAwait(false);
                continue;
            }

            key.WriteTo(body);
            _unsentBytes += length;
            if (_unsentBytes >= ReservingBody.PartBytes)
            {
                await FlushAsync().ConfigureAwait(false);
            }
        }
    }

    private async Task WriteAsync(KeyValue key)
    {
        var head = key.Clone();
        (head.Value, head.Lease) = (ByteString.Empty, 0);
        head.WriteTo(body);
        if (!key.Value.IsEmpty)
        {
            WriteHead(KeyValue.ValueFieldNumber, key.Value.Length);
        }

        await WriteAsync(key.Value.Memory).ConfigureAwait(false);
        WriteRest(new KeyValue { Lease = key.Lease });
    }

    private async Task WriteAsync(ReadOnlyMemory<byte> bytes)
    {
        do
        {
            var length = Math.Min(bytes.Length, ReservingBody.PartBytes);
            body.Write(bytes.Span[..length]);
            bytes = bytes[length..];
            await FlushAsync().ConfigureAwait(false);
        }
        while (!bytes.IsEmpty);
    }

    /// <summary>Protobuf advances a writer before it asks for a buffer, which Kestrel rejects directly after the first flush.</summary>
    private void WriteRest(IMessage fields) => body.Write(fields.ToByteArray());

    private void WriteHead(int field, int length)
    {
        var head = new FieldBuffer(body.GetSpan(FieldHeadBytesMax));
        head.WriteHead(field, length);
        body.Advance(head.Length);
    }

    private async ValueTask FlushAsync()
    {
        _unsentBytes = 0;
        call.OnWaiting();
        if ((await body.FlushAsync().ConfigureAwait(false)).IsCompleted)
        {
            throw new IOException("The client has left before the end of the response.");
        }
    }
}
