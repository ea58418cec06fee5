using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Recipes.Tests.Services;

/// <summary>A backup has <c>web</c>. After it, the copy has seen <c>admin</c> at port 80.</summary>
public sealed class RevivedKeysTests
{
    private const long Raised = 1_800_000_000_000_000;

    private readonly FakeTimeProvider _time = new();
    private readonly RegistryCopy _copy;

    public RevivedKeysTests()
    {
        _copy = new RegistryCopy("", "services/", TimeSpan.FromMinutes(10), _time, NullLogger.Instance);
        _copy.Apply(PrefixChange.First([KeyOf("admin", 80, created: 9)], revision: 10), isFirst: true);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_revived_instance_is_left_out_until_it_is_written_again(bool isLossNoticedFirst)
    {
        var web = KeyOf("web", 80, created: 5);
        if (!isLossNoticedFirst)
        {
            _copy.Apply(PrefixChange.First([web], Raised), isFirst: false);
            Assert.Equal(["admin"], _copy.Current.Services.Keys);
        }

        _copy.RecordDataLoss();
        _copy.Apply(PrefixChange.First([web], Raised), isFirst: true);
        Assert.Equal(["admin"], _copy.Current.Services.Keys);

        _copy.Apply(PrefixChange.First([web with { ModRevision = Raised + 1 }], Raised + 1), isFirst: false);
        Assert.Equal(["web"], _copy.Current.Services.Keys);
    }

    [Theory]
    [InlineData("at a free port", 81, 5, 1, Raised)]
    [InlineData("without a lease", 80, 5, 0, Raised)]
    [InlineData("that the copy has never seen", 80, 11, 1, Raised)]
    [InlineData("of a wiped store", 80, 5, 1, 12)]
    [InlineData("of a busy store", 80, 5, 1, 1_000_000)]
    public void Other_instances_are_used(string kind, int port, long created, long lease, long revision)
    {
        _time.Advance(TimeSpan.FromMinutes(1));
        _copy.RecordDataLoss();

        _copy.Apply(PrefixChange.First([KeyOf("web", port, created, lease)], revision), isFirst: true);

        Assert.True(_copy.Current.Services.ContainsKey("web"), $"An instance {kind} was left out.");
    }

    [Fact]
    public void A_process_keeps_both_of_its_names()
    {
        KeyValue[] keys = [KeyOf("admin", 80, created: 9), KeyOf("web", 80, created: 11)];
        _copy.Apply(PrefixChange.First(keys, revision: 11), isFirst: true);

        _copy.Apply(PrefixChange.First(keys, Raised), isFirst: true);

        Assert.Equal(["admin", "web"], _copy.Current.Services.Keys);
    }

    private static KeyValue KeyOf(string service, int port, long created, long lease = 1) =>
        new($"services/{service}/1", $$"""{"address":"10.0.0.1","port":{{port}}}""", created, created, 1, new LeaseId(lease));
}
