using System.Text.Json;

namespace Coordination.Formats;

/// <summary>A service without instances that has not been retired.</summary>
/// <param name="Instance">The id of its last instance.</param>
/// <param name="Drained">Whether that instance drained before it stopped, so that the stop was intended.</param>
/// <param name="Metadata">The metadata that declare its routes; null for none.</param>
internal sealed record ExpectedService(string? Instance, bool Drained, Dictionary<string, string>? Metadata)
{
    /// <summary>Returns null if the value has another format.</summary>
    public static ExpectedService? Find(ReadOnlySpan<byte> value) => StoredJson.Find(value, StoredJson.Default.ExpectedService);

    public string Write() => JsonSerializer.Serialize(this, StoredJson.Default.ExpectedService);
}
