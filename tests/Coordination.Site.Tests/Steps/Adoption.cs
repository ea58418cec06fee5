namespace Coordination.Site.Tests.Steps;

/// <summary>The procedure for an existing cluster in <c>docs/operations/applications.md</c>.</summary>
internal static class Adoption
{
    private static readonly (string User, string Grants)[] Applications =
    [
        ("orders", ""), ("billing", "lock * campaign billing*"), ("shop", "write data/* write tenants/* write locks/data/* --force"),
        ("registry", "role proxy"),
    ];

    /// <summary>Turns the running users into applications, and takes their old roles away.</summary>
    public static Task Run(TestSite site) => site.Workload.KeepsLocksDuring(async () =>
    {
        foreach (var (user, grants) in Applications)
        {
            await site.Operator.RunUntil(
                () => HasRole(user, $"coordination:app:{user}"),
                ["app", "add", user, .. grants.Split(' ', StringSplitOptions.RemoveEmptyEntries), "--adopt"]);
            await site.Operator.RunUntil(async () => !await HasRole(user, user), "user", "revoke-role", user, user);
        }

        // The greedy client is the user shop, and must reach the members' own limits.
        await site.Operator.Repeat("app", "budget", "orders", "defaults");
        await site.Operator.Repeat("app", "budget", "billing", "defaults");

        async Task<bool> HasRole(string user, string role) => (await Wait.For(() => site.Cluster.Call(
            site.Cluster.Running,
            (channel, options) => new Protocol.Etcd.Auth.AuthClient(channel).UserGetAsync(new() { Name = user }, options))))
            .Roles.Contains(role);
    });
}
