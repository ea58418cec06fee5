using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Coordination.Api.Tests.Applications;
using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Server;
using Grpc.Core;

namespace Coordination.Api.Tests.Access;

/// <summary>Sign-ins of pods, with a stand-in for the API server. <c>tests/deployments/service-accounts.sh</c> uses a real one.</summary>
public sealed class ServiceAccountTests : IDisposable
{
    private const string Pod = "system:serviceaccount:prod:shop";

    private readonly RSA _key = RSA.Create(2048);
    private readonly LoopbackService _api = new();
    private readonly DirectoryInfo _account = Directory.CreateTempSubdirectory("account-");
    private readonly CapturedLogs _logs = new();

    public ServiceAccountTests()
    {
        var modulus = Base64Url.EncodeToString(_key.ExportParameters(includePrivateParameters: false).Modulus);
        _api.Response = LoopbackService.RespondWith("200 OK", $$"""{"keys":[{"kty":"RSA","kid":"1","n":"{{modulus}}","e":"AQAB"}]}""");
        File.WriteAllText(Path.Combine(_account.FullName, "token"), "own-token\n");
    }

    [Fact]
    public async Task Only_a_current_token_of_the_granted_account_for_this_audience_signs_in()
    {
        await using var cluster = await StartAsync();
        await using var other = await cluster.AddAsync("blog");
        using var foreign = RSA.Create(2048);

        await SignInAsync(cluster, "shop", Sign(_key, Pod));

        (string User, string Token)[] refused =
        [
            ("shop", Sign(_key, "system:serviceaccount:test:shop")), ("blog", Sign(_key, Pod)), ("root", Sign(_key, Pod)),
            ("shop", Sign(_key, Pod, audience: "https://kubernetes.default.svc")), ("shop", Sign(_key, Pod, minutes: -2)),
            ("shop", Sign(foreign, Pod)), ("shop", Sign(_key, "prod/shop")),
        ];
        await Task.WhenAll(refused.Select(attempt => BudgetCluster.RefusesAsync(
            StatusCode.InvalidArgument, "invalid user ID or password", SignInAsync(cluster, attempt.User, attempt.Token))));
        Assert.Contains(_logs.Warnings, static line => line.Contains("with a service account token", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_member_that_starts_without_the_API_server_uses_the_keys_that_it_has_saved()
    {
        await using var cluster = await StartAsync();
        await SignInAsync(cluster, "shop", Sign(_key, Pod));
        _api.Response = LoopbackService.RespondWith("503 Service Unavailable", "");

        await cluster.RestartAsync();

        await SignInAsync(cluster, "shop", Sign(_key, Pod));
    }

    [Fact]
    public async Task Without_keys_a_sign_in_is_unavailable_rather_than_wrong()
    {
        _api.Response = LoopbackService.RespondWith("503 Service Unavailable", "");
        await using var cluster = await StartAsync();

        await BudgetCluster.RefusesAsync(StatusCode.Unavailable, "its log has the reason", AttemptAsync(cluster, "shop", Sign(_key, Pod)));
    }

    public void Dispose()
    {
        _key.Dispose();
        _api.Dispose();
        _logs.Dispose();
        _account.Delete(recursive: true);
    }

    private static string Sign(RSA key, string subject, string audience = "coordination", int minutes = 10)
    {
        var expires = TimeProvider.System.GetUtcNow().AddMinutes(minutes).ToUnixTimeSeconds();
        var signed = Encode("""{"alg":"RS256","kid":"1"}""") + "."
            + Encode($$"""{"iss":"test","sub":"{{subject}}","aud":["{{audience}}"],"exp":{{expires}}}""");
        var signature = key.SignData(Encoding.ASCII.GetBytes(signed), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        return $"{signed}.{Base64Url.EncodeToString(signature)}";

        static string Encode(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json));
    }

    private static Task<AuthenticateResponse> AttemptAsync(BudgetCluster cluster, string user, string token) =>
        new Auth.AuthClient(cluster.Members.Channel("n1")).AuthenticateAsync(new() { Name = user, Password = token }).ResponseAsync;

    /// <summary>Repeats the sign-in as clients do, because the first download of the keys can be slow.</summary>
    private static Task SignInAsync(BudgetCluster cluster, string user, string token) => Eventually.Holds(async () =>
    {
        try
        {
            return (await AttemptAsync(cluster, user, token)).Token.Length > 0;
        }
        catch (RpcException late) when (late.StatusCode == StatusCode.Unavailable)
        {
            return false;
        }
    });

    private async Task<BudgetCluster> StartAsync()
    {
        var cluster = await BudgetCluster.StartAsync(configure: Configure, logs: _logs);
        await (await cluster.AddAsync("shop")).DisposeAsync();
        await cluster.RecordAsync("shop", "coordination/grants/account prod/shop");
        return cluster;

        NodeOptions Configure(NodeOptions options) => options with
        {
            KubernetesAudience = "coordination",
            KubernetesApi = $"http://{_api.EndPoint}",
            KubernetesAccountDirectory = _account.FullName,
        };
    }
}
