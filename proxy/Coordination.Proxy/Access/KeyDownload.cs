using System.Text;
using System.Text.Json;
using Microsoft.IdentityModel.Tokens;

namespace Coordination.Proxy;

/// <summary>Downloads the signing keys of an issuer.</summary>
internal static class KeyDownload
{
    private const int BytesMax = 1024 * 1024;

    /// <summary>Limits the work for a token without a key id, which is tried with every key.</summary>
    private const int KeysMax = 100;

    /// <summary>Returns the public keys. Throws if they cannot be loaded, or if there are none.</summary>
    /// <param name="issuer">The issuer.</param>
    /// <param name="url">The URL of its key set; null to use OpenID Connect discovery.</param>
    /// <param name="cancellationToken">Cancels the download.</param>
    public static async Task<IReadOnlyList<SecurityKey>> GetAsync(string issuer, string? url, CancellationToken cancellationToken)
    {
        var location = url is null ? await DiscoverAsync(issuer, cancellationToken) : new Uri(url);
        var set = new JsonWebKeySet(await ReadAsync(location, cancellationToken));
        SecurityKey[] keys = [.. set.GetSigningKeys().Where(static key => key is AsymmetricSecurityKey).Take(KeysMax)];
        return keys.Length > 0 ? keys : throw new InvalidDataException($"{location} has no RSA or EC key for signatures.");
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
