using Coordination.Client;
using Coordination.Processes;
using Coordination.Server.Tests.Hosting;

namespace Coordination.Server.Tests.Tls;

/// <summary>The program with TLS on its client port, and plain HTTP on the same one. Clients with TLS need a certificate.</summary>
public sealed class SecuredProgram : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("secured-program-");
    private readonly LoopbackPorts _ports = LoopbackPorts.Find();
    private NodeProgram? _program;

    public TestCertificateAuthority Authority { get; } = new();

    public string Url => $"https://127.0.0.1:{_ports.Client}";

    public string PlainUrl => $"http://127.0.0.1:{_ports.Client}";

    /// <summary>The certificate of a client.</summary>
    public TestCertificate Alice { get; private set; } = null!;

    /// <summary>The number of connections that the program has rejected, as its log says.</summary>
    public int Rejections => _program!.Errors.Split("rejected connection on client endpoint").Length - 1;

    public async ValueTask InitializeAsync()
    {
        var server = Authority.IssueServer();
        Alice = Authority.IssueClient("alice");
        _program = NodeProgram.Start(
            $"--data-dir={Path.Combine(_folder.FullName, "data")}", $"--listen-client-urls={Url},{PlainUrl}",
            $"--advertise-client-urls={Url}", $"--cert-file={server.CertificateFile}", $"--key-file={server.KeyFile}", "--client-cert-auth",
            $"--trusted-ca-file={Authority.CertificateFile}", $"--client-crl-file={Authority.WriteRevocationList()}",
            $"--listen-peer-urls={_ports.PeerUrl.OriginalString}", $"--initial-advertise-peer-urls={_ports.PeerUrl.OriginalString}");
        await _program.Ready;
    }

    public CoordinationClient Connect(TestCertificate certificate, TimeSpan? timeout = null)
    {
        var options = new CoordinationClientOptions
        {
            Tls = Authority.ClientOptions(certificate),
            RequestTimeout = timeout ?? TimeSpan.FromSeconds(20),
        };
        options.Endpoints.Add(new Uri(Url));
        return new CoordinationClient(options);
    }

    public async ValueTask DisposeAsync()
    {
        await _program!.DisposeAsync();
        Authority.Dispose();
        _folder.Delete(recursive: true);
    }
}
