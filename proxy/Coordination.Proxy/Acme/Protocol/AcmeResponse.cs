using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Coordination.Proxy;

/// <summary>A successful response of an authority.</summary>
internal sealed record AcmeResponse(string Url, byte[] Body, string? Location, TimeSpan? RetryAfter)
{
    /// <exception cref="AcmeException">The body has another format.</exception>
    public T Read<T>(JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(Body, type) ?? throw new JsonException("The body is null.");
        }
        catch (JsonException invalid)
        {
            throw Invalid(invalid.Message);
        }
    }

    /// <exception cref="AcmeException">The header is missing.</exception>
    public string RequireLocation() => Location ?? throw Invalid("It has no Location header.");

    private AcmeException Invalid(string reason) =>
        new("invalidResponse", $"The response of {Url} is not valid ACME. Check 'authority' in the document. {reason}")
        {
            IsTransient = true,
        };
}
