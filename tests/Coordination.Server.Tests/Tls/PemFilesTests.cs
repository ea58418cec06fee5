using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Coordination.Certificates;
using Coordination.Processes;

namespace Coordination.Server.Tests.Tls;

/// <summary>PEM files as people have them.</summary>
public sealed class PemFilesTests : IDisposable
{
    private readonly TestCertificateAuthority _authority = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Keys_of_all_kinds_are_read(bool isRsa)
    {
        var certificate = _authority.Issue("a", new TestCertificateOptions { IsRsa = isRsa });
        using var loaded = certificate.Load();
        var older = isRsa
            ? loaded.GetRSAPrivateKey()!.ExportRSAPrivateKeyPem()
            : "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n"
                + loaded.GetECDsaPrivateKey()!.ExportECPrivateKeyPem();

        Assert.Equal(loaded.Thumbprint, PemFiles.ReadCertificate(certificate.CertificateFile, certificate.KeyFile).Leaf.Thumbprint);
        Assert.Equal(loaded.Thumbprint, PemFiles.ReadCertificate(certificate.CertificateFile, Write("older.key", older)).Leaf.Thumbprint);
    }

    [Fact]
    public void Line_ends_of_windows_a_byte_order_mark_and_text_between_blocks_are_accepted()
    {
        using var between = _authority.CreateIntermediate("between");
        var certificate = between.IssueServer();
        var text = $"""
            Certificate:
                Data: Version: 3 (0x2)
            {File.ReadAllText(certificate.CertificateFile)}
            # The key.
            {File.ReadAllText(certificate.KeyFile)}
            """;
        var file = Path.Combine(_authority.Folder, "all.pem");
        File.WriteAllText(file, text.ReplaceLineEndings("\r\n"), new UTF8Encoding(encoderShouldEmitUTF8Identifier: true));

        var own = PemFiles.ReadCertificate(file, file);

        Assert.Equal(certificate.SerialNumber, own.Leaf.SerialNumber);
        Assert.Equal("CN=between", Assert.Single(own.Context.IntermediateCertificates).Subject);
    }

    [Fact]
    public void A_file_can_have_several_authorities()
    {
        using var other = new TestCertificateAuthority("other");
        var both = Write("both.pem", File.ReadAllText(_authority.CertificateFile) + File.ReadAllText(other.CertificateFile));

        Assert.Equal(2, PemFiles.ReadAuthorities(both).Count);
    }

    [Fact]
    public void An_unusable_file_is_named_with_its_problem()
    {
        var one = _authority.IssueServer("one");
        var two = _authority.IssueServer("two");
        using var loaded = one.Load();
        var encryption = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1000);
        var encrypted = Write("encrypted.key", loaded.GetECDsaPrivateKey()!.ExportEncryptedPkcs8PrivateKeyPem("secret", encryption));

        Assert.Contains("does not belong to the certificate", FindError(one.CertificateFile, two.KeyFile), StringComparison.Ordinal);
        Assert.Contains($"openssl pkey -in {encrypted}", FindError(one.CertificateFile, encrypted), StringComparison.Ordinal);
        Assert.Contains($"{one.CertificateFile} contains no private key", FindError(one.CertificateFile, null), StringComparison.Ordinal);
        Assert.Contains($"{one.KeyFile} contains no certificate", FindError(one.KeyFile, one.KeyFile), StringComparison.Ordinal);
        Assert.Contains("missing.pem", FindError(Path.Combine(_authority.Folder, "missing.pem"), one.KeyFile), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ed25519", "Ed25519")]
    [InlineData("ed448", "Ed448")]
    [Trait("Tier", "System")]
    public async Task A_key_that_cannot_be_used_is_named_with_its_kind(string algorithm, string kind)
    {
        var stop = TestContext.Current.CancellationToken;
        var file = Path.Combine(_authority.Folder, "both.pem");
        await ProgramRun.Expect(
            await DebianPackage.Require("openssl", "openssl", stop),
            ["req", "-x509", "-newkey", algorithm, "-nodes", "-subj", "/CN=a", "-keyout", $"{file}.key", "-out", file],
            TimeSpan.FromSeconds(30), stop);

        Assert.StartsWith(
            $"{file} has a key of the kind {kind}, which .NET cannot use.", FindError(file, $"{file}.key"), StringComparison.Ordinal);
    }

    public void Dispose() => _authority.Dispose();

    private static string? FindError(string certificate, string? key) =>
        PemFiles.FindError(() => PemFiles.ReadCertificate(certificate, key));

    private string Write(string name, string text)
    {
        var file = Path.Combine(_authority.Folder, name);
        File.WriteAllText(file, text);
        return file;
    }
}
