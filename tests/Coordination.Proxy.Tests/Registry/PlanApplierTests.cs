using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.Registry;

public sealed class PlanApplierTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_route_is_published_until_the_document_is_known_or_denied(bool isDenied)
    {
        var settings = new ProxySettings { Proxy = { StateFile = null, Coordinators = { new Uri("http://127.0.0.1:1") } } };
        await using var application = ProxyApplication.Build(settings);
        var services = application.Services;
        var (view, applier) = (services.GetRequiredService<RegistryView>(), services.GetRequiredService<PlanApplier>());
        var source = services.GetRequiredService<ProxyConfigSource>();

        view.Load("", "orders/1");
        await applier.ApplyAsync();
        Assert.Empty(source.Plan.Routes);

        if (isDenied)
        {
            view.DenyDocument();
        }
        else
        {
            view.SetDocument(null);
        }

        await applier.ApplyAsync();
        Assert.Single(source.Plan.Routes);
    }
}
