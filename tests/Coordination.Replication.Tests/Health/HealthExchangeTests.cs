using Coordination.Replication.Health;
using Coordination.Replication.Planning;
using Coordination.Replication.Tests.Planning;

namespace Coordination.Replication.Tests.Health;

public sealed class HealthExchangeTests
{
    private static readonly HealthReport Healthy = new(HasProblem: false, HasLeader: true, WasBypassed: false, TimeSpan.Zero, []);

    private readonly Dictionary<ulong, HealthExchange> _members = [];
    private (ulong From, ulong To) _blocked;
    private bool _staysConnected;
    private int _sent;

    public HealthExchangeTests()
    {
        foreach (var self in Views.Three.Voters)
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

        Assert.Equal(new(3, Reason.CutLink), Decide(views[1]));
        Assert.Null(Decide(views[3]));
    }

    [Fact]
    public void A_leader_whose_disk_has_stalled_recently_still_bypasses_a_cut_link()
    {
        _blocked = (1, 2);
        var view = Run()[1];

        var reports = view.Reports.ToDictionary(static one => one.Key, static one => one.Value with { WasBypassed = one.Key == 1 });

        Assert.Equal(new(3, Reason.CutLink), Decide(view with { Reports = reports }));
    }

    [Fact]
    public void Reports_end_with_the_problem()
    {
        _blocked = (2, 1);
        Run();
        _blocked = default;
        Run();
        _sent = 0;

        Assert.All(Run().Values, static view => Assert.True(view.IsCalm));
        Assert.Equal(0, _sent);
    }

    private static LeaderMove? Decide(ClusterView view) => new LeaderChoice(new(view, Views.Three)).Decide();

    private Dictionary<ulong, ClusterView> Run()
    {
        Dictionary<ulong, ClusterView> views = [];
        for (var round = 0; round < 5 * HealthExchange.RoundsPerPeriod; round++)
        {
            foreach (var (self, exchange) in _members)
            {
                views[self] = exchange.Run(
                    [.. Views.Three.Voters.Where(peer => peer != self)], Healthy with { HasProblem = self == _blocked.From });
            }
        }

        return views;
    }
}
