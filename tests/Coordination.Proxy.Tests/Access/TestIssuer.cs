using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace Coordination.Proxy.Tests.Access;

/// <summary>Creates tokens without the library that the proxy uses to validate them.</summary>
internal sealed class TestIssuer : IDisposable
{
    private readonly RSA _rsa = RSA.Create(2048);
    private readonly ECDsa _ec = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    public string Name { get; set; } = string.Empty;

    /// <summary>Gets the key set. Its symmetric key must never be accepted.</summary>
    public string KeySet
    {
        get
        {
            var (rsa, ec) = (_rsa.ExportParameters(false), _ec.ExportParameters(false).Q);
            return $$"""
                { "keys": [
                  { "kty": "RSA", "kid": "rsa", "use": "sig", "n": "{{Encode(rsa.Modulus!)}}", "e": "{{Encode(rsa.Exponent!)}}" },
                  { "kty": "EC", "kid": "ec", "crv": "P-256", "x": "{{Encode(ec.X!)}}", "y": "{{Encode(ec.Y!)}}" },
                  { "kty": "oct", "kid": "oct", "k": "{{Encode(new byte[32])}}" } ] }
                """;
        }
    }

    /// <summary>Returns a token for the audience "shop".</summary>
    /// <param name="claims">Claims that replace those of a valid token; null values remove them.</param>
    /// <param name="header">The header of the token.</param>
    public string Sign(string claims = "{}", string header = """{"alg":"ES256","kid":"ec"}""")
    {
        var payload = new JsonObject { ["iss"] = Name, ["aud"] = "shop", ["sub"] = "ada", ["exp"] = 4_000_000_000 };
        foreach (var (name, value) in JsonNode.Parse(claims)!.AsObject())
        {
            payload.Remove(name);
            if (value is not null)
            {
                payload[name] = value.DeepClone();
            }
        }

        var content = $"{Encode(Encoding.UTF8.GetBytes(header))}.{Encode(Encoding.UTF8.GetBytes(payload.ToJsonString()))}";
        var bytes = Encoding.ASCII.GetBytes(content);
        var signature = $"{JsonNode.Parse(header)!["alg"]}" switch
        {
            "RS256" => _rsa.SignData(bytes, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1),
            "PS256" => _rsa.SignData(bytes, HashAlgorithmName.SHA256, RSASignaturePadding.Pss),
            "ES256" => _ec.SignData(bytes, HashAlgorithmName.SHA256),
            "HS256" => HMACSHA256.HashData(new byte[32], bytes),
            _ => [],
        };
        return $"{content}.{Encode(signature)}";
    }

    public void Dispose()
    {
        _rsa.Dispose();
        _ec.Dispose();
    }

    private static string Encode(byte[] bytes) => Base64Url.EncodeToString(bytes);
}
