using System.Text;

namespace Coordination.Consul;

/// <summary>The response to a request.</summary>
internal sealed record Reply(ReadOnlyMemory<byte> Body, string? ContentType, int Status = StatusCodes.Status200OK)
{
    public static readonly Reply Empty = new(default, null);

    /// <summary>Gets the index for the next blocking query; null if the route has none.</summary>
    public long? Index { get; init; }

    /// <summary>Gets the hash for the next blocking query; null if the route has none.</summary>
    public string? ContentHash { get; init; }

    /// <summary>Gets for how long the site that the reply describes has not responded; null if the reply is current.</summary>
    public TimeSpan? StaleFor { get; init; }

    public static Reply Of(JsonNode? json) =>
        new(ResponseBuffer.Serialize(json, ConsulJson.Default.JsonNode!), "application/json");

    public static Reply Text(int status, string text) => new(Encoding.UTF8.GetBytes(text), "text/plain; charset=utf-8", status);
}
