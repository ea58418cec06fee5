using Coordination.Proxy.Tests.EndToEnd;
using Coordination.ServiceDiscovery;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.Traffic;

/// <summary>The three members and the proxy of docs/operations/five-commands.md as processes, with TLS, users and all defaults.</summary>
public sealed class FiveCommandSite : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("five-commands-");
    private readonly LoopbackPorts[] _ports = [.. Enumerable.Range(0, 4).Select(static _ => LoopbackPorts.Find())];
    private readonly List<ServerProcess> _members = [];

    public ServerProcess Proxy { get; private set; } = null!;

    /// <summary>Gets a client for the proxy.</summary>
    public HttpClient Http { get; } = new();

    public string Folder => _folder.FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Contexts => Path.Combine(Folder, "contexts.json");

    /// <summary>Returns the services of an application that calls others by their names.</summary>
    public static ServiceProvider BuildCaller(CoordinationClient client, string? stateFile = null, HttpMessageHandler? primary = null) =>
        new ServiceCollection().AddSingleton<IConfiguration>(new ConfigurationBuilder().Build()).AddSingleton(client).AddLogging()
            .AddCoordinationServiceDiscovery().Configure<CoordinationServiceDiscoveryOptions>(options => options.StateFile = stateFile)
            .ConfigureHttpClientDefaults(
                http => (primary is null ? http : http.ConfigurePrimaryHttpMessageHandler(() => primary)).AddServiceDiscovery())
            .BuildServiceProvider();

    public async ValueTask InitializeAsync()
    {
        Http.BaseAddress = _ports[3].ClientUrl;
        while (_members.Count < 3)
        {
            await UntilLogged(StartMember(), "ready to serve");
        }

        await Task.WhenAll(_members.Skip(1).Select(static member => UntilLogged(member, "member has joined")));
        await RestartProxy();
    }

    /// <summary>Kills the proxy if it runs, and starts it without a state file.</summary>
    public async Task RestartProxy()
    {
        await (Proxy?.DisposeAsync() ?? ValueTask.CompletedTask);
        Proxy = ServerProcess.Start(ProxyProgram.Command, _folder,
        [
            $"--join={Folder}/m0/pki/proxy-token", $"--listen={Http.BaseAddress}", $"--admin={_ports[3].PeerUrl}", "--state-file=",
            $"--identity-file={Folder}/identity",
        ]);
        await Eventually.Succeeds(
            () => Http.GetStringAsync(new Uri(_ports[3].PeerUrl, "/readyz"), Token), WaitOptions.Despite<HttpRequestException>(),
            () => Proxy.Output);
    }

    public async Task StopMembers()
    {
        await Task.WhenAll(_members.Select(static member => member.DisposeAsync().AsTask()));
        _members.Clear();
    }

    public Task StartMembers() => Task.WhenAll(Enumerable.Range(0, 3).Select(_ => UntilLogged(StartMember(), "ready to serve")));

    /// <summary>Returns the connection setting of a new application with the default grants.</summary>
    public async Task<string> AddApplication(string name) => (await Run("app", "add", name)).Trim();

    /// <summary>Runs <c>coordctl</c>, and returns its output. Only the doctor may fail.</summary>
    public async Task<string> Run(params string[] arguments)
    {
        var run = await ProgramRun.Of(
            "env",
            [
                $"COORDCTL_CONTEXTS={Contexts}", BuiltProgram.Find("Coordination.Ctl", "coordctl"), "--dial-timeout=20s",
                "--command-timeout=20s", .. arguments,
            ],
            TimeSpan.FromMinutes(1), Token);
        Assert.True(run.ExitCode == 0 || arguments is ["status"], run.Errors);
        return run.Output;
    }

    /// <summary>Waits until <c>coordctl status</c> shows a text, or no longer does.</summary>
    public Task UntilStatus(string text, bool isShown = true) => Eventually.Returns(
        async () => string.Join(' ', (await Run("status")).Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries)),
        status => status.Length > 0 && status.Contains(text, StringComparison.Ordinal) == isShown);

    /// <summary>Reads from the HTTP API as the user of a connection setting.</summary>
    public async Task<string> ReadApi(string setting, string path)
    {
        var (url, authority) = (new Uri(setting.Split(',')[0]), Path.Combine(Folder, "ca.pem"));
        await File.WriteAllTextAsync(authority, await Run("ca", "show"), Token);
        string[] arguments = ["-sS", "--cacert", authority, url.GetLeftPart(UriPartial.Authority) + path];
        var run = await ProgramRun.Of(await DebianPackage.Require("curl", "curl", Token), arguments, TimeSpan.FromMinutes(1), Token);
        return run.Output + run.Errors;
    }

    public async Task<int> GetStatus(string path)
    {
        using var response = await Http.GetAsync(new Uri(path, UriKind.Relative), Token);
        return (int)response.StatusCode;
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await (Proxy?.DisposeAsync() ?? ValueTask.CompletedTask);
        await StopMembers();
        _folder.Delete(recursive: true);
    }

    private static Task UntilLogged(ServerProcess member, string text) =>
        Eventually.Holds(() => member.Output.Contains(text, StringComparison.OrdinalIgnoreCase), () => member.Output);

    private ServerProcess StartMember()
    {
        var number = _members.Count;
        var (client, peer) = ($"https://127.0.0.1:{_ports[number].Client}", $"https://127.0.0.1:{_ports[number].Peer}");
        var command = new ServerCommand(CoordinatorExecutable.Find()) { Variables = { ["COORDCTL_CONTEXTS"] = Contexts } };
        _members.Add(ServerProcess.Start(command, _folder.CreateSubdirectory($"run{number}"),
        [
            number == 0 ? "--init" : $"--join={Folder}/m0/pki/join-token", $"--name=m{number}", $"--data-dir={Folder}/m{number}",
            $"--listen-client-urls={client}", $"--advertise-client-urls={client}", $"--listen-peer-urls={peer}",
            $"--initial-advertise-peer-urls={peer}",
        ]));
        return _members[^1];
    }
}
