using System.Text;

namespace Coordination.Ctl.Tests.Joining;

/// <summary>Pods without data, with a stand-in for the API server. <c>tests/deployments/helm.sh</c> uses a real one.</summary>
public sealed class SecretTests : IAsyncDisposable
{
    private readonly Site _site = new();
    private readonly LoopbackService _api = new() { Response = LoopbackService.RespondWith("200 OK", "{}") };

    public SecretTests() => File.WriteAllText(_site.PathOf("token"), "own-token");

    [Fact]
    public async Task Only_the_first_pod_creates_a_cluster_and_only_if_there_is_no_sign_of_one()
    {
        var (first, second) = (_site.First, _site.Add());
        await ExpectWaitAsync(second, "store-1", "until the first pod has created the cluster");
        await first.StartAsync(FlagsOf("store-0"));
        await first.WaitForAsync(() => _api.Requests.Contains("PATCH /api/v1/namespaces/prod/secrets/store HTTP/1.1"));

        _api.Response = LoopbackService.RespondWith("200 OK", """{"items":[{"metadata":{"name":"data-other-1"}}]}""");
        await ExpectWaitAsync(second, "other-0", "the volume of other-1 may have a cluster");
        _api.Response = LoopbackService.RespondWith("403 Forbidden", "{}");
        await ExpectWaitAsync(second, "other-0", "it cannot be read");
        _api.Response = LoopbackService.RespondWith("200 OK", """{"data":{"ca":"AA=="}}""");
        await ExpectWaitAsync(second, "other-0", "join-token is missing");

        var token = Convert.ToBase64String(Encoding.UTF8.GetBytes(first.Read("join-token")));
        _api.Response = LoopbackService.RespondWith("200 OK", $$$"""{"data":{"join-token":"{{{token}}}"}}""");
        await second.WaitForAsync(() => second.Output.Contains("ready to serve", StringComparison.Ordinal));
        Assert.Equal(first.Read("ca.pem"), second.Read("ca.pem"));

        _api.Dispose();
        await first.StartAsync();
    }

    public ValueTask DisposeAsync()
    {
        _api.Dispose();
        return _site.DisposeAsync();
    }

    private async Task ExpectWaitAsync(Machine machine, string name, string reason)
    {
        await machine.LaunchAsync(FlagsOf(name));
        await machine.WaitForAsync(() => machine.Output.Contains(reason, StringComparison.Ordinal));
    }

    private string[] FlagsOf(string name) =>
    [
        $"--name={name}", "--kubernetes-secret=prod/store", $"--kubernetes-service=https://localhost:{_site.First.Ports.Client}",
        $"--kubernetes-api=http://{_api.EndPoint}", $"--kubernetes-account-dir={_site.PathOf("")}",
    ];
}
