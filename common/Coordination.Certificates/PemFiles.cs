using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Coordination.Certificates;

/// <summary>Reads certificates and keys from PEM files. Text between their blocks is ignored.</summary>
internal static class PemFiles
{
    /// <summary>Reads a certificate with its key and intermediate certificates.</summary>
    /// <param name="certificateFile">The file with the certificate, followed by its intermediate certificates.</param>
    /// <param name="keyFile">The file with the key; null if the certificate's file contains it.</param>
    /// <exception cref="IOException">A file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Access to a file is denied.</exception>
    /// <exception cref="CryptographicException">The file has no certificate, or the key does not match it.</exception>
    public static OwnCertificate ReadCertificate(string certificateFile, string? keyFile)
    {
        var certificates = KeyTextReader.ReadFile(certificateFile);
        var keys = keyFile is null ? certificates : KeyTextReader.ReadFile(keyFile);
        return ParseCertificate(certificates, keys, certificateFile, keyFile ?? certificateFile);
    }

    /// <summary>Parses a certificate with its key and intermediate certificates. The sources are names for messages.</summary>
    /// <exception cref="CryptographicException">The text has no certificate, or the key does not match it.</exception>
    public static OwnCertificate ParseCertificate(string certificates, string keys, string certificateSource, string keySource)
    {
        var all = ReadAll(certificates, certificateSource);
        using var made = Join(all[0], keys, certificateSource, keySource);

        // On some platforms a key that was read from PEM can only be used for TLS after a conversion to PKCS #12.
#if NET9_0_OR_GREATER
        var leaf = X509CertificateLoader.LoadPkcs12(made.Export(X509ContentType.Pkcs12), password: null);
#else
        var leaf = new X509Certificate2(made.Export(X509ContentType.Pkcs12));
#endif
        X509Certificate2Collection between = [.. all.Where(certificate => certificate.Thumbprint != leaf.Thumbprint)];
        return new OwnCertificate(leaf, SslStreamCertificateContext.Create(leaf, between, offline: true));
    }

    /// <summary>Reads the certificates of authorities.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Access to the file is denied.</exception>
    /// <exception cref="CryptographicException">The file has no valid certificate.</exception>
    public static X509Certificate2Collection ReadAuthorities(string file) => ReadAll(KeyTextReader.ReadFile(file), file);

    /// <summary>Returns the reason why something cannot be read; null if it can.</summary>
    public static string? FindError(Func<object> read)
    {
        try
        {
            read();
            return null;
        }
        catch (Exception unreadable) when (IsUnreadable(unreadable))
        {
            return unreadable.Message;
        }
    }

    public static bool IsUnreadable(Exception exception) =>
        exception is IOException or UnauthorizedAccessException or CryptographicException;

    private static X509Certificate2Collection ReadAll(string text, string file)
    {
        X509Certificate2Collection all = [];
        try
        {
            all.ImportFromPem(text);
        }
        catch (CryptographicException invalid)
        {
            throw new CryptographicException($"{file} contains an invalid certificate.", invalid);
        }

        return all.Count > 0 ? all : throw new CryptographicException($"{file} contains no certificate in PEM format.");
    }

    private static X509Certificate2 Join(X509Certificate2 leaf, string keys, string certificateFile, string keyFile)
    {
        try
        {
            return X509Certificate2.CreateFromPem(leaf.ExportCertificatePem(), keys);
        }
        catch (Exception invalid) when (invalid is CryptographicException or ArgumentException)
        {
            // .NET reports all of this alike, and a key of another certificate as an invalid argument.
            var reason = keys.Contains("ENCRYPTED", StringComparison.Ordinal)
                ? $"The key in {keyFile} is encrypted. Write it without a password: openssl pkey -in {keyFile} -out NEW_FILE"
                : !keys.Contains("PRIVATE KEY-----", StringComparison.Ordinal) ? $"{keyFile} contains no private key in PEM format."
                : FindUnusableKind(leaf) is { } kind
                    ? $"{certificateFile} has a key of the kind {kind}, which .NET cannot use. Issue it for an ECDSA or RSA key."
                    : $"The key in {keyFile} does not belong to the certificate, or is damaged.";
            throw new CryptographicException(reason, invalid);
        }
    }

    /// <summary>Returns the kind of a certificate's key if .NET can verify such signatures, but not create them.</summary>
    private static string? FindUnusableKind(X509Certificate2 certificate) => certificate.GetKeyAlgorithm() switch
    {
        "1.2.840.113549.1.1.1" or "1.2.840.10045.2.1" => null,
        "1.2.840.113549.1.1.10" => "RSASSA-PSS",
        "1.3.101.112" => "Ed25519",
        "1.3.101.113" => "Ed448",
        var other => other,
    };
}
