using System.Text.Json;

namespace Coordination.Proxy.Tests.StatusReports;

public sealed class StatusWriterTests
{
    private static readonly string[] LongReason = [new('x', 1_000)];
    private static readonly Dictionary<RequestReceiver, OutcomeCounts> NoFigures = [];

    [Fact]
    public void A_small_state_is_complete_and_begins_with_unused_instances()
    {
        var status = Write(Report(services: 2, instances: 3));

        Assert.True(status.Complete);
        Assert.Equal(["2", "0", "1"], status.Services[0].Instances.Select(instance => instance.Id));
        Assert.Equal((3, 2), (status.Services[0].Total, status.Services[0].Used));
        Assert.Equal(["/orders", "/"], status.Routes.Select(route => route.Path));
    }

    [Fact]
    public void A_large_state_is_shortened()
    {
        var status = Write(Report(services: 1_000, instances: 100));

        Assert.False(status.Complete);
        Assert.InRange(status.Services.Count, 10, 999);
        Assert.Equal("2", status.Services[0].Instances[0].Id);
    }

    [Fact]
    public void Services_without_a_route_have_the_reason()
    {
        var report = Report(services: 4, instances: 1);
        var status = Write(report with
        {
            Services = [.. report.Services.Take(3), report.Services[3] with { Policy = new ServicePolicy { Expose = false } }],
            Refusals = [new Refusal("route other", "the document", "it is wrong.") { Service = "service-0" }],
            Connections = new AdminConnections([new AdminPort(":5432", "service-1", 0)], [], []),
        });

        Assert.Equal(
            ["Its route was rejected: it is wrong.", null, "It has no route.", "It has no route, because its setting 'expose' is false."],
            status.Services.Select(service => service.Unrouted));
    }

    private static StatusDocument Write(AdminReport report)
    {
        var bytes = StatusWriter.Write(report, 0, NoFigures);
        Assert.InRange(bytes.Length, 1, StatusWriter.LengthMax);
        return JsonSerializer.Deserialize(bytes, StatusJson.Default.StatusDocument)!;
    }

    /// <summary>Returns a report in which the last instances of all services get no requests.</summary>
    private static AdminReport Report(int services, int instances) => new(
        true, 1, "config/proxy", 1, [Route("/orders/{**rest}"), Route("/{**rest}")],
        [
            .. Enumerable.Range(0, services).Select(service => new AdminService(
                $"service-{service}", ServicePolicy.Default,
                [
                    .. Enumerable.Range(0, instances).Select(instance => new AdminInstance(
                        $"{instance}", "http://10.0.0.1:80/", instance < 2, instance < 2 ? [] : LongReason, 0, 100, null, "1")),
                ])),
        ],
        [], [], new AdminConnections([], [], []));

    private static AdminRoute Route(string path) =>
        new(path, "orders", path, [], new Dictionary<string, string>(), [], 0, RouteRules.Default);
}
