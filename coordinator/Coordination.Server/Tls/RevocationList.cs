using System.Collections.Frozen;
using System.Formats.Asn1;
using System.Numerics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Coordination.Certificates;

namespace Coordination.Server.Tls;

/// <summary>
/// The serial numbers of revoked certificates, from revocation lists in PEM or DER format (RFC 5280, section 5.1). As in etcd, the
/// signatures and dates of the lists are not checked. Immutable.
/// </summary>
internal sealed class RevocationList
{
    private const string Label = "X509 CRL";

    private readonly FrozenSet<BigInteger> _serialNumbers;

    private RevocationList(IEnumerable<BigInteger> serialNumbers) => _serialNumbers = serialNumbers.ToFrozenSet();

    /// <summary>Reads a file, which can contain the lists of several authorities.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Access to the file is denied.</exception>
    /// <exception cref="CryptographicException">The content is not a revocation list.</exception>
    public static RevocationList Read(string file)
    {
        var content = File.ReadAllBytes(file);
        try
        {
            List<byte[]> lists = [.. FindPem(KeyTextReader.Decode(content))];
            return new RevocationList((lists.Count > 0 ? lists : [content]).SelectMany(ReadSerialNumbers));
        }
        catch (AsnContentException invalid)
        {
            throw new CryptographicException($"{file} contains no revocation list in PEM or DER format.", invalid);
        }
    }

    /// <summary>Returns whether a certificate was revoked.</summary>
    public bool Contains(X509Certificate2 certificate) =>
        _serialNumbers.Contains(new BigInteger(certificate.SerialNumberBytes.Span, isUnsigned: false, isBigEndian: true));

    private static IEnumerable<byte[]> FindPem(string text)
    {
        while (PemEncoding.TryFind(text, out var fields))
        {
            if (text[fields.Label] == Label)
            {
                yield return Convert.FromBase64String(text[fields.Base64Data]);
            }

            text = text[fields.Location.End..];
        }
    }

    private static List<BigInteger> ReadSerialNumbers(byte[] list)
    {
        var body = new AsnReader(list, AsnEncodingRules.DER).ReadSequence().ReadSequence();
        if (body.PeekTag().HasSameClassAndValue(Asn1Tag.Integer))
        {
            body.ReadInteger();
        }

        // The algorithm, the issuer, and the time of this update. The time of the next one can be missing.
        body.ReadSequence();
        body.ReadSequence();
        body.ReadEncodedValue();
        if (body.HasData && IsTime(body.PeekTag()))
        {
            body.ReadEncodedValue();
        }

        List<BigInteger> serialNumbers = [];
        if (body.HasData && body.PeekTag().HasSameClassAndValue(Asn1Tag.Sequence))
        {
            var entries = body.ReadSequence();
            while (entries.HasData)
            {
                serialNumbers.Add(entries.ReadSequence().ReadInteger());
            }
        }

        return serialNumbers;
    }

    private static bool IsTime(Asn1Tag tag) =>
        tag.HasSameClassAndValue(Asn1Tag.UtcTime) || tag.HasSameClassAndValue(Asn1Tag.GeneralizedTime);
}
