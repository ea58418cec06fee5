using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Coordination.Ctl.Tests.Joining;

/// <summary>A machine for a member with the built-in CA: ports, a disk, and the server's process. Not thread-safe.</summary>
internal sealed class Machine(string name, DirectoryInfo folder) : IAsyncDisposable
{
    private ServerProcess? _process;
    private string[] _flags = [];

    public string Name => name;

    public LoopbackPorts Ports { get; set; } = LoopbackPorts.Find() with { Scheme = "https" };

    /// <summary>Gets or sets the loopback address of the next start.</summary>
    public string Host { get; set; } = "127.0.0.1";

    public string ClientUrl => $"https://{Host}:{Ports.Client}";

    public string Data { get; } = Path.Combine(folder.FullName, "data");

    /// <summary>Gets the file with the contexts of the user who runs the server.</summary>
    public string Contexts { get; } = Path.Combine(folder.FullName, "contexts.json");

    public string PeerUrl => $"https://{Host}:{Ports.Peer}";

    public string Output => _process?.Output ?? "";

    /// <summary>Gets or sets the server of the next start.</summary>
    public ServerCommand Program { get; set; } = ServerCommand.Coordinator;

    /// <summary>Gets or sets a program that starts the server.</summary>
    public IReadOnlyList<string> Runner { get; set; } = [];

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public string PathOf(string file) => Path.Combine(Data, "pki", file);

    /// <summary>Returns the member's certificate with its key.</summary>
    public X509Certificate2 ReadCertificate() => X509Certificate2.CreateFromPem(Read("member.pem"), Read("member.pem"));

    public string Read(string file) => File.ReadAllText(PathOf(file)).Trim();

    /// <summary>Starts the server. Without flags, it gets those of the last start.</summary>
    public async Task LaunchAsync(params string[] flags)
    {
        await KillAsync();
        _flags = flags.Length > 0 ? flags : _flags;
        var command = Program with { Runner = Runner, Variables = new() { ["COORDCTL_CONTEXTS"] = Contexts } };
        _process = ServerProcess.Start(command, folder,
        [
            $"--name={name}", $"--data-dir={Data}", $"--listen-client-urls={ClientUrl}", $"--advertise-client-urls={ClientUrl}",
            $"--listen-peer-urls={PeerUrl}", $"--initial-advertise-peer-urls={PeerUrl}", "--orleans-silo=false", "--log-format=console",
            .. _flags,
        ]);
    }

    /// <summary>Starts the server, and waits until it serves.</summary>
    public async Task StartAsync(params string[] flags)
    {
        await LaunchAsync(flags);
        await WaitForAsync(() => Output.Contains("ready to serve", StringComparison.Ordinal));
    }

    /// <summary>Waits for a condition while the server runs.</summary>
    public async Task WaitForAsync(Func<bool> condition)
    {
        await Eventually.Holds(
            () => condition() || _process!.Ended.IsCancellationRequested, () => Output,
            new() { Pause = TimeSpan.FromMilliseconds(5), Limit = TimeSpan.FromMinutes(3) });
        Assert.True(condition(), Output);
    }

    /// <summary>Starts the server, which must fail with a message.</summary>
    public async Task ExpectRefusalAsync(string message, params string[] flags)
    {
        await LaunchAsync(flags);
        await Eventually.Holds(() => _process!.Ended.IsCancellationRequested, () => Output);
        Assert.Equal(1, await _process!.Exit(Cancelled));
        Assert.True(Output.Contains(message, StringComparison.Ordinal), Output);
    }

    /// <summary>Returns whether the peer port answers a caller with a certificate.</summary>
    public async Task<bool> AcceptsAsMemberAsync(X509Certificate2? certificate)
    {
        try
        {
            return (await GetAsync($"{PeerUrl}/members", certificate)).Contains("peerURLs", StringComparison.Ordinal);
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    /// <summary>Sends a request without a user.</summary>
    public async Task<string> GetAsync(string url, X509Certificate2? certificate = null)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPem(Read("ca.pem"));
        using var handler = new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = policy } };
        handler.SslOptions.ClientCertificateContext = certificate is null
            ? null
            : SslStreamCertificateContext.Create(certificate, [], offline: true);
        using var client = new HttpClient(handler);
        return await client.GetStringAsync(new Uri(url), Cancelled);
    }

    /// <summary>Stops the process for a time, as starved cores do.</summary>
    public async Task FreezeAsync(TimeSpan duration)
    {
        var id = _process!.FindId() ?? throw new InvalidOperationException(Output);
        Signal.Send(id, Signal.Stop);
        await Task.Delay(duration, Cancelled);
        Signal.Send(id, Signal.Continue);
    }

    public async Task KillAsync()
    {
        await (_process?.DisposeAsync() ?? ValueTask.CompletedTask);
        _process = null;
    }

    public async Task LoseDataAsync()
    {
        await KillAsync();
        Directory.Delete(Data, recursive: true);
    }

    public async ValueTask DisposeAsync() => await KillAsync();
}
