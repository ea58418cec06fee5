using Coordination.Client;
using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.Server;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Api.Tests.Applications;

/// <summary>A cluster with users, in which each application may write the keys below its name and below <c>shared/</c>.</summary>
internal sealed class BudgetCluster : IAsyncDisposable
{
    private BudgetCluster(EmbeddedCluster members, CallInvoker root) => (Members, Root) = (members, root);

    public EmbeddedCluster Members { get; }

    /// <summary>Gets the calls of root at the first member.</summary>
    public CallInvoker Root { get; private set; }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<BudgetCluster> StartAsync(
        int members = 1, Func<NodeOptions, NodeOptions>? configure = null, CapturedLogs? logs = null)
    {
        var cluster = EmbeddedCluster.NotStarted(members);
        cluster.IsSteady = members > 1;
        cluster.Loggers = logs is null ? null : new Microsoft.Extensions.Logging.LoggerFactory([logs]);
        cluster.Configure = options => (configure?.Invoke(options) ?? options) with { PasswordHashCost = 4 };
        await Task.WhenAll(cluster.Names.Select(cluster.StartAsync));
        return new BudgetCluster(cluster, await Users.EnableAsync(cluster.Channel("n1")));
    }

    /// <summary>Asserts that a call is refused for a budget.</summary>
    public static async Task ExceedsAsync(string budget, Task call)
    {
        var refusal = await Assert.ThrowsAsync<RequestRefusedException>(() => call);
        Assert.Equal(CoordinationError.QuotaExceeded, refusal.Error);
        Assert.StartsWith($"coordination: the limit {budget} in the budget of", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>Asserts that a call fails with a code, and with a message that has this end.</summary>
    public static async Task RefusesAsync(StatusCode code, string end, Task call)
    {
        var refusal = await Assert.ThrowsAsync<RpcException>(() => call);
        Assert.Equal(code, refusal.StatusCode);
        Assert.EndsWith(end, refusal.Status.Detail, StringComparison.Ordinal);
    }

    /// <summary>Adds an application with budgets such as <c>leases=2</c>, and returns its client at the first member.</summary>
    public async Task<CoordinationClient> AddAsync(string name, params string[] budgets)
    {
        var (auth, role) = (new Auth.AuthClient(Root), $"coordination:app:{name}");
        await auth.RoleAddAsync(new() { Name = role }, cancellationToken: Token);
        foreach (var folder in new[] { name, $"locks/{name}", "shared" })
        {
            await new Users(Root).GrantAsync(role, $"{folder}/", $"{folder}0");
        }

        foreach (var budget in budgets)
        {
            await RecordAsync(name, $"coordination/grants/budget {budget}");
        }

        await auth.UserAddAsync(new() { Name = name, Password = Users.Password }, cancellationToken: Token);
        await auth.UserGrantRoleAsync(new() { User = name, Role = role }, cancellationToken: Token);
        return Connect(name);
    }

    public async Task RecordAsync(string name, string key) => await new Auth.AuthClient(Root).RoleGrantPermissionAsync(
        new() { Name = $"coordination:app:{name}", Perm = new() { Key = ByteString.CopyFromUtf8(key) } },
        cancellationToken: Token);

    public CoordinationClient Connect(string user, string member = "n1") => new(new CoordinationClientOptions
    {
        Endpoints = { new UriBuilder(Members[member].ClientUrl) { UserName = user, Password = Uri.EscapeDataString(Users.Password) }.Uri },
        RequestTimeout = TimeSpan.FromMinutes(1),
        AttemptTimeout = TimeSpan.FromMinutes(1),
        ConnectTimeout = TimeSpan.FromMinutes(1),
    });

    public async Task<CallInvoker> SignInAsync(string user) =>
        Users.With(Members.Channel("n1"), await new Users(Members.Channel("n1").CreateCallInvoker()).SignInAsync(user));

    public async Task<BudgetUsage> UsageAsync(string name, string budget)
    {
        var usage = await new Budgets.BudgetsClient(Root).ListUsageAsync(new() { Application = name }, cancellationToken: Token);
        return usage.Applications.Single().Budgets.Single(one => one.Name == budget);
    }

    /// <summary>Restarts a cluster of one member.</summary>
    public async Task RestartAsync()
    {
        await Members.StopAsync("n1");
        await Members.StartAsync("n1");
        Root = await SignInAsync("root");
    }

    public ValueTask DisposeAsync() => Members.DisposeAsync();
}
