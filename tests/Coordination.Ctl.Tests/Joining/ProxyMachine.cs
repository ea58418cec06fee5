using System.Security.Cryptography.X509Certificates;

namespace Coordination.Ctl.Tests.Joining;

/// <summary>A machine for a proxy with <c>--join</c>. Not thread-safe.</summary>
internal sealed class ProxyMachine : IAsyncDisposable
{
    private static readonly ServerCommand Command =
        new(BuiltProgram.FindNamed("PROXY_EXECUTABLE") ?? BuiltProgram.Find("Coordination.Proxy", "coordination-proxy"));

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("joining-proxy-");
    private readonly LoopbackPorts _ports = LoopbackPorts.Find();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly int _consulPort = ReservedPorts.Next();
    private ServerProcess? _process;

    public string IdentityFile => Path.Combine(_folder.FullName, "coordination-proxy.identity");

    public string Identity => File.ReadAllText(IdentityFile);

    private string Output => _process?.Output ?? "";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public X509Certificate2 ReadCertificate() => X509Certificate2.CreateFromPem(Identity, Identity);

    public async Task StartAsync(params string[] flags)
    {
        await LaunchAsync(flags);
        await WaitForLogAsync("ready to serve");
    }

    public async Task ExpectRefusalAsync(string message, params string[] flags)
    {
        await LaunchAsync(flags);
        await WaitForLogAsync(message);
        Assert.NotEqual(0, await _process!.Exit(Cancelled));
    }

    public Task WaitForLogAsync(string text) => Eventually.Holds(() => Output.Contains(text, StringComparison.Ordinal), () => Output);

    public Task WaitForServiceAsync(string service) => WaitForReportAsync($"\"{service}\"");

    public Task WaitForReportAsync(string text) => Eventually.Returns(
        () => _http.GetStringAsync(new Uri(_ports.PeerUrl, "/admin"), Cancelled),
        report => report.Contains(text, StringComparison.Ordinal), () => Output);

    /// <summary>Sends a request without a token to Consul's API.</summary>
    public Task<HttpResponseMessage> GetFromConsulAsync(string path) =>
        _http.GetAsync(new Uri($"http://127.0.0.1:{_consulPort}{path}"), Cancelled);

    public async ValueTask DisposeAsync()
    {
        await (_process?.DisposeAsync() ?? ValueTask.CompletedTask);
        _http.Dispose();
        _folder.Delete(recursive: true);
    }

    private async Task LaunchAsync(string[] flags)
    {
        await (_process?.DisposeAsync() ?? ValueTask.CompletedTask);
        _process = ServerProcess.Start(
            Command, _folder,
            [$"--listen={_ports.ClientUrl}", $"--admin={_ports.PeerUrl}", $"--consul-listen=127.0.0.1:{_consulPort}", .. flags]);
    }
}
