using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Doctor;

namespace Coordination.Ctl.Tests.Doctor;

/// <summary>
/// Breaks a cluster under load, and repairs it by what the doctor prints. <see cref="Follow"/> is the operator, who does not know the
/// fault: it runs the commands of each finding, and does by hand what the advice says. FAULT_SEED chooses the member.
/// </summary>
public sealed partial class RepairTests : IAsyncDisposable
{
    /// <summary>A busy machine causes these, too.</summary>
    private static readonly Problem[] OfSpeed =
    [
        Problem.CoordinatorDiskIsSlow, Problem.CoordinatorMemberIsSlow, Problem.CoordinatorChangesLeaderOften,
        Problem.CoordinatorRequestsFail,
    ];

    private readonly Patient _patient = new();
    private WallClock? _clock;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("disk", nameof(Problem.CoordinatorDiskIsFull), Traits = ["Tier", "Long"])]
    [InlineData("memory", nameof(Problem.CoordinatorMemoryIsNearlyFull), Traits = ["Tier", "Long"])]
    [InlineData("quota", nameof(Problem.CoordinatorRefusesWrites))]
    [InlineData("certificate", nameof(Problem.CertificateIsRejected), Traits = ["Tier", "Long"])]
    [InlineData("clock", nameof(Problem.CoordinatorClockDiffers), Traits = ["Tier", "Long"])]
    [InlineData("one member", nameof(Problem.MemberIsDown))]
    [InlineData("two members", nameof(Problem.MajorityIsLost), Traits = ["Tier", "Long"])]
    public async Task The_advice_repairs_the_cluster(string fault, string problem)
    {
        var seed = TestSetting.Number("FAULT_SEED") ?? Random.Shared.Next();
        TestContext.Current.TestOutputHelper!.WriteLine($"FAULT_SEED={seed}");
        var member = new Random(seed + fault.Length).Next(3);
        await Prepare(fault, member);
        await _patient.Servers.StartAll(Cancellation);
        await using var load = new SteadyWriter(_patient.Servers);
        await load.Continues();

        var mayBeLost = await Break(fault, member, load);
        await Until(findings => Task.FromResult(findings.Any(finding => $"{finding.Problem}" == problem)));
        await Until(async findings =>
        {
            foreach (var finding in findings)
            {
                await Follow(finding);
            }

            // The survivor of a lost majority needs new members. The test does not add them.
            return fault == "two members" ? findings is [{ Problem: Problem.NoMemberCanFail }] : findings.Count == 0;
        });

        await load.Continues();
        Assert.Empty((await load.FindLost(_patient)).Except(mayBeLost));
        Assert.DoesNotContain("--force-new-cluster", _patient.Flags[member]);
    }

    public ValueTask DisposeAsync() => _patient.DisposeAsync();

    private static async Task Fill(Func<int, Task> write)
    {
        var refusal = await Assert.ThrowsAsync<RequestRefusedException>(async () =>
        {
            for (var round = 0; round < 10_000; round++)
            {
                try
                {
                    await write(round);
                }
                catch (CoordinationException failure) when (failure is not RequestRefusedException)
                {
                    // An election on a busy machine.
                }
            }
        });
        Assert.Contains("database space exceeded", refusal.Message, StringComparison.Ordinal);
    }

    private async Task Prepare(string fault, int member)
    {
        switch (fault)
        {
            case "disk":
                _patient.Disks[member] = await MountedDisk.Small(megabytes: 100);
                break;
            case "memory":
                _patient.Flags[member].Add($"--memory-limit-bytes={256 << 20}");

                // The tests' setting of .NET for the size of the youngest generation would take a third of the limit.
                _patient.Runners[member] = ["env", "-u", "DOTNET_GCgen0size"];
                break;
            case "quota":
                _patient.Flags.ForEach(static flags => flags.Add($"--quota-backend-bytes={4 << 20}"));
                break;
            case "clock":
                _clock = await WallClock.Open(new FileInfo(Path.Combine(_patient.Authority.Folder, "clock")), Cancellation);
                _patient.Runners[member] = _clock.Runner;
                break;
        }
    }

    /// <summary>Returns the acknowledged keys that the fault can destroy.</summary>
    private async Task<string[]> Break(string fault, int member, SteadyWriter load)
    {
        switch (fault)
        {
            case "disk":
                var disk = _patient.Disks[member].Folder.FullName;
                await _patient.Run($"fallocate --length {new DriveInfo(disk).AvailableFreeSpace - (7 << 20)} {disk}/other");
                break;
            case "memory":
                await Fill(async round =>
                {
                    // A member that falls behind can run out of memory and end before it raises the alarm.
                    if (_patient.Servers[member].Ended.IsCancellationRequested)
                    {
                        TestContext.Current.TestOutputHelper!.WriteLine($"Starting the member again:\n{_patient.Servers[member].Output}");
                        await _patient.Servers.Kill(member, Cancellation);
                        _patient.Servers.Start(member);
                    }

                    await load.Client.KeyValues.When()
                        .Then([.. Enumerable.Range(0, 100).Select(key => Operation.Put($"{round}/{key}/{new string('k', 4000)}", "value"))])
                        .CommitAsync(Cancellation);
                });
                break;
            case "quota":
                await Fill(_ => load.Client.KeyValues.PutAsync("large", RandomNumberGenerator.GetBytes(100_000), null, Cancellation));
                break;
            case "certificate":
                _patient.Authority.Issue($"m{member}", new() { Hosts = ["127.0.0.1"], NotAfter = DateTimeOffset.UtcNow.AddDays(-1) });
                break;
            case "clock":
                _clock!.Set(TimeSpan.FromHours(1));
                break;
            case "one member":
                await Lose(member);
                break;
            default:
                // After a linearizable read, the survivor has everything before it.
                string[] safe = [.. load.Acknowledged];
                await _patient.Run($"ETCDCTL_ENDPOINTS={_patient.Servers.Urls[member]} coordctl get key");
                await Lose((member + 1) % 3);
                await Lose((member + 2) % 3);
                await Until(static findings => Task.FromResult(findings.Any(static finding => finding.Problem == Problem.MajorityIsLost)));
                return [.. load.Acknowledged.Except(safe)];
        }

        return [];
    }

    private async Task Lose(int member)
    {
        await _patient.Servers.Kill(member, Cancellation);
        Directory.Delete(_patient.FolderOf(member), recursive: true);
    }

    private Task Until(Func<IReadOnlyList<Finding>, Task<bool>> isDone) => Eventually.FindsNoProblem(async () =>
    {
        Finding[] findings = [.. (await _patient.Examine()).Where(static finding => !OfSpeed.Contains(finding.Problem))];
        return await isDone(findings) ? null : $"the doctor still says: {string.Join(' ', findings.Select(static found => found.Summary))}";
    });

    private async Task Follow(Finding finding)
    {
        var servers = _patient.Servers;
        var member = finding.Subject is ['m', var digit] ? digit - '0' : -1;
        switch (finding.Problem)
        {
            // While the members cannot be listed, findings name addresses. The next examination names the member.
            case Problem.CoordinatorDiskIsFull or Problem.CoordinatorMemoryIsNearlyFull or Problem.ForceNewClusterIsSet when member < 0:
                break;
            case Problem.CoordinatorDiskIsFull:
                await _patient.Disks[member].Resize(megabytes: 500);
                break;
            case Problem.CoordinatorMemoryIsNearlyFull:
                await servers.Stop(member, Cancellation);
                _patient.Flags[member].Add($"--memory-limit-bytes={1 << 30}");
                servers.Start(member);
                break;
            case Problem.CertificateIsRejected:
                _patient.Authority.IssueServer(finding.Subject);
                break;
            case Problem.CoordinatorClockDiffers when _clock is not null && _patient.Runners.ContainsKey(member):
                _clock.Set(TimeSpan.Zero);
                break;
            case Problem.MemberIsDown when member >= 0 && !servers.IsStarted(member):
                await _patient.Run(finding.Commands[0]);
                _patient.Flags[member].AddRange(Variable().Matches(await _patient.Run(finding.Commands[1])).Select(static setting =>
                    $"--{setting.Groups[1].Value.ToLowerInvariant().Replace('_', '-')}={setting.Groups[2]}"));
                await servers.Restart(member, Cancellation);
                break;
            case Problem.MajorityIsLost when Enumerable.Range(0, 3).Where(servers.IsStarted).ToArray() is [var survivor]:
                await servers.Stop(survivor, Cancellation);
                var next = (await _patient.Examine(_patient.FolderOf(survivor))).Single();
                _patient.Flags[survivor].AddRange(ShellWords.Split(next.Commands.Single()).Skip(1));
                await servers.Restart(survivor, Cancellation);
                break;
            case Problem.ForceNewClusterIsSet:
                await servers.Stop(member, Cancellation);
                _patient.Flags[member].Remove("--force-new-cluster");
                Assert.True(_patient.Flags[member].Remove("--raise-revisions"), "The advice must keep fencing tokens growing.");
                await servers.Restart(member, Cancellation);
                break;
            case Problem.CoordinatorRefusesWrites or Problem.CoordinatorStoreIsNearlyFull:
                // If one fails, the doctor repeats it.
                await _patient.Try(string.Join('\n', finding.Commands));
                break;
        }
    }

    [GeneratedRegex("^ETCD_(\\w+)=\"(.*)\"$", RegexOptions.Multiline)]
    private static partial Regex Variable();
}
