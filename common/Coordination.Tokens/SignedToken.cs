using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Coordination.Tokens;

/// <summary>A JWT with an asymmetric signature, which is not validated yet.</summary>
/// <param name="Content">The token.</param>
/// <param name="KeyId">The id of its key; empty for none.</param>
/// <param name="Issuer">The issuer that it names; empty for none.</param>
internal readonly record struct SignedToken(JsonWebToken Content, string KeyId, string Issuer)
{
    public const int LengthMax = 16 * 1024;

    private static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(1);

    /// <summary>Only asymmetric algorithms: with HMAC, a client could use the issuer's public key as the secret.</summary>
    private static readonly string[] Algorithms = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512"];

    private static readonly JsonWebTokenHandler Handler = new();

    /// <summary>Returns null if the text is not such a token.</summary>
    public static SignedToken? Parse(string text)
    {
        try
        {
            // Encrypted tokens have four dots. "crit" lists extensions that a validator must understand (RFC 7515, section 4.1.11).
            return text.Length <= LengthMax && text.AsSpan().Count('.') == 2
                && new JsonWebToken(text.AsMemory()) is { IsSigned: true } token && Algorithms.Contains(token.Alg)
                && !token.TryGetHeaderValue<object>("crit", out _)
                ? new SignedToken(token, token.Kid ?? string.Empty, token.Issuer ?? string.Empty)
                : null;
        }
        catch (Exception malformed) when (malformed is not OutOfMemoryException)
        {
            // The parser throws many types for malformed input. The request is refused in every case.
            return null;
        }
    }

    /// <summary>Returns the end of a sentence that begins with "The token", for a failed validation.</summary>
    public static string Describe(Exception? failure) => failure switch
    {
        SecurityTokenInvalidLifetimeException => "has expired, is not valid yet, or has no expiry",
        SecurityTokenInvalidAudienceException => "is for another audience",
        SecurityTokenInvalidIssuerException => "is from another issuer",
        SecurityTokenInvalidSignatureException => "has an invalid signature",
        _ => "is not valid",
    };

    /// <summary>Checks the signature, the lifetime, the issuer and the audience.</summary>
    /// <param name="issuer">The expected issuer.</param>
    /// <param name="keys">Its keys.</param>
    /// <param name="audiences">The accepted audiences; null if the caller checks another claim instead.</param>
    /// <param name="now">The time.</param>
    public Task<TokenValidationResult> ValidateAsync(string issuer, SecurityKey[] keys, IEnumerable<string>? audiences, DateTime now) =>
        Handler.ValidateTokenAsync(Content, new TokenValidationParameters
        {
            IssuerSigningKeys = keys,
            ValidAlgorithms = Algorithms,
            ValidIssuer = issuer,
            ValidateAudience = audiences is not null,
            ValidAudiences = audiences,
            IgnoreTrailingSlashWhenValidatingAudience = false,
            LifetimeValidator = (begin, end, _, _) => end > now - ClockSkew && (begin is null || begin <= now + ClockSkew),
        });
}
