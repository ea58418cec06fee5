using System.Net.Security;
using Microsoft.AspNetCore.Connections;

namespace Coordination.Proxy;

/// <summary>
/// Recognizes the connections with which an authority validates a TLS-ALPN-01 challenge (RFC 8737). Kestrel's handshake callback does not
/// get the offered protocols, so a middleware reads them first and marks the connection.
/// </summary>
internal sealed class AcmeHandshake
{
    private const ushort ProtocolsExtension = 16;

    /// <summary>The same as Kestrel's timeout for handshakes.</summary>
    private static readonly TimeSpan HelloTimeout = TimeSpan.FromSeconds(10);
    private static readonly AcmeHandshake Mark = new();

    /// <summary>Gets the extension's data: the lengths of the list and of its only entry, and the entry.</summary>
    private static ReadOnlySpan<byte> OnlyAcme => "\0\v\nacme-tls/1"u8;

    public static bool IsMarked(ConnectionContext connection) => connection.Features.Get<AcmeHandshake>() is not null;

    /// <summary>The middleware before the handshake.</summary>
    public static async Task MarkAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        try
        {
            using var limit = new CancellationTokenSource(HelloTimeout);
            var hello = await ClientHelloReader.PeekAsync(connection.Transport.Input, limit.Token);
            if (ClientHelloReader.TryFindExtension(hello, ProtocolsExtension, out var protocols) && protocols.SequenceEqual(OnlyAcme))
            {
                connection.Features.Set(Mark);
            }
        }
        catch (Exception gone) when (gone is OperationCanceledException or IOException)
        {
            return;
        }

        await next(connection);
    }

    /// <summary>The middleware after the handshake. A marked connection has no client certificate, so it must not send requests.</summary>
    public static Task CloseAsync(ConnectionContext connection, ConnectionDelegate next) =>
        IsMarked(connection) ? Task.CompletedTask : next(connection);

    /// <summary>Returns the options of a marked connection.</summary>
    public static SslServerAuthenticationOptions OptionsFor(OwnCertificate challenge) => new()
    {
        ServerCertificateContext = challenge.Context,
        ApplicationProtocols = [new SslApplicationProtocol("acme-tls/1")],
        AllowTlsResume = false,
    };
}
