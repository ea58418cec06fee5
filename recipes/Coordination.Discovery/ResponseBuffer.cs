using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Coordination.Discovery;

/// <summary>
/// Encodes a response within the memory that the <see cref="HttpGuard"/> grants. The serializer's own buffers would stay in a pool, however
/// large they are. For one response.
/// </summary>
internal sealed class ResponseBuffer : IBufferWriter<byte>
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    public static ReadOnlyMemory<byte> Serialize<T>(T value, JsonTypeInfo<T> type)
    {
        var buffer = new ResponseBuffer();
        using var json = new Utf8JsonWriter(buffer);
        JsonSerializer.Serialize(json, value, type);
        return buffer._bytes.WrittenMemory;
    }

    public void Advance(int count) => _bytes.Advance(count);

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (sizeHint > _bytes.FreeCapacity)
        {
            // The earlier arrays, and a new one of at least twice its size.
            HttpGuard.Current?.Reserve((3L * _bytes.Capacity) + Math.Max(_bytes.Capacity, sizeHint));
        }

        return _bytes.GetMemory(sizeHint);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;
}
