using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Coordination.Server.Trust;

/// <summary>
/// The built-in CA with its private key, at one step of its rotations. <c>docs/disk-format.md</c> describes its text. Immutable.
/// </summary>
/// <param name="Version">The number of the step. The greatest one is current.</param>
/// <param name="Key">The private key in PKCS #8 format.</param>
/// <param name="Root">The self-signed certificate.</param>
/// <param name="Previous">The root that members also trust during a rotation; otherwise null.</param>
/// <param name="Links">Roots signed by their predecessors, the newest first. Clients that trust an earlier root need them.</param>
internal sealed record Authority(long Version, byte[] Key, byte[] Root, byte[]? Previous, IReadOnlyList<byte[]> Links)
{
    /// <summary>The number of rotations after which a connection setting still works. Each makes handshakes longer.</summary>
    public const int LinksMax = 5;

    private const string Title = "coordination authority, format 1";

    /// <summary>Members and clients accept a new certificate if their clocks are behind by this much.</summary>
    private static readonly TimeSpan Backdating = TimeSpan.FromDays(1);

    /// <summary>Roots have fixed dates, so a wrong clock at their creation does no harm.</summary>
    private static readonly DateTimeOffset RootBegin = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset RootEnd = RootBegin.AddYears(200);

    /// <summary>Gets the certificates that members trust, in PEM format.</summary>
    public string TrustedPem => PemOf(Previous is null ? [Root] : [Root, Previous]);

    /// <summary>Gets the number of rotations that have begun. Each has two versions.</summary>
    public long Generation => Version / 2;

    /// <summary>Gets the generation of the oldest root that still verifies the members.</summary>
    public long OldestGeneration => Generation - Links.Count;

    public static Authority Create()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var name = new X500DistinguishedName($"CN=Coordination CA {RandomNumberGenerator.GetHexString(8, lowercase: true)}");
        var root = Sign(RequestRoot(name, key), name, key, RootBegin, RootEnd);
        return new Authority(1, key.ExportPkcs8PrivateKey(), root, Previous: null, []);
    }

    /// <exception cref="InvalidDataException">The text is damaged, or has another format.</exception>
    public static Authority Parse(ReadOnlySpan<byte> text)
    {
        try
        {
            var lines = Encoding.UTF8.GetString(text).TrimStart('\uFEFF')
                .Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
            var fields = lines.Select(static line => line.Split(' ')).ToLookup(static words => words[0], static words => words[^1]);
            byte[][] Read(string field) => [.. fields[field].Select(Convert.FromBase64String)];
            var authority = new Authority(
                long.Parse(fields["version"].Single(), CultureInfo.InvariantCulture), Read("key").Single(), Read("root").Single(),
                Read("previous").SingleOrDefault(), Read("link"));
            using var root = X509CertificateLoader.LoadCertificate(authority.Root);
            using var key = authority.OpenKey();
            return lines[0] == Title && root.PublicKey.ExportSubjectPublicKeyInfo().SequenceEqual(key.ExportSubjectPublicKeyInfo())
                ? authority
                : throw new FormatException();
        }
        catch (Exception failure) when (failure is FormatException or OverflowException or InvalidOperationException
            or CryptographicException)
        {
            throw new InvalidDataException("The CA is damaged, or has the format of a later release.", failure);
        }
    }

    public byte[] Serialize()
    {
        static string Line(string field, byte[]? value) => value is null ? string.Empty : $"{field} {Convert.ToBase64String(value)}\n";
        return Encoding.UTF8.GetBytes(
            string.Create(CultureInfo.InvariantCulture, $"{Title}\nversion {Version}\n")
            + Line("key", Key) + Line("root", Root) + Line("previous", Previous) + string.Concat(Links.Select(link => Line("link", link))));
    }

    /// <summary>Returns the first step of a rotation: a new root signs, and this one is still trusted.</summary>
    public Authority BeginRotation()
    {
        var next = Create();
        using var key = next.OpenKey();
        using var root = X509CertificateLoader.LoadCertificate(next.Root);
        var link = Sign(RequestRoot(root.SubjectName, key), RootBegin, RootEnd);
        return next with { Version = Version + 1, Previous = Root, Links = [link, .. Links.Take(LinksMax - 1)] };
    }

    /// <summary>Returns the last step of a rotation: only the new root is trusted.</summary>
    public Authority EndRotation() => this with { Version = Version + 1, Previous = null };

    /// <summary>Returns true if a root is neither this one nor an earlier one. Returns false once the first root is forgotten.</summary>
    public bool IsForeign(byte[] root)
    {
        using var other = X509CertificateLoader.LoadCertificate(root);
        return OldestGeneration == 0 && !Links.Append(Root).Any(bytes =>
        {
            using var own = X509CertificateLoader.LoadCertificate(bytes);
            return own.Issuer == other.Subject;
        });
    }

    /// <summary>Returns a new key with a member's certificate and its chain, in PEM format.</summary>
    public string Issue(IEnumerable<string> hosts, DateTimeOffset now, TimeSpan lifetime)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts)
        {
            if (IPAddress.TryParse(host, out var address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host);
            }
        }

        var request = new CertificateRequest("CN=coordinator member", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(
            [new Oid(CertificateTrust.ServerAuthentication), new Oid(CertificateTrust.ClientAuthentication)], critical: false));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        request.CertificateExtensions.Add(names.Build());
        return $"{PemOf([Sign(request, now - Backdating, now + lifetime), .. Links])}{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    private static CertificateRequest RequestRoot(X500DistinguishedName name, ECDsa key)
    {
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request;
    }

    private static byte[] Sign(CertificateRequest request, X500DistinguishedName issuer, ECDsa key, DateTimeOffset from, DateTimeOffset to)
    {
        byte[] serial = [1, .. RandomNumberGenerator.GetBytes(15)];
        using var certificate = request.Create(issuer, X509SignatureGenerator.CreateForECDsa(key), from, to, serial);
        return certificate.RawData;
    }

    private static string PemOf(byte[][] certificates) =>
        string.Concat(certificates.Select(static certificate => $"{PemEncoding.WriteString("CERTIFICATE", certificate)}\n"));

    private byte[] Sign(CertificateRequest request, DateTimeOffset from, DateTimeOffset to)
    {
        using var root = X509CertificateLoader.LoadCertificate(Root);
        using var key = OpenKey();
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(root, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        return Sign(request, root.SubjectName, key, from, to);
    }

    private ECDsa OpenKey()
    {
        var key = ECDsa.Create();
        key.ImportPkcs8PrivateKey(Key, out _);
        return key;
    }
}
