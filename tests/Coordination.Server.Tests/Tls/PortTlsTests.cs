using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using Coordination.Certificates;
using Coordination.EmbeddedNodes;
using Coordination.Processes;
using Coordination.Server.Listening.Ports;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Tls;

[Trait("Tier", "System")]
public sealed class PortTlsTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task One_port_serves_both_versions_of_http_with_and_without_tls()
    {
        await using var port = await SecuredPort.StartAsync(servesPlain: true);
        foreach (var version in new[] { HttpVersion.Version11, HttpVersion.Version20 })
        {
            using var secured = port.CreateClient(version);
            using var plain = port.Host.CreateClient(version);

            Assert.Equal($"HTTP/{version.ToString(version.Major == 2 ? 1 : 2)} https", await secured.GetStringAsync("/version", Stop));
            Assert.Equal($"HTTP/{version.ToString(version.Major == 2 ? 1 : 2)} http", await plain.GetStringAsync("/version", Stop));
        }

        Assert.Empty(port.Logs.Warnings);
        Assert.Empty(port.Host.Logs.Warnings);
    }

    [Fact]
    public async Task Large_bodies_arrive_unchanged()
    {
        await using var port = await SecuredPort.StartAsync();
        var body = RandomNumberGenerator.GetBytes(3_000_000);
        foreach (var version in new[] { HttpVersion.Version11, HttpVersion.Version20 })
        {
            using var client = port.CreateClient(version);
            using var response = await client.PostAsync("/digest", new ByteArrayContent(body), Stop);

            Assert.Equal(Convert.ToHexString(SHA256.HashData(body)), await response.Content.ReadAsStringAsync(Stop));
        }
    }

    /// <summary>Some clients use HTTP/2 without negotiating it.</summary>
    [Fact]
    public async Task Http2_needs_no_negotiation()
    {
        await using var port = await SecuredPort.StartAsync();
        await using var connection = await RawConnection.ConnectAsync(port.Host.EndPoint);
        await using var stream = await connection.SecureAsync(port.Authority.ClientOptions());

        await stream.WriteAsync("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\u0004\0\0\0\0\0"u8.ToArray(), Stop);
        var header = new byte[9];
        await stream.ReadExactlyAsync(header, Stop);

        Assert.Equal(4, header[3]);
        Assert.Empty(port.Host.Logs.Warnings);
    }

    [Fact]
    public async Task A_client_that_forgot_the_s_of_https_is_told_so()
    {
        await using var port = await SecuredPort.StartAsync();
        await using var connection = await RawConnection.ConnectAsync(port.Host.EndPoint);

        await connection.SendAsync("GET / HTTP/1.1\r\nHost: a\r\n\r\n");

        Assert.Contains("Client sent an HTTP request to an HTTPS server.", await connection.ReadToEndAsync(), StringComparison.Ordinal);
        Assert.Contains("first record does not look like a TLS handshake", Assert.Single(port.Logs.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_slow_and_a_malformed_handshake_end_without_disturbing_others()
    {
        var time = new FakeTimeProvider();
        await using var port = await SecuredPort.StartAsync(time: time);
        await using var slow = await RawConnection.ConnectAsync(port.Host.EndPoint);
        await using var malformed = await RawConnection.ConnectAsync(port.Host.EndPoint);
        await slow.SendAsync([0x16, 0x03, 0x01, 0x02, 0x00, 0x01]);
        await malformed.SendAsync([0x16, 0x03, 0x01, 0x00, 0x05, 0x01, 0xFF, 0xFF, 0xFF, 0xFF]);

        using var client = port.CreateClient(HttpVersion.Version20);
        Assert.Equal("HTTP/2 https", await client.GetStringAsync("/version", Stop));

        await malformed.ReadToEndAsync();
        time.Advance(new SharedPortLimits().FirstBytesTimeout);
        await slow.ReadToEndAsync();
        await port.Host.WaitForSilentConnectionsAsync(0);
        Assert.Single(port.Logs.Warnings);
        Assert.Empty(port.Host.Logs.Warnings);
    }

    [Theory]
    [InlineData("alice", "alice")]
    [InlineData("", "nobody")]
    public async Task The_common_name_of_a_client_certificate_is_the_user(string commonName, string user)
    {
        await using var port = await SecuredPort.StartAsync(RequireClients);
        var certificate = port.Authority.Issue("client", new TestCertificateOptions { CommonName = commonName });
        using var client = port.CreateClient(HttpVersion.Version20, certificate);

        Assert.Equal(user, await client.GetStringAsync("/user", Stop));
    }

    /// <summary>As in etcd, where only <c>--client-cert-auth</c> makes users of names.</summary>
    [Fact]
    public async Task Authorities_alone_make_a_client_certificate_mandatory_and_nobody_a_user()
    {
        await using var port = await SecuredPort.StartAsync(
            static (options, authority) => options with { AuthorityFile = authority.CertificateFile });
        using var client = port.CreateClient(HttpVersion.Version20, port.Authority.IssueClient("alice"));

        Assert.Equal("nobody", await client.GetStringAsync("/user", Stop));
        Assert.Contains("tls: client didn't provide a certificate", await port.FindRejectionAsync(null), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_intermediate_authority_is_known_by_the_chain_of_the_client()
    {
        await using var port = await SecuredPort.StartAsync(RequireClients);
        using var between = port.Authority.CreateIntermediate("between");
        var certificate = between.IssueClient("bob");
        var own = PemFiles.ReadCertificate(certificate.CertificateFile, certificate.KeyFile);
        using var client = port.CreateClient(HttpVersion.Version20, null, options => options.ClientCertificateContext = own.Context);

        Assert.Equal("bob", await client.GetStringAsync("/user", Stop));
    }

    [Fact]
    public async Task Client_certificates_are_rejected_with_the_reasons_of_etcd()
    {
        using var strangers = new TestCertificateAuthority("strangers");
        var yesterday = DateTimeOffset.UtcNow.AddDays(-1);
        (string Reason, Func<TestCertificateAuthority, TestCertificate> Issue)[] cases =
        [
            ("x509: certificate signed by unknown authority", _ => strangers.IssueClient("eve")),
            ("x509: certificate has expired", authority => authority.Issue("old", new TestCertificateOptions { NotAfter = yesterday })),
            ("x509: certificate specifies an incompatible key usage",
                authority => authority.Issue("server-only", new TestCertificateOptions { IsClient = false })),
        ];
        foreach ((var reason, var issue) in cases)
        {
            await using var port = await SecuredPort.StartAsync(RequireClients);

            Assert.Contains($"(error \"{reason}", await port.FindRejectionAsync(issue(port.Authority)), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_revoked_client_certificate_is_rejected_as_soon_as_the_list_has_it()
    {
        await using var port = await SecuredPort.StartAsync(static (options, authority) =>
            RequireClients(options, authority) with { RevocationListFile = authority.WriteRevocationList() });
        var alice = port.Authority.IssueClient("alice");
        using var client = port.CreateClient(HttpVersion.Version11, alice);
        Assert.Equal("alice", await client.GetStringAsync("/user", Stop));

        port.Authority.Revoke(alice);

        var serialNumber = alice.SerialNumber.ToLowerInvariant();
        Assert.Contains(
            $"transport: certificate serial {serialNumber} revoked", await port.FindRejectionAsync(alice), StringComparison.Ordinal);
    }

    /// <summary>As in etcd, which compares all certificates that the client sent with the list.</summary>
    [Fact]
    public async Task A_client_certificate_of_a_revoked_intermediate_authority_is_rejected()
    {
        await using var port = await SecuredPort.StartAsync(static (options, authority) =>
            RequireClients(options, authority) with { RevocationListFile = authority.WriteRevocationList() });
        using var between = port.Authority.CreateIntermediate("between");
        var certificate = between.IssueClient("bob");
        var own = PemFiles.ReadCertificate(certificate.CertificateFile, certificate.KeyFile);
        void Use(SslClientAuthenticationOptions options) => options.ClientCertificateContext = own.Context;
        using (var client = port.CreateClient(HttpVersion.Version11, null, Use))
        {
            Assert.Equal("bob", await client.GetStringAsync("/user", Stop));
        }

        port.Authority.Revoke(between);

        var rejection = await port.FindRejectionAsync(null, Use);
        Assert.Contains("transport: certificate serial", rejection, StringComparison.Ordinal);
        Assert.Contains("revoked", rejection, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_the_revocation_list_no_client_certificate_is_accepted()
    {
        await using var port = await SecuredPort.StartAsync(static (options, authority) =>
            RequireClients(options, authority) with { RevocationListFile = authority.WriteRevocationList() });
        var alice = port.Authority.IssueClient("alice");

        File.Delete(Path.Combine(port.Authority.Folder, "revoked.pem"));

        Assert.Contains("revoked.pem", await port.FindRejectionAsync(alice), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("alice", true)]
    [InlineData("bob", false)]
    public async Task Only_allowed_common_names_are_accepted(string name, bool isAllowed)
    {
        await using var port = await SecuredPort.StartAsync(static (options, authority) =>
            RequireClients(options, authority) with { AllowedCommonNames = ["carol", "alice"] });
        var certificate = port.Authority.IssueClient(name);
        if (isAllowed)
        {
            using var client = port.CreateClient(HttpVersion.Version11, certificate);
            Assert.Equal(name, await client.GetStringAsync("/user", Stop));
        }
        else
        {
            var rejection = await port.FindRejectionAsync(certificate);
            Assert.Contains("client certificate authentication failed", rejection, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("127.0.0.1", null)]
    [InlineData("localhost", null)]
    [InlineData(null, null)]
    [InlineData("10.0.0.9", "x509: certificate is valid for 10.0.0.9, not 127.0.0.1")]
    [InlineData("other.test", "tls: \"127.0.0.1\" does not match any of DNSNames [\"other.test\"]")]
    public async Task Members_connect_only_from_an_address_in_their_certificate(string? host, string? reason)
    {
        await using var port = await SecuredPort.StartAsync(RequireClients, isForMembers: true);
        var certificate = port.Authority.Issue("member", new TestCertificateOptions { Hosts = host is null ? [] : [host] });
        if (reason is null)
        {
            using var client = port.CreateClient(HttpVersion.Version11, certificate);
            Assert.Equal("nobody", await client.GetStringAsync("/user", Stop));
        }
        else
        {
            Assert.Contains(reason, await port.FindRejectionAsync(certificate), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_replaced_certificate_is_used_once_both_of_its_files_are_there()
    {
        await using var port = await SecuredPort.StartAsync();
        var certificateFile = Path.Combine(port.Authority.Folder, "server.pem");
        var before = await ReadServerAsync(port);
        var next = port.Authority.IssueServer("next");

        File.Copy(next.CertificateFile, certificateFile, overwrite: true);
        Assert.Equal(before, await ReadServerAsync(port));

        File.Copy(next.KeyFile, Path.ChangeExtension(certificateFile, ".key"), overwrite: true);
        Assert.Equal(next.SerialNumber, await ReadServerAsync(port));
    }

    [Fact]
    public async Task Versions_and_cipher_suites_are_those_of_the_settings()
    {
        await using var port = await SecuredPort.StartAsync(static (options, _) => options with
        {
            Versions = SslProtocols.Tls12,
            CipherSuites = [TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384],
        });
        await using var connection = await RawConnection.ConnectAsync(port.Host.EndPoint);
        await using var stream = await connection.SecureAsync(port.Authority.ClientOptions());

        Assert.Equal(SslProtocols.Tls12, stream.SslProtocol);
        Assert.Equal(TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, stream.NegotiatedCipherSuite);
        var rejection = await port.FindRejectionAsync(null, static options => options.EnabledSslProtocols = SslProtocols.Tls13);
        Assert.Contains("unsupported versions", rejection, StringComparison.Ordinal);
    }

    private static TlsOptions RequireClients(TlsOptions options, TestCertificateAuthority authority) =>
        options with { RequireClientCertificate = true, AuthorityFile = authority.CertificateFile };

    private static async Task<string> ReadServerAsync(SecuredPort port)
    {
        await using var connection = await RawConnection.ConnectAsync(port.Host.EndPoint);
        await using var stream = await connection.SecureAsync(port.Authority.ClientOptions());
        return Convert.ToHexString(stream.RemoteCertificate!.GetSerialNumber().Reverse().ToArray());
    }
}
