using System.Text;
using System.Text.Json;
using Coordination.Tokens;
using Microsoft.IdentityModel.Tokens;

namespace Coordination.Proxy;

/// <summary>Downloads the signing keys of an issuer.</summary>
internal static class KeyDownload
{
    private const int BytesMax = 1024 * 1024;

    /// <summary>Returns the public keys. Throws if they cannot be loaded, or if there are none.</summary>
    /// <param name="issuer">The issuer.</param>
    /// <param name="url">The URL of its key set; null to use OpenID Connect discovery.</param>
    /// <param name="cancellationToken">Cancels the download.</param>
    public static async Task<IReadOnlyList<SecurityKey>> GetAsync(string issuer, string? url, CancellationToken cancellationToken)
    {
        var location = url is null ? await DiscoverAsync(issuer, cancellationToken) : new Uri(url);
        return IssuerKeys.Parse(await ReadAsync(location, cancellationToken), location);
    }

    private static async Task<Uri> DiscoverAsync(string issuer, CancellationToken cancellationToken)
    {
        var url = new Uri($"{issuer.TrimEnd('/')}/.well-known/openid-configuration");
        var configuration = JsonElement.Parse(await ReadAsync(url, cancellationToken));
        if (TextOf(configuration, "issuer") is var named && named != issuer)
        {
            throw new InvalidDataException($"{url} names the issuer '{named}'; the document must have exactly this text.");
        }

        return AccessCheck.FindUrl(TextOf(configuration, "jwks_uri")) is { } keys
            && (keys.Scheme == Uri.UriSchemeHttps || (keys.IsLoopback && url.IsLoopback))
            ? keys
            : throw new InvalidDataException($"{url} has no jwks_uri with HTTPS.");
    }

    private static async Task<string> ReadAsync(Uri url, CancellationToken cancellationToken)
    {
        // Downloads are minutes apart, so no connection is kept. A redirect could lead to plain HTTP.
        using var client = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = !url.IsLoopback })
        {
            MaxResponseContentBufferSize = BytesMax,
        };
        using var response = await client.GetAsync(url, cancellationToken);
        return response.IsSuccessStatusCode
            ? Encoding.UTF8.GetString(DocumentText.Decode(await response.Content.ReadAsByteArrayAsync(cancellationToken)).Span)
            : throw new InvalidDataException($"{url} responded with status {(int)response.StatusCode}.");
    }

    private static string? TextOf(JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value) ? value.ToString() : null;
}
