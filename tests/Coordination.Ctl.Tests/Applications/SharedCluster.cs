using Coordination.Client;

namespace Coordination.Ctl.Tests.Applications;

/// <summary>A server with users. Its tokens end with every change of a role, which is the harder case for the commands.</summary>
public sealed class SharedCluster : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("applications-");
    private readonly ServerCluster _server;

    public SharedCluster() => _server = new ServerCluster(ServerCommand.Coordinator, size: 1)
    {
        FlagsOf = _ => ["--bcrypt-cost=4", $"--auth-token=jwt,sign-method=HS256,priv-key={PathOf("secret")}"],
    };

    public string Url => _server.Url;

    public string RootUrl => Url.Replace("://", "://root:secret@", StringComparison.Ordinal);

    /// <summary>Returns a client for a connection setting, with time for a busy machine.</summary>
    public static CoordinationClient Connect(string setting) => new(new CoordinationClientOptions
    {
        Endpoints = { new Uri(setting) },
        RequestTimeout = TimeSpan.FromMinutes(1),
        AttemptTimeout = TimeSpan.FromMinutes(1),
        ConnectTimeout = TimeSpan.FromMinutes(1),
    });

    public string PathOf(string name) => Path.Combine(_folder.FullName, name);

    /// <summary>Runs a command as root, which must succeed. Spaces separate its arguments.</summary>
    public async Task<string> Run(string line) => (await CtlProgram.Run(RootUrl, line.Split(' '))).TrimEnd();

    /// <summary>Runs a command as root, which must fail, and returns its errors.</summary>
    public async Task<string> Fail(string line)
    {
        var run = await CtlProgram.Try(CtlProgram.Path, RootUrl, line.Split(' '));
        Assert.NotEqual(0, run.ExitCode);
        return run.Errors;
    }

    public async ValueTask InitializeAsync()
    {
        await File.WriteAllTextAsync(PathOf("secret"), new string('s', 64), TestContext.Current.CancellationToken);
        await _server.StartAll(TestContext.Current.CancellationToken);
        await CtlProgram.Run(Url, "user", "add", "root:secret");
        await CtlProgram.Run(Url, "auth", "enable");
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _folder.Delete(recursive: true);
    }
}
