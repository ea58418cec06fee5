using System.Text.Json;

namespace Coordination.Formats;

/// <summary>The request that a certain candidate of an election becomes its leader.</summary>
/// <param name="To">The lease of the candidate, in hexadecimal digits.</param>
/// <param name="Accepted">Whether the target has accepted. This prevents a handover to a dead process.</param>
internal sealed record HandoverDocument(string? To, bool? Accepted)
{
    /// <summary>Returns the request for the candidate with a lease.</summary>
    public static HandoverDocument For(long lease) => new($"{lease:x}", null);

    /// <summary>Reads a value; null if it has another format.</summary>
    public static HandoverDocument? Find(ReadOnlySpan<byte> value) => StoredJson.Find(value, StoredJson.Default.HandoverDocument);

    public bool IsFor(long lease) => To == $"{lease:x}";

    public byte[] Write() => JsonSerializer.SerializeToUtf8Bytes(this, StoredJson.Default.HandoverDocument);
}
