using System.Text.Json;

namespace Coordination.Proxy.Tests.EndToEnd;

/// <summary>The proxy as a separate process. Ports and state file stay the same when it restarts.</summary>
internal sealed class ProxyProgram : IAsyncDisposable
{
    private readonly LoopbackPorts _ports = LoopbackPorts.Find();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("proxy-program-");
    private readonly string[] _arguments;
    private ServerProcess? _process;

    /// <summary>Prepares a process without starting it.</summary>
    public ProxyProgram(IEnumerable<string> coordinators, params IEnumerable<string> flags)
    {
        // On a busy machine, the default wait could end before the routes are known.
        _arguments =
        [
            "--coordinators", string.Join(',', coordinators), "--admin", _ports.PeerUrl.ToString(), "--startup-wait", "60s", .. flags,
        ];
    }

    /// <summary>Gets the program that PROXY_EXECUTABLE names, or the one of this build.</summary>
    public static ServerCommand Command { get; } =
        new(BuiltProgram.FindNamed("PROXY_EXECUTABLE") ?? BuiltProgram.Find("Coordination.Proxy", "coordination-proxy"));

    /// <summary>Gets additional environment variables, as <c>NAME=VALUE</c>.</summary>
    public IReadOnlyList<string> Variables { get; init; } = [];

    /// <summary>Gets what starts the program. See <see cref="ServerCommand.Runner"/>.</summary>
    public IReadOnlyList<string> Runner { get; init; } = [];

    /// <summary>Gets an additional URL to listen on; null for none.</summary>
    public string? OtherUrl { get; init; }

    public Uri Url => _ports.ClientUrl;

    public Uri Admin => _ports.PeerUrl;

    /// <summary>Gets the last lines of its output.</summary>
    public string Output => Process.Output;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ServerProcess Process => _process ?? throw new InvalidOperationException("The program was not started.");

    /// <summary>Starts or restarts the process, and waits until it accepts requests.</summary>
    public async Task Start()
    {
        if (_process is not null)
        {
            await _process.DisposeAsync();
        }

        string[] arguments = ["--listen", OtherUrl is null ? $"{Url}" : $"{OtherUrl},{Url}", .. _arguments];
        _process = ServerProcess.Start(Command with { Runner = ["env", .. Variables, .. Runner] }, _folder, arguments);
        using var client = new HttpClient { BaseAddress = Url };
        await Eventually.Succeeds(
            async () =>
            {
                Assert.False(_process.Ended.IsCancellationRequested, _process.Output);
                using var response = await client.GetAsync(new Uri("/", UriKind.Relative), Token);
            },
            WaitOptions.Despite<HttpRequestException>(), () => _process.Output);
    }

    /// <summary>Waits until the proxy uses this number of a service's instances.</summary>
    public async Task UntilUsed(string service, int count)
    {
        using var client = new HttpClient { BaseAddress = _ports.PeerUrl };
        await Eventually.Equal<int?>(count, async () =>
        {
            await using var body = await client.GetStreamAsync(new Uri("/admin", UriKind.Relative), Token);
            var report = (await JsonSerializer.DeserializeAsync(body, AdminJson.Default.AdminReport, Token))!;
            return report.Services.FirstOrDefault(found => found.Name == service)?.Instances.Count(instance => instance.IsUsed);
        });
    }

    /// <summary>Kills the process, and waits until it has ended.</summary>
    public Task Kill()
    {
        Process.Kill();
        return Process.Exit(Token);
    }

    /// <summary>Sends the signal of Ctrl-C and returns the exit code.</summary>
    public async Task<int> Stop()
    {
        Signal.Send(Process.FindId()!.Value, Signal.Interrupt);
        return await Process.Exit(Token);
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            await _process.DisposeAsync();
        }

        _folder.Delete(recursive: true);
    }
}
