using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Coordination.Certificates;
using Coordination.Processes;
using Coordination.Server.Tls;

namespace Coordination.Server.Tests.Tls;

[Trait("Tier", "System")]
public sealed class GeneratedCertificateTests : IDisposable
{
    private static readonly Uri[] Urls = [new("https://10.0.0.1:2379"), new("https://localhost:2379")];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private readonly string _folder = Directory.CreateTempSubdirectory("generated-certificate-").FullName;

    [Fact]
    public void It_has_the_files_and_names_of_etcd_and_is_kept()
    {
        var options = new TlsOptions { GenerateCertificate = true, GeneratedCertificateYears = 2 };
        var now = DateTimeOffset.UtcNow;

        var first = GeneratedCertificate.Prepare(options, _folder, "client", Urls, now);
        var second = GeneratedCertificate.Prepare(options, _folder, "client", Urls, now.AddYears(5));

        var own = PemFiles.ReadCertificate(second.CertificateFile!, second.KeyFile);
        Assert.Equal(Path.Combine(_folder, "fixtures", "client", "cert.pem"), first.CertificateFile);
        Assert.Equal("O=etcd", own.Leaf.Subject);
        Assert.Equal(256, own.Leaf.GetECDsaPublicKey()!.KeySize);
        Assert.Equal(now.AddYears(2).UtcDateTime, own.Leaf.NotAfter.ToUniversalTime(), TimeSpan.FromSeconds(2));
        Assert.All(Urls, url => Assert.Null(CertificateNames.FindMismatch(own.Leaf, url.Host)));
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(first.KeyFile!));
        }
    }

    /// <summary>Clients can trust the old file, so it stays in use. Its key is one that browsers do not accept.</summary>
    [Fact]
    public async Task Browsers_get_another_certificate_if_the_first_one_is_of_an_earlier_version()
    {
        var folder = Directory.CreateDirectory(Path.Combine(_folder, "fixtures", "client")).FullName;
        using (var key = ECDsa.Create(ECCurve.NamedCurves.nistP521))
        {
            using var old = new CertificateRequest("O=etcd", key, HashAlgorithmName.SHA512)
                .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
            await File.WriteAllTextAsync(Path.Combine(folder, "cert.pem"), old.ExportCertificatePem(), Stop);
            await File.WriteAllTextAsync(Path.Combine(folder, "key.pem"), key.ExportECPrivateKeyPem(), Stop);
        }

        var options = GeneratedCertificate.Prepare(
            new TlsOptions { GenerateCertificate = true }, _folder, "client", Urls, DateTimeOffset.UtcNow);
        await using var port = await SecuredPort.StartAsync((_, _) => options);

        Assert.Contains("Server public key is 521 bit", await ConnectAsync(port), StringComparison.Ordinal);
        Assert.Contains(
            "Server public key is 256 bit", await ConnectAsync(port, "-sigalgs", "ECDSA+SHA256:RSA-PSS+SHA256"), StringComparison.Ordinal);
        Assert.Empty(port.Logs.Warnings);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static async Task<string> ConnectAsync(SecuredPort port, params string[] options)
    {
        var openssl = await DebianPackage.Require("openssl", "openssl", Stop);
        string[] arguments = ["s_client", "-connect", $"{port.Host.EndPoint}", .. options];
        return (await ProgramRun.Of(openssl, arguments, TimeSpan.FromSeconds(30), Stop, input: "")).Output;
    }
}
