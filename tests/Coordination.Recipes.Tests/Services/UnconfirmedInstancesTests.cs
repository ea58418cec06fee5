using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Recipes.Tests.Services;

/// <summary>A backup has <c>web</c> at port 80. Later, <c>admin</c> can take that port.</summary>
public sealed class UnconfirmedInstancesTests
{
    private static readonly KeyValue Web = KeyOf("web", 80, revision: 5);
    private static readonly KeyValue Admin = KeyOf("admin", 80, revision: 9);

    private RegistryCopy _copy = NewCopy();

    private IEnumerable<ServiceInstance> Instances => _copy.Current.Services.Values.SelectMany(static service => service.Values);

    private string Usable =>
        string.Join(' ', from one in Instances where one.Health < InstanceHealth.Critical select $"{one.Service}:{one.Port}");

    [Fact]
    public void A_new_reader_waits_for_a_renewal_also_after_an_edit_and_its_own_restart()
    {
        Read([Web], Web.Lease);
        Assert.Empty(Usable);

        Put(Web with { ModRevision = 20 });
        Assert.Empty(Usable);

        var saved = Instances.ToList();
        _copy = NewCopy();
        _copy.Restore(saved, store: null, keepsUntil: null);
        Read([Web], Web.Lease);
        Assert.Empty(Usable);

        Confirm();
        Assert.Equal("web:80", Usable);
    }

    [Fact]
    public void A_revived_instance_does_not_displace_the_lost_one_at_its_address()
    {
        Read([Admin]);
        _copy.RecordDataLoss();

        Read([Web], Web.Lease);

        Assert.Equal("admin:80", Usable);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_known_instance_stays_until_another_service_registers_its_address(bool isLossNoticed)
    {
        Read([Web]);
        if (isLossNoticed)
        {
            _copy.RecordDataLoss();
            Read([Web], Web.Lease);
        }
        else
        {
            _copy.Apply(new PrefixChange(_copy.Current.Keys!, []), isFirst: false, [Web.Lease]);
        }

        Assert.Equal("web:80", Usable);
        Put(Admin);
        Assert.Equal("admin:80", Usable);

        // So no application can evict a running one.
        Confirm();
        Assert.Equal("admin:80 web:80", Usable);
        Assert.Empty(_copy.Current.Kept);
    }

    [Fact]
    public void A_known_instance_is_dropped_if_the_first_read_has_another_service_at_its_address()
    {
        Read([Web]);

        Read([Admin, Web], Web.Lease);

        Assert.Equal("admin:80", Usable);
    }

    [Fact]
    public void An_instance_that_has_moved_keeps_its_new_address()
    {
        Read([KeyOf("web", 81, revision: 7)]);
        _copy.RecordDataLoss();

        Read([Web], Web.Lease);

        Assert.Equal("web:81", Usable);
    }

    [Fact]
    public void A_process_keeps_both_of_its_names()
    {
        Read([Admin, Web]);
        _copy.RecordDataLoss();
        Read([Admin, Web], Admin.Lease, Web.Lease);

        Put(KeyOf("admin", 80, revision: 20));

        Assert.Equal("admin:80 web:80", Usable);
    }

    [Fact]
    public void A_registration_with_a_new_lease_or_without_one_is_used_immediately()
    {
        Read([Admin with { Lease = LeaseId.None }, Web], Web.Lease);

        Put(KeyOf("web", 81, revision: 20));

        Assert.Equal("admin:80 web:81", Usable);
    }

    [Fact]
    public void A_lost_registration_without_a_lease_is_not_kept_at_the_address_of_a_running_service()
    {
        Read([Admin, Web with { Lease = LeaseId.None }]);
        _copy.RecordDataLoss();

        Read([Admin]);

        Assert.Equal("admin:80", Usable);
    }

    private static RegistryCopy NewCopy() => new("", "services/", TimeSpan.FromMinutes(10), new FakeTimeProvider(), NullLogger.Instance);

    private static KeyValue KeyOf(string service, int port, long revision) =>
        new($"services/{service}/1", $$"""{"address":"10.0.0.1","port":{{port}}}""", revision, revision, 1, new LeaseId(revision));

    private void Read(KeyValue[] keys, params LeaseId[] unconfirmed) =>
        _copy.Apply(PrefixChange.First(keys, revision: 10), isFirst: true, [.. unconfirmed]);

    private void Put(KeyValue key)
    {
        var all = CacheSnapshot.Of(_copy.Current.Keys!.KeyValues.Where(other => other.Key != key.Key).Append(key), key.ModRevision);
        _copy.Apply(new PrefixChange(all, [new CacheChange(key.Key, null, key)]), isFirst: false);
    }

    private void Confirm() => _copy.Apply(new PrefixChange(_copy.Current.Keys!, []), isFirst: false, []);
}
