using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Net.Security;

namespace Coordination.Server.Tls;

/// <summary>Reads what a client offers in the first message of a TLS handshake (RFC 8446, section 4.1.2), without consuming it.</summary>
internal static class ClientHello
{
    private const ushort SignatureAlgorithms = 13;
    private const ushort ApplicationProtocols = 16;
    private const ushort EcdsaWithP521 = 0x0603;

    /// <summary>
    /// Returns whether the client accepts certificates with a key on the curve P-521. Browsers do not. If the message cannot be read, the
    /// handshake decides.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled first.</exception>
    public static async ValueTask<bool> AcceptsP521Async(PipeReader input, CancellationToken cancellationToken) =>
        FindSignatureAlgorithms(await ClientHelloReader.PeekAsync(input, cancellationToken)) is not { } algorithms
        || algorithms.Contains(EcdsaWithP521);

    /// <summary>Returns whether the client offers a <see cref="ProxyCertificate"/>.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled first.</exception>
    public static async ValueTask<bool> IsFromProxyAsync(PipeReader input, CancellationToken cancellationToken) =>
        Offers(await ClientHelloReader.PeekAsync(input, cancellationToken), ProxyCertificate.Offer);

    /// <summary>Returns whether a message offers a protocol.</summary>
    public static bool Offers(ReadOnlySpan<byte> message, SslApplicationProtocol protocol) =>
        ClientHelloReader.TryFindExtension(message, ApplicationProtocols, out var protocols)
        && protocols.IndexOf(protocol.Protocol.Span) >= 0;

    /// <summary>Returns the accepted signature algorithms; null if the message has none, or is malformed.</summary>
    public static ushort[]? FindSignatureAlgorithms(ReadOnlySpan<byte> message) =>
        ClientHelloReader.TryFindExtension(message, SignatureAlgorithms, out var data) ? ReadList(data) : null;

    private static ushort[] ReadList(ReadOnlySpan<byte> data)
    {
        var values = new ushort[Math.Max(0, (data.Length / sizeof(ushort)) - 1)];
        for (var i = 0; i < values.Length; i++)
        {
            values[i] = BinaryPrimitives.ReadUInt16BigEndian(data[((i + 1) * sizeof(ushort))..]);
        }

        return values;
    }
}
