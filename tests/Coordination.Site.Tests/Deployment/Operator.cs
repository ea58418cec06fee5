using System.Text.Json.Nodes;
using Coordination.WebConsole.Components;

namespace Coordination.Site.Tests.Deployment;

/// <summary>Runs <c>coordctl</c> as root.</summary>
internal sealed class Operator(Cluster cluster, Certificates certificates, Journal journal)
{
    private static readonly TimeSpan CommandMax = TimeSpan.FromSeconds(90);

    /// <summary>Findings that depend on the load of the test machine, or on the faults of earlier steps.</summary>
    private static readonly string[] Tolerated =
    [
        "CoordinatorDiskIsSlow", "CoordinatorMemberIsSlow", "CoordinatorChangesLeaderOften", "CoordinatorRequestsFail",
        "LeaderChangesOften",
    ];

    public static ServerCommand Program { get; } = new(Build.Named.Ctl);

    public static IEnumerable<string> Timeouts => ["--dial-timeout=5s", "--command-timeout=15s"];

    /// <summary>Gets the flags with which coordctl reaches the cluster.</summary>
    public IEnumerable<string> Connection => [$"--endpoints={cluster.Endpoints}", .. Credentials];

    private IEnumerable<string> Credentials =>
    [
        $"--cacert={certificates.AuthorityFile}", .. Timeouts,
        .. certificates.IsBuiltIn
            ? (string[])[$"--user={Accounts.Administrator}:{Accounts.Password}"]
            : [$"--cert={certificates.CertificateFile("root")}", $"--key={certificates.KeyFile("root")}"],
    ];

    /// <summary>Runs a command once, at all members unless it names endpoints. It may fail.</summary>
    public async Task<ProgramRun> Try(params string[] arguments)
    {
        var flags = arguments[^1].StartsWith("--endpoints=", StringComparison.Ordinal) ? Credentials : Connection;
        var run = await ProgramRun.Of(Program.Executable, [.. flags, .. arguments], CommandMax, TestContext.Current.CancellationToken);
        journal.Note($"coordctl {string.Join(' ', arguments)}: {run.ExitCode} {run.Output.Trim()} {run.Errors.Trim()}");
        return run;
    }

    /// <summary>Runs a command once. It must succeed.</summary>
    public async Task<string> Run(params string[] arguments)
    {
        var run = await Try(arguments);
        Assert.True(run.ExitCode == 0, $"coordctl {string.Join(' ', arguments)}: {run.Output}{run.Errors}");
        return run.Output;
    }

    /// <summary>Repeats a command until it has had its effect, as a person does after a refusal or a timeout.</summary>
    public Task RunUntil(Func<Task<bool>> isDone, params string[] arguments) => Wait.While(async () =>
        await isDone() || (await Try(arguments)).ExitCode == 0
            ? null
            : $"coordctl {string.Join(' ', arguments)} has no effect; see the journal");

    /// <summary>Repeats a command until it succeeds.</summary>
    public Task Repeat(params string[] arguments) => Wait.While(async () =>
        await Try(arguments) is { ExitCode: not 0 } run ? $"coordctl {string.Join(' ', arguments)}: {run.Errors}" : null);

    /// <summary>Waits until the doctor and <c>status</c> report the same one of the problems.</summary>
    public Task DoctorFinds(params string[] problems) => Wait.While(async () =>
    {
        var (findings, causes) = await ExamineWithStatus();
        return findings.Select(static finding => $"{finding["problem"]}").Intersect(causes).Intersect(problems).Any()
            ? null
            : $"{string.Join(" or ", problems)} is missing. Status has {string.Join(", ", causes)}; the doctor says: {Describe(findings)}";
    });

    /// <summary>Waits until a finding of the doctor contains a text.</summary>
    public Task DoctorSays(string text) => Wait.While(async () =>
        Describe(await Examine()) is var report && report.Contains(text, StringComparison.Ordinal)
            ? null
            : $"the doctor does not say \"{text}\", but: {report}");

    /// <summary>Waits until the doctor and the console's overview both have a finding with a text.</summary>
    public async Task DoctorAndOverviewSay(string text)
    {
        await DoctorSays(text);
        await Wait.While(async () => string.Join(' ', (await ReadOverview()).Select(static one => one.Text)) is var shown
            && shown.Contains(text, StringComparison.Ordinal) ? null : $"the overview does not say \"{text}\", but: {shown}");
    }

    /// <summary>Waits until the doctor, <c>status</c>, the overview and the alerts about services and jobs are all quiet.</summary>
    public Task DoctorFindsNothing() => Wait.While(async () =>
    {
        var (findings, causes) = await ExamineWithStatus();

        // Certificates that last a minute always expire soon. One that has expired breaks the other checks.
        var tolerated = certificates.IsBuiltIn ? [.. Tolerated, "CoordinatorCertificateExpires"] : Tolerated;
        findings.RemoveAll(finding => tolerated.Contains($"{finding["problem"]}"));
        return findings.Count > 0 ? $"the doctor reports: {Describe(findings)}"
            : causes.Except(tolerated).Concat(await FindAlerts()).FirstOrDefault() is { } cause ? $"only the doctor is quiet: {cause}"
            : (await ReadOverview()).FirstOrDefault(static one => one.Kind == "bad") is { } shown ? $"the overview reports: {shown.Text}"
            : null;
    });

    /// <summary>Returns the metrics about services and jobs that would make an alert fire.</summary>
    public async Task<string[]> FindAlerts()
    {
        string[] gauges = ["coordination_services_without_instance", "coordination_services_without_leader", "coordination_jobs_failing"];
        var lines = (await cluster.ReadMetrics()).SelectMany(static text => text.Split('\n'));
        return [.. gauges.Intersect(lines.Select(static line => line.Split(' ') is [var name, not "0"] ? name : ""))];
    }

    private Task<IReadOnlyList<Concern>> ReadOverview() => Overview.Read(cluster.Machines[0], certificates);

    private async Task<(List<JsonNode> Findings, string[] Causes)> ExamineWithStatus()
    {
        var (findings, status) = (Examine(), await Try("status", "-w", "json"));
        Assert.True(status.Output.Length > 0, $"coordctl status failed: {status.Errors}");
        return (await findings, [.. (JsonNode.Parse(status.Output)!["causes"]?.AsArray() ?? []).Select(static cause => $"{cause}")]);
    }

    private async Task<List<JsonNode>> Examine()
    {
        var run = await Try("doctor", "--observe=100ms", "-w", "json");
        Assert.True(run.Output.Length > 0, $"The doctor failed: {run.Errors}");
        return [.. JsonNode.Parse(run.Output)!["findings"]!.AsArray().OfType<JsonNode>()];
    }

    private static string Describe(List<JsonNode> findings) => string.Join(' ', findings.Select(static finding => finding["summary"]));
}
