using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Coordination.Api.Access;
using Microsoft.AspNetCore.Connections;

namespace Coordination.Server.Tls;

/// <summary>The server side of TLS on a port: the handshake, and the check of clients. Thread-safe.</summary>
/// <param name="options">The settings of the port.</param>
/// <param name="certificates">Their files.</param>
/// <param name="rejections">Receives the connections that are rejected.</param>
/// <param name="isForMembers">Whether the clients are members, which have to connect from an address in their certificate.</param>
internal sealed class PortTls(TlsOptions options, PortCertificates certificates, TlsRejections rejections, bool isForMembers)
{
    private static readonly List<SslApplicationProtocol> Http1 = [SslApplicationProtocol.Http11];
    private static readonly List<SslApplicationProtocol> AllProtocols =
        [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11, new SslApplicationProtocol("Orleans1")];

    private readonly RemoteCertificateCheck _check = new(options, certificates);
    private readonly CipherSuitesPolicy? _ciphers = CipherSuiteNames.PolicyOf(options.CipherSuites);

    /// <summary>As in etcd, authorities alone make client certificates mandatory.</summary>
    private readonly bool _needsClientCertificate = options.RequireClientCertificate || options.AuthorityFile is not null;

    /// <summary>Gets a value that indicates whether joined proxies can sign in with their certificates.</summary>
    public bool AcceptsProxies { get; init; }

    /// <summary>Runs the handshake on a connection, from which nothing has been consumed.</summary>
    /// <param name="connection">The connection. The result owns it; after an exception, the caller does.</param>
    /// <param name="servesHttp2">Whether the port serves HTTP/2.</param>
    /// <param name="cancellationToken">Ends the handshake.</param>
    /// <exception cref="AuthenticationException">The connection is rejected, and this was logged.</exception>
    /// <exception cref="IOException">The client closed the connection.</exception>
    public async Task<ConnectionContext> SecureAsync(
        ConnectionContext connection, bool servesHttp2, CancellationToken cancellationToken)
    {
        var encrypted = new PipeStream(connection.Transport);
        connection.Features.Set(encrypted);
        var stream = await SecureAsync(
            new SslStream(encrypted, leaveInnerStreamOpen: true), connection.Transport.Input,
            connection.RemoteEndPoint, servesHttp2, cancellationToken);
        try
        {
            IdentifyUser(connection, stream);
            return new SecuredConnection(connection, stream);
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs the handshake on a stream, and returns it. A failure disposes it.</summary>
    /// <param name="stream">The stream.</param>
    /// <param name="hello">The first bytes of the client, which are not consumed.</param>
    /// <param name="client">The address of the client.</param>
    /// <param name="servesHttp2">Whether the port serves HTTP/2.</param>
    /// <param name="cancellationToken">Ends the handshake.</param>
    /// <exception cref="AuthenticationException">The connection is rejected, and this was logged.</exception>
    /// <exception cref="IOException">The client closed the connection.</exception>
    public async Task<SslStream> SecureAsync(
        SslStream stream, PipeReader hello, EndPoint? client, bool servesHttp2, CancellationToken cancellationToken)
    {
        string? problem = null;
        try
        {
            var handshake = OptionsFor(await certificates.ChooseOwnAsync(hello, cancellationToken), servesHttp2);
            if (_needsClientCertificate)
            {
                handshake.RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
                    (problem = _check.FindClientProblem(certificate as X509Certificate2, chain)) is null;
            }
            else if (AcceptsProxies && await ClientHello.IsFromProxyAsync(hello, cancellationToken))
            {
                RequestProxyCertificate(handshake);
            }

            await stream.AuthenticateAsServerAsync(handshake, cancellationToken);
            if (stream.RemoteCertificate is X509Certificate2 certificate
                && (problem = await FindAddressProblemAsync(certificate, client, cancellationToken)) is not null)
            {
                throw new AuthenticationException(problem);
            }

            return stream;
        }
        catch (AuthenticationException failure)
        {
            rejections.Add(client, stream.TargetHostName, problem ?? HandshakeFailure.Describe(failure));
            await stream.DisposeAsync();
            throw;
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    /// <summary>Reports a client that did not begin a handshake on a port that only serves TLS.</summary>
    public void OnPlainConnection(ConnectionContext connection) =>
        rejections.Add(connection.RemoteEndPoint, string.Empty, "tls: first record does not look like a TLS handshake");

    /// <summary>
    /// The handshake proves that the client has the key. Each request then checks that the key has a user. Other clients get no certificate
    /// request, because browsers would show a dialog.
    /// </summary>
    private static void RequestProxyCertificate(SslServerAuthenticationOptions handshake)
    {
        (handshake.ClientCertificateRequired, handshake.AllowTlsResume) = (true, false);
        handshake.CertificateChainPolicy = CertificateTrust.PolicyFor([], CertificateTrust.ClientAuthentication);
        handshake.RemoteCertificateValidationCallback = static (_, certificate, _, _) =>
            certificate is X509Certificate2 shown && ProxyCertificate.FindUser(shown) is not null;
    }

    private SslServerAuthenticationOptions OptionsFor(OwnCertificate own, bool servesHttp2) => new()
    {
        ServerCertificateContext = own.Context,
        ApplicationProtocols = servesHttp2 ? AllProtocols : Http1,
        EnabledSslProtocols = options.Versions,
        CipherSuitesPolicy = _ciphers,
        AllowRenegotiation = false,
        ClientCertificateRequired = _needsClientCertificate,

        // A resumed session has no intermediate certificates of the client, so it could not be checked again.
        AllowTlsResume = !_needsClientCertificate,
        CertificateChainPolicy = _needsClientCertificate ? _check.PolicyFor(CertificateTrust.ClientAuthentication) : null,
    };

    private async Task<string?> FindAddressProblemAsync(
        X509Certificate2 certificate, EndPoint? client, CancellationToken cancellationToken) =>
        isForMembers && !options.SkipAddressCheck && client is IPEndPoint end
            ? await CertificateHosts.FindProblemAsync(certificate, end.Address, HostLookup.System, cancellationToken)
            : null;

    private void IdentifyUser(ConnectionContext connection, SslStream stream)
    {
        if (isForMembers || stream.RemoteCertificate is not X509Certificate2 certificate)
        {
            return;
        }

        if (options.RequireClientCertificate && RemoteCertificateCheck.FindCommonName(certificate) is { } name)
        {
            connection.Features.Set(new CertificateUser(name));
        }
        else if (AcceptsProxies && !_needsClientCertificate && ProxyCertificate.FindUser(certificate) is { } proxy)
        {
            connection.Features.Set(new CertificateUser(proxy, IsSelfSigned: true));
        }
    }
}
