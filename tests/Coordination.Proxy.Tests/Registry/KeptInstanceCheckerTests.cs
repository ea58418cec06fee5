using Coordination.Proxy.Tests.Health;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy.Tests.Registry;

/// <summary>The proxy knows <c>pay</c> and <c>vault</c> at one port when the store loses both. No probe fails.</summary>
public sealed class KeptInstanceCheckerTests : IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly RegistryView _view;
    private readonly KeptInstanceChecker _checker;

    public KeptInstanceCheckerTests()
    {
        _view = new RegistryView(RegistryNames.Of(), Options.Create(new CoordinationProxyOptions()), _time);
        _checker = new(_view, new OneCluster(new ClusterState("none")), _time, NullLogger<KeptInstanceChecker>.Instance);
        _view.Load("", "pay/1:80", "pay/2:81", "vault/1:80");
        LoseData();
    }

    public void Dispose() => _checker.Dispose();

    [Fact]
    public async Task A_lost_instance_at_the_address_of_a_running_service_is_removed_if_it_does_not_register_again()
    {
        _view.Register("vault/1:80");

        Assert.Equal("pay/1 pay/2 vault/1", await KnownAfter(RegistryCopy.KeepDefault - KeptInstanceChecker.Step));
        Assert.Equal("pay/2 vault/1", await KnownAfter(KeptInstanceChecker.Step));
    }

    [Fact]
    public async Task A_second_name_that_registers_again_stays_and_has_the_whole_time_after_the_next_loss()
    {
        _view.Register("vault/1:80");
        await KnownAfter(RegistryCopy.KeepDefault - KeptInstanceChecker.Step);
        _view.Register("pay/1:80");
        Assert.Equal("pay/1 pay/2 vault/1", await KnownAfter(RegistryCopy.KeepDefault));

        LoseData();
        _view.Register("vault/1:80");

        Assert.Equal("pay/1 pay/2 vault/1", await KnownAfter(RegistryCopy.KeepDefault - KeptInstanceChecker.Step));
    }

    [Fact]
    public async Task Lost_instances_and_those_of_the_same_service_displace_nothing()
    {
        _view.Register("pay/3:81");

        Assert.Equal("pay/1 pay/2 pay/3 vault/1", await KnownAfter(2 * RegistryCopy.KeepDefault));
    }

    private void LoseData()
    {
        _view.Change("", static copy => copy.RecordDataLoss());
        _view.Load("");
    }

    private async Task<string> KnownAfter(TimeSpan duration)
    {
        await Check();
        _time.Advance(duration);
        await Check();
        var instances = _view.CopyOf("").Current.Services.Values.SelectMany(static service => service.Values);
        return string.Join(' ', instances.Select(static one => $"{one.Service}/{one.Id}"));
    }

    private async Task Check()
    {
        await _checker.CheckAsync(TestContext.Current.CancellationToken);
        _view.Update(RegistryUpdate.Reload(_view.CopyOf("").Current));
    }
}
