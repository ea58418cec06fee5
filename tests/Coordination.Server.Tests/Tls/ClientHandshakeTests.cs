using System.Net.Security;
using System.Net.Sockets;
using System.Reflection;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Coordination.Certificates;
using Coordination.EmbeddedNodes;
using Coordination.Processes;

namespace Coordination.Server.Tests.Tls;

public sealed class ClientHandshakeTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    /// <summary>The server trusts only the root, and the client only the intermediate authority.</summary>
    [Fact]
    public async Task Both_sides_accept_certificates_of_an_intermediate_authority()
    {
        await using var port = await SecuredPort.StartAsync(static (options, root) =>
        {
            var server = root.CreateIntermediate("between").IssueServer("below");
            return options with
            {
                CertificateFile = server.CertificateFile,
                KeyFile = server.KeyFile,
                AuthorityFile = root.CertificateFile,
            };
        });
        using var other = port.Authority.CreateIntermediate("other");
        var client = other.IssueClient("alice");
        var options = ClientHandshake.CreateOptions(
            PemFiles.ReadAuthorities(Path.Combine(port.Authority.Folder, "between.pem")),
            PemFiles.ReadCertificate(client.CertificateFile, client.KeyFile));

        await using var connection = await RawConnection.ConnectAsync(port.Host.EndPoint);
        await using var stream = await connection.SecureAsync(options);
        await stream.WriteAsync("GET /version HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"u8.ToArray(), Stop);
        using var reader = new StreamReader(stream);

        Assert.StartsWith("HTTP/1.1 200", await reader.ReadLineAsync(Stop), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_is_not_accepted_is_described_as_in_Go()
    {
        await using var port = await SecuredPort.StartAsync();
        using var strangers = new TestCertificateAuthority("strangers");

        Assert.Equal(
            "x509: certificate signed by unknown authority", await FindProblemAsync(port, strangers.CertificateFile, "localhost"));
        Assert.Equal(
            "x509: certificate is valid for localhost, not other.test",
            await FindProblemAsync(port, port.Authority.CertificateFile, "other.test"));
    }

    [Fact]
    public void All_options_are_copied()
    {
        using var authority = new TestCertificateAuthority();
        var client = authority.IssueClient("alice");
        var options = new SslClientAuthenticationOptions
        {
            AllowRenegotiation = false,
            AllowTlsResume = false,
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            CertificateChainPolicy = new X509ChainPolicy(),
            CertificateRevocationCheckMode = X509RevocationMode.Offline,
            ClientCertificateContext = PemFiles.ReadCertificate(client.CertificateFile, client.KeyFile).Context,
            ClientCertificates = [],
            EnabledSslProtocols = SslProtocols.Tls13,
            LocalCertificateSelectionCallback = (_, _, _, _, _) => null!,
            RemoteCertificateValidationCallback = (_, _, _, errors) => errors == SslPolicyErrors.None,
            TargetHost = "a",
        };
        if (OperatingSystem.IsLinux())
        {
            options.AllowRsaPkcs1Padding = false;
            options.AllowRsaPssPadding = false;
            options.CipherSuitesPolicy = new CipherSuitesPolicy([TlsCipherSuite.TLS_AES_128_GCM_SHA256]);
        }

        var initial = new SslClientAuthenticationOptions();
        var copy = ClientHandshake.Copy(options);

        foreach (var property in typeof(SslClientAuthenticationOptions).GetProperties())
        {
            Assert.Equal(property.GetValue(options), property.GetValue(copy));

            // Only one value remains that is not obsolete.
            Assert.True(
                property.PropertyType == typeof(EncryptionPolicy) || !Equals(property.GetValue(initial), property.GetValue(options)),
                $"The test needs another value of {property.Name}.");
        }
    }

    private static async Task<string> FindProblemAsync(SecuredPort port, string authorities, string host)
    {
        var options = ClientHandshake.CreateOptions(PemFiles.ReadAuthorities(authorities), own: null);
        var failure = await Assert.ThrowsAsync<AuthenticationException>(
            async () => await ClientHandshake.SecureAsync(await ConnectAsync(), options, host, SslApplicationProtocol.Http2, Stop));
        var blocking = await Assert.ThrowsAsync<AuthenticationException>(
            async () => ClientHandshake.Secure(await ConnectAsync(), options, host, SslApplicationProtocol.Http2));
        Assert.Equal(failure.Message, blocking.Message);
        return failure.Message;

        async Task<Stream> ConnectAsync()
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(port.Host.EndPoint, Stop);
            return new NetworkStream(socket, ownsSocket: true);
        }
    }
}
