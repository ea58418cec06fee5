using Coordination.Processes;

namespace Coordination.Server.Tests.Tls;

/// <summary>Tests the script with which the documents create certificates.</summary>
[Trait("Tier", "System")]
public sealed class CertificateScriptTests : IDisposable
{
    private static readonly TimeSpan RunMax = TimeSpan.FromMinutes(1);

    private readonly string _folder = Directory.CreateTempSubdirectory("certificate-script-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Python verifies in this way since 3.13.</summary>
    [Theory]
    [InlineData("sslclient")]
    [InlineData("sslserver", "10.0.0.1", "node.example")]
    public async Task Certificates_pass_a_strict_verification(string purpose, params string[] hosts)
    {
        var openssl = await DebianPackage.Require("openssl", "openssl", Token);
        await ProgramRun.Expect(RepositoryFile.Find("deploy/packaging/certificates.sh"), [_folder, "one", .. hosts], RunMax, Token);

        var run = await ProgramRun.Of(
            openssl, ["verify", "-x509_strict", "-purpose", purpose, "-CAfile", $"{_folder}/ca.pem", $"{_folder}/one.pem"], RunMax, Token);

        Assert.True(run.ExitCode == 0, run.Errors);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
