using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Coordination.Certificates;

/// <summary>The client side of TLS handshakes.</summary>
internal static class ClientHandshake
{
    /// <summary>Returns options that send the client's whole chain, and accept the certificates that Go accepts.</summary>
    /// <param name="authorities">The only trusted authorities; null for those of the system.</param>
    /// <param name="own">The client's certificate; null for none.</param>
    public static SslClientAuthenticationOptions CreateOptions(X509Certificate2Collection? authorities, OwnCertificate? own) => new()
    {
        ClientCertificateContext = own?.Context,
        CertificateChainPolicy = CertificateTrust.PolicyFor(authorities, CertificateTrust.ServerAuthentication),
        RemoteCertificateValidationCallback = static (connection, certificate, chain, errors) =>
            FindProblem(certificate as X509Certificate2, chain, errors, ((SslStream)connection).TargetHostName) is { } problem
                ? throw new AuthenticationException(problem)
                : true,
    };

    /// <summary>
    /// Runs the handshake on a new connection. The HTTP client would copy the options once for all connections to a server. Here, a changed
    /// certificate in the options applies to the next connection.
    /// </summary>
    /// <param name="connection">The connection. The result owns it, and a failure closes it.</param>
    /// <param name="options">The options, except for the name of the server and the protocol.</param>
    /// <param name="host">The host name or address of the server.</param>
    /// <param name="protocol">The protocol for the connection.</param>
    /// <param name="cancellationToken">Cancels the handshake.</param>
    /// <exception cref="AuthenticationException">One side rejects the other.</exception>
    public static async ValueTask<SslStream> SecureAsync(
        Stream connection, SslClientAuthenticationOptions options, string host, SslApplicationProtocol protocol,
        CancellationToken cancellationToken)
    {
        var stream = new SslStream(connection);
        try
        {
            await stream.AuthenticateAsClientAsync(CopyFor(options, host, protocol), cancellationToken).ConfigureAwait(false);
            return stream;
        }
        catch (Exception failure)
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            ThrowIfRejected(failure);
            throw;
        }
    }

    /// <summary>Like <see cref="SecureAsync"/>, without the thread pool.</summary>
    public static SslStream Secure(Stream connection, SslClientAuthenticationOptions options, string host, SslApplicationProtocol protocol)
    {
        var stream = new SslStream(connection);
        try
        {
            stream.AuthenticateAsClient(CopyFor(options, host, protocol));
            return stream;
        }
        catch (Exception failure)
        {
            stream.Dispose();
            ThrowIfRejected(failure);
            throw;
        }
    }

    /// <summary>Copies all options, including those that later releases of .NET add.</summary>
    internal static SslClientAuthenticationOptions Copy(SslClientAuthenticationOptions options) =>
        (SslClientAuthenticationOptions)CloneFields(options);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = nameof(MemberwiseClone))]
    private static extern object CloneFields(object original);

    /// <summary>Throws the reason for a rejected certificate. .NET 11 hides it in an inner exception.</summary>
    private static void ThrowIfRejected(Exception failure)
    {
        if (failure is AuthenticationException { InnerException: AuthenticationException reason })
        {
            throw reason;
        }
    }

    private static SslClientAuthenticationOptions CopyFor(
        SslClientAuthenticationOptions options, string host, SslApplicationProtocol protocol)
    {
        var copy = Copy(options);
        copy.TargetHost = host;
        copy.ApplicationProtocols = [protocol, .. options.ApplicationProtocols?.Where(ProxyCertificate.Offer.Equals) ?? []];
        return copy;
    }

    private static string? FindProblem(X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors, string host)
    {
        if (certificate is null || chain is null)
        {
            return "tls: server didn't provide a certificate";
        }

        var flaws = CertificateTrust.FindFlaws(chain);
        if (flaws != X509ChainStatusFlags.NoError)
        {
            return CertificateTrust.Describe(flaws, certificate);
        }

        return errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
            ? CertificateNames.FindMismatch(certificate, host) ?? $"x509: certificate is not valid for {host}"
            : null;
    }
}
