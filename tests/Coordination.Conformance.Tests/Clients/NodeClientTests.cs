using Coordination.Conformance.Tests.Targets;
using Coordination.Conformance.Tests.Targets.Security;

namespace Coordination.Conformance.Tests.Clients;

/// <summary>Tests the npm package etcd3, which is installed from the lock file in the folder <c>Node</c>.</summary>
public sealed class NodeClientTests(Servers servers) : IClassFixture<Servers>
{
    private static readonly TimeSpan StepMax = TimeSpan.FromSeconds(60);
    private static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "Clients", "Node");

    [Theory]
    [OnEveryTarget("keys")]
    [OnEveryTarget("transactions")]
    [OnEveryTarget("leases")]
    [OnEveryTarget("watches", AlsoSecure = true)]
    [OnEveryTarget("locks")]
    [OnEveryTarget("elections")]
    public async Task A_session_with_npm_etcd3_succeeds(IConformanceTarget target, string step)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var node = await DebianPackage.Require("nodejs", command: "node", cancellationToken);
        await NodeModules.Install(Folder, cancellationToken);
        var session = await servers.Open(target);

        // etcd3 uses the host as the TLS server name. Node does not allow an IP address as that name.
        var endpoint = new UriBuilder(session.Ports.ClientUrl) { Host = "localhost" }.Uri.GetLeftPart(UriPartial.Authority);

        string[] access = session.Member.Users is null ? [] : [SignedInUsers.User, SignedInUsers.Password, TlsFiles.AuthorityFile];

        var run = await ProgramRun.Expect(
            node, ["session.js", endpoint, session.Prefix, step, .. access], StepMax, cancellationToken, Folder);

        Assert.EndsWith("done\n", run.Output, StringComparison.Ordinal);
    }

    /// <summary>Runs a step as a user.</summary>
    internal static async Task<ProgramRun> RunAs(string user, string password, string endpoint, string prefix, string step)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var node = await DebianPackage.Require("nodejs", command: "node", cancellationToken);
        await NodeModules.Install(Folder, cancellationToken);
        return await ProgramRun.Of(node, ["session.js", endpoint, prefix, step, user, password], StepMax, cancellationToken, Folder);
    }
}
