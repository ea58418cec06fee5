using System.Text;
using Coordination.Tokens;
using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;

namespace Coordination.Proxy;

/// <summary>
/// Downloads the signing keys of an issuer. It replaces IdentityModel's retriever, which cannot restrict plain HTTP to loopback addresses.
/// </summary>
/// <param name="first">The URL from the proxy's document. Only the URLs that it leads to must have HTTPS.</param>
internal sealed class KeyDownload(Uri first) : IDocumentRetriever
{
    private const int BytesMax = 1024 * 1024;

    /// <summary>Returns the public keys. Throws if they cannot be loaded, or if there are none.</summary>
    /// <param name="issuer">The issuer.</param>
    /// <param name="url">The URL of its key set; null to use OpenID Connect discovery.</param>
    /// <param name="cancellationToken">Cancels the download.</param>
    public static async Task<IReadOnlyList<SecurityKey>> GetAsync(string issuer, string? url, CancellationToken cancellationToken)
    {
        var first = new Uri(url ?? $"{issuer.TrimEnd('/')}/.well-known/openid-configuration");
        var download = new KeyDownload(first);
        if (url is not null)
        {
            return IssuerKeys.Parse(await download.GetDocumentAsync(url, cancellationToken), first);
        }

        var configuration = await OpenIdConnectConfigurationRetriever.GetAsync(first.AbsoluteUri, download, cancellationToken);
        return configuration.Issuer is var named && named == issuer
            ? IssuerKeys.Select(configuration.SigningKeys, first)
            : throw new InvalidDataException($"{first} names the issuer '{named}'; the document must have exactly this text.");
    }

    /// <inheritdoc/>
    public async Task<string> GetDocumentAsync(string address, CancellationToken cancel)
    {
        if (AccessCheck.FindUrl(address) is not { } url
            || !(url == first || url.Scheme == Uri.UriSchemeHttps || (url.IsLoopback && first.IsLoopback)))
        {
            throw new InvalidDataException($"{first} has no jwks_uri with HTTPS.");
        }

        // Downloads are minutes apart, so no connection is kept. A redirect could lead to plain HTTP.
        using var client = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = !url.IsLoopback })
        {
            MaxResponseContentBufferSize = BytesMax,
        };
        using var response = await client.GetAsync(url, cancel);
        return response.IsSuccessStatusCode
            ? Encoding.UTF8.GetString(DocumentText.Decode(await response.Content.ReadAsByteArrayAsync(cancel)).Span)
            : throw new InvalidDataException($"{url} responded with status {(int)response.StatusCode}.");
    }
}
