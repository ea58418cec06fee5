using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Coordination.Client;

namespace Coordination.Ctl.Tests.Backups;

/// <summary>A cluster, a place for its backups, and the commands that an operator runs on them.</summary>
internal sealed class BackupSite : IAsyncDisposable
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(90);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("backups-");

    private BackupSite(ServerCluster cluster)
    {
        Cluster = cluster;
        Client = new CoordinationClient(cluster.Urls);
        Place = PathOf("place");
        Variables = [$"TMPDIR={_folder.CreateSubdirectory("temporary").FullName}"];
    }

    public ServerCluster Cluster { get; }

    public CoordinationClient Client { get; }

    public string Place { get; set; }

    /// <summary>Gets the flags of all backup commands.</summary>
    public List<string> Flags { get; } = [];

    /// <summary>Gets the environment variables of all backup commands, as NAME=VALUE.</summary>
    public List<string> Variables { get; }

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public static async Task<BackupSite> Start(int size = 1, ServerKind kind = ServerKind.Coordinator) =>
        new(await ServerCluster.Start(kind, size, Cancelled));

    /// <summary>Returns the first time in the output of a command.</summary>
    public static string TimeIn(string output) => Regex.Match(output, "[0-9-]{10}T[0-9:.]{12}Z").Value;

    /// <summary>Returns all keys with their values, except those of the backups.</summary>
    public static async Task<string[]> ReadKeys(CoordinationClient client) =>
    [
        .. (await client.KeyValues.GetRangeAsync(KeyRange.All, cancellationToken: Cancelled)).KeyValues
            .Where(static key => !key.Key.StartsWith("coordination/") && !key.Key.StartsWith("elections/"))
            .Select(static key => $"{key.Key}={key.Value}"),
    ];

    public string PathOf(string name) => Path.Combine(_folder.FullName, name);

    /// <summary>Creates a key, and returns the flag for it.</summary>
    public string CreateKey(string name)
    {
        File.WriteAllText(PathOf(name), $"{RandomNumberGenerator.GetHexString(64)}\n");
        return $"--encryption-key-file={PathOf(name)}";
    }

    public Task<PutResult> Put(string key, string value, PutOptions? options = null) =>
        Client.KeyValues.PutAsync(key, value, options, Cancelled);

    public Task Delete(string prefix) => Client.KeyValues.DeleteRangeAsync(KeyRange.Prefix(prefix), cancellationToken: Cancelled);

    /// <summary>Enables users. The password of root is "secret".</summary>
    public async Task EnableUsers()
    {
        foreach (var command in new[] { "user add root:secret", "user grant-role root root", "auth enable" })
        {
            await CtlProgram.Run(Cluster.Url, command.Split(' '));
        }
    }

    /// <summary>Creates a partition. On a busy machine, that outlasts its request and continues in the background.</summary>
    public async Task CreatePartition(string prefix)
    {
        var run = await CtlProgram.Try(CtlProgram.Path, Cluster.Url, ["partitions", "create", prefix]);
        if (run.ExitCode != 0)
        {
            Assert.Contains("goes on by itself", run.Errors);
            await CtlProgram.RunUntil($"\t{prefix}\tserving\t", Cluster.Url, "partitions", "--observe=0s");
        }
    }

    /// <summary>Runs a backup command on the place, which must succeed, and returns its output.</summary>
    public async Task<string> Run(string command, params string[] arguments) =>
        (await ProgramRun.Expect("env", LineOf(command, arguments), WaitMax, Cancelled)).Output;

    /// <summary>Runs a backup command on the place, which must succeed, and returns its warnings.</summary>
    public async Task<string> Warn(string command, params string[] arguments) =>
        (await ProgramRun.Expect("env", LineOf(command, arguments), WaitMax, Cancelled)).Errors;

    /// <summary>Runs a backup command on the place, which must fail, and returns its errors.</summary>
    public async Task<string> Fail(string command, params string[] arguments)
    {
        var run = await ProgramRun.Of("env", LineOf(command, arguments), WaitMax, Cancelled);
        Assert.NotEqual(0, run.ExitCode);
        return run.Errors;
    }

    public RunningProgram Begin(string command, params string[] arguments) => new("env", LineOf(command, arguments));

    /// <summary>Waits until the place has the current keys with a prefix, and returns the time of that state.</summary>
    public async Task<string> Saved(string prefix)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (true)
        {
            // Unlike S3, the server of the tests lists files that are still being written. The command can fail then.
            var run = await ProgramRun.Of("env", LineOf("restore-prefix", [prefix]), WaitMax, Cancelled);
            if (run.Output.StartsWith("No key differs", StringComparison.Ordinal))
            {
                return TimeIn(run.Output);
            }

            Assert.DoesNotContain("cannot be applied", run.Errors);
            Assert.True(TimeProvider.System.GetElapsedTime(start) < WaitMax, $"The changes are not saved:\n{run.Output}{run.Errors}");
        }
    }

    /// <summary>Restores a cluster of one member, and starts it.</summary>
    public async Task<ServerCluster> Restore(params string[] arguments)
    {
        var data = $"--data-dir={PathOf(Path.GetRandomFileName())}";
        var cluster = new ServerCluster(ServerCommand.Coordinator, size: 1) { FlagsOf = _ => [data] };
        var peer = cluster.Ports[0].PeerUrl.GetLeftPart(UriPartial.Authority);
        await Run("restore", [data, "--name=m0", $"--initial-cluster=m0={peer}", $"--initial-advertise-peer-urls={peer}", .. arguments]);
        await cluster.StartAll(Cancelled);
        return cluster;
    }

    /// <summary>Returns the warnings of <c>backup list</c>, which reads the cluster, or the place if it is given.</summary>
    public async Task<string> ListWarnings(params string[] place) =>
        (await CtlProgram.Try(CtlProgram.Path, Cluster.Url, ["backup", "list", .. place])).Errors;

    /// <summary>Returns the findings of <c>doctor</c>.</summary>
    public async Task<string> Examine() =>
        (await CtlProgram.Try(CtlProgram.Path, Cluster.Url, ["doctor", "--observe=100ms"])).Output;

    /// <summary>Returns the lines of the metrics of backups.</summary>
    public async Task<string[]> ReadMetrics()
    {
        using var http = new HttpClient();
        var page = await http.GetStringAsync(new Uri($"{Cluster.Url}/metrics"), Cancelled);
        return [.. page.Split('\n').Where(static line => line.StartsWith("coordination_backup_", StringComparison.Ordinal))];
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await Cluster.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    private string[] LineOf(string command, string[] arguments) =>
    [
        .. Variables, CtlProgram.Path, $"--endpoints={string.Join(',', Cluster.Urls)}", .. CtlProgram.Patience,
        "backup", command, Place, .. Flags, .. arguments,
    ];
}
