using Coordination.Conformance.Tests.Calls;
using Coordination.Conformance.Tests.Targets;
using Coordination.Conformance.Tests.Targets.Security;

namespace Coordination.Conformance.Tests.Clients;

/// <summary>Tests Python programs with Debian's packages. Only Debian's own Python finds these packages.</summary>
public sealed class PythonClientTests(Servers servers) : IClassFixture<Servers>
{
    internal const string Python = "/usr/bin/python3";
    private static readonly TimeSpan StepMax = TimeSpan.FromSeconds(60);

    [Theory]
    [OnEveryTarget("keys")]
    [OnEveryTarget("transactions")]
    [OnEveryTarget("leases")]
    [OnEveryTarget("watches", AlsoSecure = true)]
    [OnEveryTarget("locks")]
    [OnEveryTarget("maintenance")]
    public async Task A_session_with_python_etcd3_succeeds(IConformanceTarget target, string step)
    {
        await Require("python3-etcd3", module: "etcd3");
        var session = await servers.Open(target);

        await Run(
            "session.py", ["127.0.0.1", $"{session.Ports.Client}", session.Prefix, step, .. AccessOf(session, step == "maintenance")]);
    }

    /// <summary>Patroni manages high availability for databases. It uses etcd's JSON API over plain HTTP.</summary>
    [Theory, OnEveryTarget(AlsoSecure = true)]
    [Trait("Tier", "Long")]
    public async Task Nodes_of_Patroni_agree_on_a_leader(IConformanceTarget target)
    {
        await Require("patroni", module: "patroni");

        // Patroni's library for HTTP needs it for names in certificates, and Debian's package does not depend on it.
        await Require("python3-idna", module: "idna");
        var session = await servers.Open(target);

        await Run(
            "patroni_store.py", ["127.0.0.1", $"{session.Ports.Client}", session.Prefix.TrimEnd('/'), "etcd3", .. AccessOf(session)]);
    }

    /// <summary>Runs the script for Patroni with the v2 API.</summary>
    internal static async Task RunPatroniWithV2(Uri server)
    {
        await Require("patroni", module: "patroni");
        await Run("patroni_store.py", [server.Host, FormattableString.Invariant($"{server.Port}"), "database", "etcd"]);
    }

    /// <summary>Returns the authority, user and password for a secure server.</summary>
    private static string[] AccessOf(Session session, bool needsRoot = false) =>
        session.Member.Users is null ? []
        : needsRoot ? [TlsFiles.AuthorityFile, AccessControl.Root, AccessControl.RootPassword]
        : [TlsFiles.AuthorityFile, SignedInUsers.User, SignedInUsers.Password];

    private static async Task Run(string script, string[] arguments)
    {
        var path = Path.Combine(AppContext.BaseDirectory, "Clients", "Python", script);
        var run = await ProgramRun.Expect(Python, [path, .. arguments], StepMax, TestContext.Current.CancellationToken);
        Assert.EndsWith("done\n", run.Output, StringComparison.Ordinal);
    }

    internal static Task Require(string package, string module)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        return DebianPackage.Require(package, IsImportable, cancellationToken);

        async Task<bool> IsImportable() => File.Exists(Python)
            && (await ProgramRun.Of(Python, ["-c", $"import {module}"], StepMax, cancellationToken)).ExitCode == 0;
    }
}
