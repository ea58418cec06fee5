using Coordination.Replication.Directories;
using Coordination.Server.Incarnations;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Cluster;

public sealed class BootstrapAgreementTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("bootstrap-");
    private readonly FakeTimeProvider _time = new();

    private string VotePath => Path.Combine(_folder.FullName, "bootstrap-vote");

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>Members see outdated and missing votes, time out at any step, and forget their decisions as in a crash.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    public void Members_choose_one_id_in_any_order_of_steps(int size)
    {
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var votes = Enumerable.Range(0, size).Select(static _ => new List<BootstrapVote> { BootstrapVote.None }).ToArray();
            HashSet<ulong> chosen = [];
            for (var step = 0; step < 200 || (chosen.Count == 0 && step < 10_000); step++)
            {
                var self = random.Next(size);
                var others = votes.Where((_, other) => other != self && random.Next(2) == 0)
                    .Select(history => history[Math.Max(0, history.Count - 1 - random.Next(3))]).ToList();
                var next = votes[self][^1].Advance(others, self, size, isOverdue: random.Next(3 * size) == 0);
                votes[self].Add(next);
                if (next.IsChosen(others, size))
                {
                    chosen.Add(next.Id);
                }
            }

            Assert.True(chosen.Count == 1, $"seed {seed}: {chosen.Count} ids");
        }
    }

    [Fact]
    public void Restarted_member_passes_on_the_id_that_a_lost_member_may_have_chosen()
    {
        Open().TryChoose([new BootstrapVote(5, 5, 0xab)]);
        Assert.Equal("5.5.ab", File.ReadAllText(VotePath));

        var restarted = Open();
        Assert.Null(restarted.TryChoose([new BootstrapVote(7, 0, 0)]));
        _time.Advance(TimeSpan.FromSeconds(3));
        Assert.Null(restarted.TryChoose([new BootstrapVote(7, 0, 0)]));
        Assert.Null(restarted.TryChoose([new BootstrapVote(9, 0, 0)]));

        Assert.Equal("ab.1.0//", $"{restarted.TryChoose([restarted.Vote])}");
    }

    [Fact]
    public void Damaged_vote_is_refused()
    {
        File.WriteAllText(VotePath, "damage");

        Assert.Contains("delete the file", Assert.Throws<NodeStartException>(Open).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Report_hides_the_leader_of_a_bootstrap_from_earlier_releases()
    {
        var text = $"{new IncarnationReport(0x4d, Incarnation.Bootstrap(0xab), Supported: 0, HasLeader: true)}";

        Assert.Equal("4d.0.0 ab.1.0// leader", text);
        Assert.True(IncarnationReport.Parse(text)?.HasLeader);
    }

    private BootstrapAgreement Open() =>
        new(new StoredIdentity(7, 1, [new(1, "n1", []), new(2, "n2", []), new(3, "n3", [])]), _folder.FullName, _time);
}
