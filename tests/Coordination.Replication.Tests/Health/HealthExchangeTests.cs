using Coordination.Replication.Health;
using Coordination.Replication.Members;

namespace Coordination.Replication.Tests.Health;

public sealed class HealthExchangeTests
{
    private static readonly HealthReport Healthy = new(HasProblem: false, HasLeader: true, WasBypassed: false, TimeSpan.Zero, []);

    private static readonly ReplicaMembers Group =
        new() { Voters = [1, 2, 3], OutgoingVoters = [], Learners = [], IsCommitted = true, CommitIndex = 0, Progress = [] };

    private readonly Dictionary<ulong, HealthExchange> _members = [];
    private (ulong From, ulong To) _blocked;
    private bool _staysConnected;
    private int _sent;

    public HealthExchangeTests()
    {
        foreach (var self in Group.Voters)
        {
            _members[self] = new HealthExchange(self, peer => _staysConnected || _blocked != (self, peer.Value), (peer, report) =>
            {
                if (_blocked != (self, peer.Value))
                {
                    _sent++;
                    _members[peer.Value].Receive(self, report);
                }
            });
        }
    }

    [Theory]
    [InlineData(1, 2, false)]
    [InlineData(2, 1, false)]
    [InlineData(1, 2, true)]
    [InlineData(2, 1, true)]
    public void A_link_that_is_blocked_in_one_direction_counts_as_cut(ulong from, ulong to, bool staysConnected)
    {
        (_blocked, _staysConnected) = ((from, to), staysConnected);

        var views = Run();

        Assert.Equal([3UL], views[1].FindBetterConnectedLeaders(Group));
        Assert.Empty(views[3].FindBetterConnectedLeaders(Group));
    }

    [Fact]
    public void A_leader_whose_disk_has_stalled_recently_still_bypasses_a_cut_link()
    {
        _blocked = (1, 2);
        var view = Run()[1];

        var reports = view.Reports.ToDictionary(static one => one.Key, static one => one.Value with { WasBypassed = one.Key == 1 });

        Assert.Equal([3UL], (view with { Reports = reports }).FindBetterConnectedLeaders(Group));
    }

    [Fact]
    public void Reports_end_with_the_problem()
    {
        _blocked = (2, 1);
        Run();
        _blocked = default;
        Run();
        _sent = 0;

        Assert.All(Run().Values, static view => Assert.Same(HealthView.Empty, view));
        Assert.Equal(0, _sent);
    }

    private Dictionary<ulong, HealthView> Run()
    {
        Dictionary<ulong, HealthView> views = [];
        for (var round = 0; round < 5 * HealthExchange.RoundsPerPeriod; round++)
        {
            foreach (var (self, exchange) in _members)
            {
                views[self] = exchange.Run(
                    [.. Group.Voters.Where(peer => peer != self)], Healthy with { HasProblem = self == _blocked.From });
            }
        }

        return views;
    }
}
