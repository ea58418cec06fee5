using Coordination.Client;
using Coordination.Ctl.Tests.Backups;

namespace Coordination.Ctl.Tests.Joining;

/// <summary>Machines, and an operator who uses the context that <c>--init</c> saves on the first one. Not thread-safe.</summary>
internal sealed class Site : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("joining-");
    private readonly List<Machine> _machines = [];

    public Site() => First = Add();

    public Machine First { get; }

    public IReadOnlyList<Machine> Machines => _machines;

    /// <summary>Gets the flag with the token that <c>--init</c> has saved.</summary>
    public string Join => $"--join={First.PathOf("join-token")}";

    public string PathOf(string file) => Path.Combine(_folder.FullName, file);

    public Machine Add()
    {
        var name = $"m{_machines.Count + 1}";
        _machines.Add(new Machine(name, _folder.CreateSubdirectory(name)));
        return _machines[^1];
    }

    /// <summary>Creates a cluster whose further members join at the same time, and puts all of them into the context.</summary>
    public async Task StartAsync(int size, params string[] flags)
    {
        await First.StartAsync(["--init", .. flags]);
        await Task.WhenAll(Enumerable.Range(1, size - 1).Select(_ => Add().StartAsync([Join, .. flags])).ToList());
        await WaitForVotersAsync(size);
        await RunAsync("context", "refresh");
    }

    /// <summary>Runs coordctl, which may fail.</summary>
    public Task<ProgramRun> TryAsync(params string[] arguments) =>
        ProgramRun.Of("env", LineOf(arguments), TimeSpan.FromMinutes(3), TestContext.Current.CancellationToken);

    /// <summary>Starts coordctl.</summary>
    public RunningProgram Begin(params string[] arguments) => new("env", LineOf(arguments));

    /// <summary>Runs coordctl with a line on its standard input. It must succeed.</summary>
    public Task<ProgramRun> TypeAsync(string line, params string[] arguments) => ProgramRun.Expect(
        "sh", ["-c", """echo "$0" | env "$@" """, line, .. LineOf(arguments)], TimeSpan.FromMinutes(3),
        TestContext.Current.CancellationToken);

    /// <summary>Runs coordctl, and returns its output. An election can interrupt a call.</summary>
    public async Task<string> RunAsync(params string[] arguments)
    {
        var run = await Eventually.Returns(
            () => TryAsync(arguments),
            static run => run.ExitCode == 0 || !(run.Errors.Contains("Unavailable", StringComparison.Ordinal)
                || run.Errors.Contains("deadline", StringComparison.OrdinalIgnoreCase)));
        Assert.True(run.ExitCode == 0, run.Errors);
        return run.Output.Trim();
    }

    /// <summary>Returns the lines of <c>member list</c>: id, state, name, URLs, and whether the member is a learner.</summary>
    public async Task<string[][]> ListMembersAsync() =>
        [.. (await RunAsync("member", "list")).Split('\n').Select(static line => line.Split(", "))];

    /// <summary>Waits until the cluster has this number of members, and all of them vote.</summary>
    public Task WaitForVotersAsync(int count) => Eventually.Returns(
        ListMembersAsync, members => members.Length == count && members.All(static member => member is [_, "started", .., "false"]),
        () => string.Join("\n\n", _machines.Select(static machine => machine.Output)));

    /// <summary>Adds an application, and returns its client with only the printed setting.</summary>
    public async Task<(string Setting, CoordinationClient Client)> AddApplicationAsync(string name)
    {
        var setting = await RunAsync("app", "add", name);
        var options = new CoordinationClientOptions { RequestTimeout = TimeSpan.FromMinutes(1), AttemptTimeout = TimeSpan.FromSeconds(30) };
        setting.Split(',').ToList().ForEach(url => options.Endpoints.Add(new Uri(url)));
        return (setting, new CoordinationClient(options));
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_machines.Select(static machine => machine.KillAsync()));
        _folder.Delete(recursive: true);
    }

    private string[] LineOf(string[] arguments) =>
        [$"COORDCTL_CONTEXTS={First.Contexts}", CtlProgram.Path, .. CtlProgram.Patience, .. arguments];
}
