using Coordination.Ctl.Doctor;
using Coordination.Replication.Directories;

namespace Coordination.Ctl.Tests.Doctor;

public sealed class FolderChecksTests
{
    [Fact]
    public void A_later_term_is_newer_than_a_longer_log() =>
        Assert.Equal([(Problem.MajorityIsLost, "2")], Run(Folder(1, new LogEnd(3, 900)), Folder(2, new LogEnd(4, 800))));

    [Fact]
    public void Other_partitions_decide_between_equal_members() => Assert.Equal(
        [(Problem.MajorityIsLost, "2")], Run(Folder(1, new(3, 9), new(1, 5)), Folder(2, new(3, 9), new(1, 6))));

    [Fact]
    public void Changes_that_the_newest_member_lacks_are_named() => Assert.Equal(
        [(Problem.MajorityIsLost, "1"), (Problem.DataIsIncomplete, "2")],
        Run(Folder(1, new LogEnd(3, 10)), Folder(2, new(3, 9), new(1, 6))));

    [Fact]
    public void A_copy_of_a_directory_is_no_further_voter() => Assert.Equal(
        [(Problem.MajorityIsLost, "1")], Run(Folder(1, new LogEnd(3, 9)), Folder(1, new LogEnd(3, 9)), Folder(2, new LogEnd(3, 8))));

    [Fact]
    public void A_rejected_member_is_no_part_of_a_majority()
    {
        var end = new LogEnd(3, 9);
        var (folder, member) = Folder(3, end);

        Assert.Equal(
            [(Problem.SeveralClusters, "3"), (Problem.MajorityIsLost, "1")],
            Run(Folder(1, end), Folder(2, end), (folder, member with { IsRejected = true })));
    }

    [Fact]
    public void A_member_without_data_cannot_continue() => Assert.Equal([(Problem.DataIsIncomplete, "")], Run(Folder(1)));

    [Fact]
    public void Logs_of_different_bootstraps_are_not_compared()
    {
        var (folder, member) = Folder(1, new LogEnd(3, 9));
        var fresh = (folder, member with { Identity = member.Identity with { Incarnation = Incarnation.Bootstrap(9) } });

        var refusal = Record.Exception(() => Run(fresh, Folder(2, new LogEnd(3, 8))));

        Assert.Contains("1 and 2 have the data of different clusters", refusal?.Message, StringComparison.Ordinal);
        Assert.Contains((Problem.MajorityIsLost, "1"), Run(fresh, Folder(2)));
    }

    [Fact]
    public async Task Real_directories_are_compared_and_damage_is_found()
    {
        var cancellation = TestContext.Current.CancellationToken;
        await using var patient = await Patient.Start();
        await patient.Servers.Kill(0, cancellation);
        await patient.Run("coordctl put greeting hello");
        var running = await patient.Try($"coordctl doctor {patient.FolderOf(1)}");
        await patient.Servers.Kill(1, cancellation);
        var both = Assert.Single(await patient.Examine($"{patient.FolderOf(0)} {patient.FolderOf(1)}"));
        await File.WriteAllTextAsync(Directory.GetFiles($"{patient.FolderOf(1)}/wal", "*.wal")[0], "damage", cancellation);
        var damaged = await patient.Examine($"{patient.FolderOf(0)} {patient.FolderOf(1)}");

        Assert.Contains("A running node uses", running.Errors, StringComparison.Ordinal);
        Assert.Equal(
            $"These directories have 2 of 3 voters, which is a majority. {patient.FolderOf(1)} has the newest data.", both.Summary);
        Assert.Equal(
            [(Problem.DataIsDamaged, patient.FolderOf(1)), (Problem.MajorityIsLost, patient.FolderOf(0))],
            damaged.Select(static finding => (finding.Problem, finding.Subject)));
    }

    private static IEnumerable<(Problem, string)> Run(params (string, StoredMember)[] folders) =>
        FolderChecks.Run(folders).Select(static finding => (finding.Problem, finding.Subject));

    /// <summary>Returns one of five members, with the ends of its partitions.</summary>
    private static (string, StoredMember) Folder(ulong id, params LogEnd[] logs) => ($"{id}", new StoredMember(
        new StoredIdentity(7, id, [new InitialMember(id, $"m{id}", [])]), [1, 2, 3, 4, 5],
        logs.Index().ToDictionary(static log => (uint)log.Index, static log => log.Item), DamagedEntries: 0, FreeBytes: 1L << 30));
}
