using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Coordination.Certificates;
using Microsoft.IdentityModel.Tokens;

namespace Coordination.Api.Access;

/// <summary>The keys for JWT tokens, from files as etcd reads them.</summary>
/// <param name="Verifying">Verifies tokens.</param>
/// <param name="Signing">Signs tokens; null for a server that only verifies them.</param>
internal sealed record JwtKeys(SecurityKey Verifying, SecurityKey? Signing)
{
    private const int RsaBitsMin = 2048;
    private const int BitsPerByte = 8;

    /// <summary>Reads the keys.</summary>
    /// <exception cref="IOException">A file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">A file cannot be read.</exception>
    /// <exception cref="InvalidDataException">A key is missing, or does not fit to the sign method or to the other one.</exception>
    public static JwtKeys Load(JwtSettings settings)
    {
        if (settings.SignMethod.StartsWith('H'))
        {
            var secret = ReadSecret(settings);
            return new JwtKeys(secret, secret);
        }

        var own = settings.PrivateKeyFile.Length > 0 ? Read(settings.PrivateKeyFile, settings.SignMethod, isPrivate: true) : null;
        var known = settings.PublicKeyFile.Length > 0 ? Read(settings.PublicKeyFile, settings.SignMethod, isPrivate: false) : own;
        if (known is null)
        {
            throw new InvalidDataException($"{settings.SignMethod} needs the option priv-key, or pub-key to only verify tokens");
        }

        return own is null || (own.N, own.E, own.X, own.Y) == (known.N, known.E, known.X, known.Y)
            ? new JwtKeys(known, own)
            : throw new InvalidDataException($"{settings.PublicKeyFile} is not the public key of {settings.PrivateKeyFile}");
    }

    private static SymmetricSecurityKey ReadSecret(JwtSettings settings)
    {
        if (settings.PrivateKeyFile.Length == 0)
        {
            throw new InvalidDataException($"{settings.SignMethod} needs the option priv-key with the file of the secret");
        }

        // The secret is bytes, not text: etcd and earlier releases sign with the whole file.
        var secret = File.ReadAllBytes(settings.PrivateKeyFile);
        var bytesMin = int.Parse(settings.SignMethod.AsSpan(2), provider: null) / BitsPerByte;
        return secret.Length >= bytesMin
            ? new SymmetricSecurityKey(secret)
            : throw new InvalidDataException(
                $"{settings.SignMethod} needs a secret of at least {bytesMin} bytes, and {settings.PrivateKeyFile} has {secret.Length}");
    }

    private static JsonWebKey Read(string file, string method, bool isPrivate)
    {
        var pem = KeyTextReader.ReadFile(file);
        JsonWebKey key;
        try
        {
            key = method.StartsWith('E') ? ReadCurve(pem, isPrivate) : ReadRsa(pem, isPrivate);
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException or NotSupportedException)
        {
            var kind = $"{(isPrivate ? "private" : "public")} {(method.StartsWith('E') ? "EC" : "RSA")} key";
            throw new InvalidDataException($"{file} has no {kind} in PEM, as {method} needs it", exception);
        }

        var curve = method switch { "ES256" => "P-256", "ES384" => "P-384", "ES512" => "P-521", _ => null };
        if (curve != key.Crv)
        {
            throw new InvalidDataException($"{method} needs a key of the curve {curve}, and {file} has one of {key.Crv}");
        }

        return curve is not null || key.KeySize >= RsaBitsMin
            ? key
            : throw new InvalidDataException($"{method} needs a key of at least {RsaBitsMin} bits, and {file} has one of {key.KeySize}");
    }

    private static JsonWebKey ReadRsa(string pem, bool isPrivate)
    {
        using var certificate = FindCertificate(pem);
        using var key = certificate?.GetRSAPublicKey() ?? RSA.Create();
        if (certificate is null)
        {
            key.ImportFromPem(pem);
        }

        return JsonWebKeyConverter.ConvertFromRSASecurityKey(new RsaSecurityKey(key.ExportParameters(isPrivate)));
    }

    private static JsonWebKey ReadCurve(string pem, bool isPrivate)
    {
        using var certificate = FindCertificate(pem);
        using var key = certificate?.GetECDsaPublicKey() ?? ECDsa.Create();
        if (certificate is null)
        {
            key.ImportFromPem(pem);
        }

        // The converted key refers to the original one, which is disposed. Its numbers are complete.
        using var exported = ECDsa.Create(key.ExportParameters(isPrivate));
        var converted = JsonWebKeyConverter.ConvertFromECDsaSecurityKey(new ECDsaSecurityKey(exported));
        return new JsonWebKey { Kty = converted.Kty, Crv = converted.Crv, X = converted.X, Y = converted.Y, D = converted.D };
    }

    private static X509Certificate2? FindCertificate(string pem) =>
        pem.Contains("BEGIN CERTIFICATE", StringComparison.Ordinal) ? X509Certificate2.CreateFromPem(pem) : null;
}
