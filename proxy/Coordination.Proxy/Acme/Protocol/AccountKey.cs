using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace Coordination.Proxy;

/// <summary>The key of an ACME account, which signs requests with ES256 (RFC 7515). Not thread-safe.</summary>
internal sealed class AccountKey : IDisposable
{
    private readonly ECDsa _key = ECDsa.Create();

    public AccountKey(string pem) => _key.ImportFromPem(pem);

    /// <summary>Creates a private key in PEM, for an account or a certificate.</summary>
    public static string CreatePem()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return key.ExportPkcs8PrivateKeyPem();
    }

    /// <summary>Returns the answer to a challenge (RFC 8555, section 8.1).</summary>
    public string Authorize(string token) =>
        $"{token}.{Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(DescribePublicKey().ToJsonString())))}";

    /// <summary>Returns the body of a request.</summary>
    /// <param name="url">The URL of the request.</param>
    /// <param name="nonce">The last nonce from the authority.</param>
    /// <param name="account">The URL of the account; null while it is not known.</param>
    /// <param name="payload">The payload; null to read a resource.</param>
    public JsonObject Sign(string url, string nonce, string? account, JsonObject? payload)
    {
        var header = new JsonObject { ["alg"] = "ES256", ["nonce"] = nonce, ["url"] = url };
        header[account is null ? "jwk" : "kid"] = account is null ? DescribePublicKey() : JsonValue.Create(account);
        return Sign(header, payload, data => _key.SignData(data, HashAlgorithmName.SHA256));
    }

    /// <summary>Returns the proof that this key belongs to an external account (RFC 8555, section 7.3.4).</summary>
    public JsonObject Bind(string url, string id, byte[] macKey) => Sign(
        new JsonObject { ["alg"] = "HS256", ["kid"] = id, ["url"] = url }, DescribePublicKey(), data => HMACSHA256.HashData(macKey, data));

    /// <inheritdoc/>
    public void Dispose() => _key.Dispose();

    private static JsonObject Sign(JsonObject header, JsonObject? payload, Func<byte[], byte[]> sign)
    {
        var (head, body) = (Encode(header), payload is null ? string.Empty : Encode(payload));
        var signature = Base64Url.EncodeToString(sign(Encoding.ASCII.GetBytes($"{head}.{body}")));
        return new JsonObject { ["protected"] = head, ["payload"] = body, ["signature"] = signature };
    }

    private static string Encode(JsonObject value) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(value.ToJsonString()));

    /// <summary>The thumbprint requires the members in this order (RFC 7638).</summary>
    private JsonObject DescribePublicKey()
    {
        var point = _key.ExportParameters(includePrivateParameters: false).Q;
        return new JsonObject
        {
            ["crv"] = "P-256",
            ["kty"] = "EC",
            ["x"] = Base64Url.EncodeToString(point.X),
            ["y"] = Base64Url.EncodeToString(point.Y),
        };
    }
}
