using System.Net;
using Coordination.Fixtures.Dns;

namespace Coordination.Ctl.Tests.Joining;

public sealed class RegistryUserTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Dns_checks_and_Consul_work_after_init_and_the_status_reports_a_deleted_user()
    {
        await using var site = new Site();
        var (dns, consul) = (new IPEndPoint(IPAddress.Loopback, ReservedPorts.Next()), $"127.0.0.1:{ReservedPorts.Next()}");
        await site.First.StartAsync("--init", $"--dns-listen={dns}", $"--consul-listen={consul}", "--check-networks=127.0.0.0/8");

        await site.RunAsync("services", "db", "--register=up", $"--address={consul}", "--check=tcp");
        await site.RunAsync(
            "services", "db", "--register=down", $"--address=127.0.0.2:{ReservedPorts.Next()}", "--check=tcp",
            "--metadata=check.interval=1s");

        await Eventually.Returns(() => site.RunAsync("services", "db"), static text => text.Contains("refused", StringComparison.Ordinal));
        await ExpectOnlyTheHealthyInstanceAsync();
        using var http = new HttpClient { BaseAddress = new Uri($"http://{consul}") };
        using var anonymous = await http.GetAsync("/v1/catalog/services", Token);
        Assert.Equal(HttpStatusCode.Forbidden, anonymous.StatusCode);
        http.DefaultRequestHeaders.Add("X-Consul-Token", new Uri(site.First.Read("root-endpoints")).UserInfo);
        Assert.Contains("\"db\"", await http.GetStringAsync("/v1/catalog/services", Token), StringComparison.Ordinal);
        Assert.DoesNotContain("permission denied", site.First.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("registry", (await site.TryAsync("status")).Output, StringComparison.Ordinal);

        await site.RunAsync("user", "delete", "coordination:registry");
        Assert.Matches("(?s)critical.*m1 may not use the registry", (await site.TryAsync("status")).Output);
        await site.First.StartAsync();
        await ExpectOnlyTheHealthyInstanceAsync();

        Task ExpectOnlyTheHealthyInstanceAsync() => Eventually.Holds(async () =>
            (await UdpClientSocket.AskAsync(dns, Question.Of("db.service.coordination", RecordType.Address))).Answers is ["127.0.0.1"]);
    }
}
