using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Coordination.Transport.Links;
using Microsoft.AspNetCore.Connections;

namespace Coordination.Server.Tls;

/// <summary>The client side of TLS between members: handshakes with peer ports, and the verification of members. Thread-safe.</summary>
/// <param name="options">The settings of the peer port.</param>
/// <param name="certificates">Their files.</param>
internal sealed class OutgoingTls(TlsOptions options, PortCertificates certificates)
{
    private readonly RemoteCertificateCheck _check = new(options, certificates);
    private readonly CipherSuitesPolicy? _ciphers = CipherSuiteNames.PolicyOf(options.CipherSuites);

    /// <summary>Runs the handshake on a connection for HTTP. The returned stream owns the connection.</summary>
    /// <inheritdoc cref="StreamSecurity"/>
    public async ValueTask<Stream> SecureAsync(
        Stream connection, Uri server, SslApplicationProtocol protocol, CancellationToken cancellationToken)
    {
        var stream = new SslStream(connection);
        await AuthenticateAsync(
            stream, server, protocol == MessageOffer.Protocol ? [SslApplicationProtocol.Http11, protocol] : [protocol], cancellationToken);
        return stream;
    }

    /// <summary>Runs the handshake on a connection of the silo. The result owns the connection.</summary>
    public async ValueTask<ConnectionContext> SecureAsync(ConnectionContext connection, Uri server, CancellationToken cancellationToken)
    {
        var stream = new SslStream(new PipeStream(connection.Transport), leaveInnerStreamOpen: true);
        try
        {
            await AuthenticateAsync(stream, server, protocols: null, cancellationToken);
            return new SecuredConnection(connection, stream);
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    private async Task AuthenticateAsync(
        SslStream stream, Uri server, List<SslApplicationProtocol>? protocols, CancellationToken cancellationToken)
    {
        string? problem = null;
        try
        {
            await stream.AuthenticateAsClientAsync(OptionsFor(server, protocols, found => problem = found), cancellationToken);
        }
        catch (AuthenticationException failure)
        {
            await stream.DisposeAsync();

            // Without the inner exception, which has a general message that callers would report instead.
            throw new AuthenticationException(problem ?? HandshakeFailure.Describe(failure));
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    private SslClientAuthenticationOptions OptionsFor(Uri server, List<SslApplicationProtocol>? protocols, Action<string?> onChecked)
    {
        var host = UrlScheme.IsSocket(server) ? null : server.DnsSafeHost;
        return new SslClientAuthenticationOptions
        {
            TargetHost = host ?? "localhost",
            ApplicationProtocols = protocols,
            EnabledSslProtocols = options.Versions,
            CipherSuitesPolicy = _ciphers,
            ClientCertificateContext = certificates.FindOutgoing()?.Context,
            CertificateChainPolicy = _check.PolicyFor(CertificateTrust.ServerAuthentication),

            // As in etcd, members with certificates that they have signed themselves do not check each other.
            RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
            {
                var problem = options.GenerateCertificate
                    ? null
                    : _check.FindServerProblem((X509Certificate2)certificate!, chain, host);
                onChecked(problem);
                return problem is null;
            },
        };
    }
}
