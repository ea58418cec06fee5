using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Coordination.Api.Admission;
using Coordination.Partitioning.Memory;

namespace Coordination.Api.V2;

/// <summary>Writes responses as etcd does: compact, with a line feed at the end, and with escapes for characters of markup.</summary>
internal static class V2Json
{
    private const int EscapeBytes = 6;
    private const int SegmentLength = 4096;

    private static readonly JsonWriterOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Writes a response.</summary>
    /// <param name="content">The JSON.</param>
    /// <param name="hasLineEnd">Whether a line feed follows.</param>
    public static byte[] Write(JsonObject content, bool hasLineEnd = true) => Write(json => content.WriteTo(json), hasLineEnd);

    public static byte[] Write(V2Error error, long index) => Write(
        new JsonObject { ["errorCode"] = error.Code, ["message"] = error.Message, ["cause"] = error.Cause, ["index"] = index });

    /// <summary>Writes an event. It can list a large tree, so it is written without a <see cref="JsonObject"/>.</summary>
    /// <param name="change">The event.</param>
    /// <param name="now">The time, for the remaining time to live.</param>
    /// <param name="omitsNode">Whether only the action is written.</param>
    public static byte[] Write(NodeEvent change, DateTimeOffset now, bool omitsNode = false) => Write(json =>
    {
        json.WriteStartObject();
        json.WriteString("action", change.Action);
        if (!omitsNode)
        {
            json.WritePropertyName("node");
            WriteNode(json, change.Node, now);
            if (change.Previous is { } previous)
            {
                json.WritePropertyName("prevNode");
                WriteNode(json, previous with { Children = [] }, now);
            }
        }

        json.WriteEndObject();
    });

    private static byte[] Write(Action<Utf8JsonWriter> content, bool hasLineEnd = true)
    {
        using var buffer = new ReservingBuffer();
        using (var json = new Utf8JsonWriter(buffer, Readable))
        {
            content(json);
        }

        if (hasLineEnd)
        {
            buffer.WriteByte((byte)'\n');
        }

        // Outside of texts, JSON has none of these characters.
        var rest = buffer.GetBuffer().AsSpan(0, (int)buffer.Length);
        var length = rest.Length + ((EscapeBytes - 1) * rest.CountAny("<>&"u8));
        CallMemory.Current?.HoldBuffer((2L * buffer.Capacity) + length);
        var escaped = new byte[length];
        var room = escaped.AsSpan();
        while (rest.IndexOfAny("<>&"u8) is >= 0 and var at)
        {
            rest[..at].CopyTo(room);
            Escape(rest[at]).CopyTo(room[at..]);
            room = room[(at + EscapeBytes)..];
            rest = rest[(at + 1)..];
        }

        rest.CopyTo(room);
        return escaped;
    }

    private static ReadOnlySpan<byte> Escape(byte character) => character switch
    {
        (byte)'<' => "\\u003c"u8,
        (byte)'>' => "\\u003e"u8,
        _ => "\\u0026"u8,
    };

    /// <summary>Writes a value in segments, because the writer needs up to 30 bytes for each character that it gets at once.</summary>
    private static void WriteValue(Utf8JsonWriter json, ReadOnlySpan<char> value)
    {
        json.WritePropertyName("value");
        do
        {
            var length = Math.Min(value.Length, SegmentLength);
            json.WriteStringValueSegment(value[..length], isFinalSegment: length == value.Length);
            json.Flush();
            value = value[length..];
        }
        while (!value.IsEmpty);
    }

    private static void WriteNode(Utf8JsonWriter json, Node node, DateTimeOffset now)
    {
        json.WriteStartObject();
        if (node.Path != NodePath.Root)
        {
            json.WriteString("key", node.Path);
        }

        if (node.Value is not null)
        {
            WriteValue(json, node.Value);
        }

        if (node.IsDirectory)
        {
            json.WriteBoolean("dir", value: true);
        }

        if (node.Expires is { } expires)
        {
            json.WriteString("expiration", expires.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.FFFFFFFZ", CultureInfo.InvariantCulture));
            if (Math.Ceiling((expires - now).TotalSeconds) is > 0 and var seconds)
            {
                json.WriteNumber("ttl", (long)seconds);
            }
        }

        WriteChildren(json, node, now);
        WriteIndex(json, "modifiedIndex", node.ModifiedIndex);
        WriteIndex(json, "createdIndex", node.CreatedIndex);
        json.WriteEndObject();
    }

    private static void WriteChildren(Utf8JsonWriter json, Node node, DateTimeOffset now)
    {
        if (node.Children.Count == 0)
        {
            return;
        }

        json.WriteStartArray("nodes");
        foreach (var child in node.Children.OrderBy(static child => child.Path, StringComparer.Ordinal))
        {
            WriteNode(json, child, now);
        }

        json.WriteEndArray();
    }

    private static void WriteIndex(Utf8JsonWriter json, string name, long index)
    {
        if (index != 0)
        {
            json.WriteNumber(name, index);
        }
    }
}
