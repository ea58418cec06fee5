using System.Buffers.Text;
using System.Text.Json;
using Coordination.Tokens;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Coordination.Proxy;

/// <summary>Validates the bearer token of a request (RFC 6750), and sets the identity headers from its claims. Any thread.</summary>
internal sealed class TokenCheck(JwtEntry jwt, Issuers issuers, TimeProvider time)
{
    private const string Scheme = "Bearer ";

    private static readonly AccessRefusal Missing = new(StatusCodes.Status401Unauthorized, "This route requires a bearer token.", "Bearer");

    private static readonly AccessRefusal Insufficient = new(
        StatusCodes.Status403Forbidden, "The token lacks a claim that this route requires.", "Bearer error=\"insufficient_scope\"");

    private readonly Dictionary<string, IssuerKeys> _keys =
        jwt.GetIssuers().Distinct().ToDictionary(static issuer => issuer, issuer => issuers.GetKeys(issuer, jwt.Keys));

    /// <summary>Returns the refusal of a request; null if its token is accepted.</summary>
    public async ValueTask<AccessRefusal?> CheckAsync(HttpContext context)
    {
        if (FindToken(context.Request) is not { } text)
        {
            return Missing;
        }

        if (text.Length > SignedToken.LengthMax)
        {
            return Invalid($"is longer than {SignedToken.LengthMax} bytes");
        }

        if (SignedToken.Parse(text) is not (var token, var keyId, var claimed) signed)
        {
            return Invalid("is not a JWT with an RSA or ECDSA signature");
        }

        // Only the keys of the token's own issuer count. The validation refuses a token from an unknown one.
        var issuer = _keys.ContainsKey(claimed) ? claimed : _keys.Keys.First();
        if (await _keys[issuer].FindAsync(keyId) is not { } keys)
        {
            return AccessRefusal.Unavailable("The token cannot be checked, because the keys of its issuer are not available.");
        }

        if (keys.Length == 0)
        {
            return Invalid("is signed with an unknown key");
        }

        var audiences = jwt.AudienceClaim is null ? jwt.Audience ?? [] : null;
        var result = await signed.ValidateAsync(issuer, keys, audiences, time.GetUtcNow().UtcDateTime);
        if (result.IsValid)
        {
            _keys[issuer].OnAccepted();
        }
        else if (result.Exception is SecurityTokenInvalidIssuerException)
        {
            _keys[issuer].OnOtherIssuer(claimed);
        }
        else if (result.Exception is SecurityTokenInvalidSignatureException)
        {
            _keys[issuer].OnUnknownKey();
        }

        if (result.IsValid && LoggedResponse.Find(context) is { } logged)
        {
            logged.User = token.TryGetPayloadValue("sub", out string subject) ? subject : null;
        }

        return result.IsValid ? CheckClaims(token, context.Request.Headers) : Invalid(SignedToken.Describe(result.Exception));
    }

    /// <summary>Returns the only token of a request. With several, the instance could read another one than the proxy.</summary>
    private string? FindToken(HttpRequest request)
    {
        var (headers, query) = (request.Headers.Authorization, jwt.Query is null ? default : request.Query[jwt.Query]);
        if (headers.Count == 0)
        {
            return query is [var only] && (HttpMethods.IsGet(request.Method) || HttpMethods.IsConnect(request.Method)) ? only : null;
        }

        var token = headers is [{ } header] && header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
            ? header[Scheme.Length..].TrimStart(' ')
            : null;
        return query.Count == 0 || query == token ? token : null;
    }

    private AccessRefusal? CheckClaims(JsonWebToken token, IHeaderDictionary headers)
    {
        if (jwt is { Claims: null, Headers: null, AudienceClaim: null })
        {
            return null;
        }

        try
        {
            using var payload = JsonDocument.Parse(Base64Url.DecodeFromChars(token.EncodedPayload));
            if (jwt.AudienceClaim is { } audience && !TokenClaims.Find(payload.RootElement, audience).Any(jwt.Audience!.Contains))
            {
                return Invalid("is for another audience");
            }

            if (jwt.Claims?.All(claim => TokenClaims.Find(payload.RootElement, claim.Key).Any(claim.Value.Contains)) == false)
            {
                return Insufficient;
            }

            foreach (var (name, claim) in jwt.Headers ?? Enumerable.Empty<KeyValuePair<string, string>>())
            {
                string[] items = [.. TokenClaims.Find(payload.RootElement, claim)];
                var value = string.Join(',', items);
                if (value.Any(char.IsControl))
                {
                    return Invalid($"has a control character in the claim for the header {name}");
                }

                // HTTP drops these spaces, so the instance would see another user.
                if (items.Any(static item => item.StartsWith(' ') || item.EndsWith(' ')))
                {
                    return Invalid($"has an outer space in the claim for the header {name}");
                }

                headers[name] = value.Length > 0 ? value : null;
            }

            return null;
        }
        catch (Exception unreadable) when (unreadable is JsonException or FormatException or InvalidOperationException)
        {
            return Invalid("has unreadable claims");
        }
    }

    private static AccessRefusal Invalid(string problem) =>
        new(StatusCodes.Status401Unauthorized, $"The token {problem}.", "Bearer error=\"invalid_token\"");
}
