using System.Net.Security;

namespace Coordination.Transport.Links;

/// <summary>Runs the TLS handshake on a new connection to a server.</summary>
/// <param name="connection">The connection. The result owns it; a failure closes it.</param>
/// <param name="server">The URL of the server, whose host its certificate must have.</param>
/// <param name="protocol">The protocol for the connection. A <see cref="MessageOffer"/> needs HTTP/1.1 beside it.</param>
/// <param name="cancellationToken">Cancels the handshake.</param>
/// <returns>The stream of decrypted bytes, an <see cref="SslStream"/>.</returns>
/// <exception cref="System.Security.Authentication.AuthenticationException">One side rejects the other; the message says why.</exception>
public delegate ValueTask<Stream> StreamSecurity(
    Stream connection, Uri server, SslApplicationProtocol protocol, CancellationToken cancellationToken);
