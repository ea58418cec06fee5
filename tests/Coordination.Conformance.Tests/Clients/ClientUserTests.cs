using Coordination.Conformance.Tests.Authentication;
using Coordination.Conformance.Tests.Calls;
using Coordination.Conformance.Tests.Targets;
using Coordination.Conformance.Tests.Targets.Security;
using dotnet_etcd;

namespace Coordination.Conformance.Tests.Clients;

/// <summary>Tests client packages with a user, before and after a change of the password.</summary>
[ManagesUsers]
public sealed class ClientUserTests(SecuredServers servers) : IClassFixture<SecuredServers>
{
    private const string NewPassword = "new";

    [Theory, OnEveryTarget]
    [Trait("Tier", "Long")]
    public async Task Npm_etcd3_signs_a_user_in(IConformanceTarget target)
    {
        var root = await servers.Open(target);
        var endpoint = root.Ports.ClientUrl.GetLeftPart(UriPartial.Authority);

        await AssertPasswordCounts(
            root, (password, step) => NodeClientTests.RunAs(root.User(), password, endpoint, root.Prefix, step));
    }

    [Theory, OnEveryTarget]
    public async Task Dotnet_etcd_signs_a_user_in(IConformanceTarget target)
    {
        var root = await servers.Open(target);
        await root.AddUser(root.CanDoAll("k", "l"));
        using var client = new EtcdClient(
            root.Ports.ClientUrl.GetLeftPart(UriPartial.Authority),
            configureChannelOptions: options => options.Credentials = ChannelCredentials.Insecure);
        var request = new Etcdserverpb.AuthenticateRequest { Name = root.User(), Password = CaseUsers.Password };
        var signedIn = await client.AuthenticateAsync(request, cancellationToken: TestContext.Current.CancellationToken);
        var headers = new Metadata { { "authorization", signedIn.Token } };

        await client.PutAsync(root.Prefix + "k", "1", headers, cancellationToken: TestContext.Current.CancellationToken);
        Assert.Equal("1", await client.GetValAsync(root.Prefix + "k", headers, cancellationToken: TestContext.Current.CancellationToken));
        await AccessRefusals.PermissionDenied.Answers(() => client.PutAsync(root.Prefix + "other", "1", headers));
        await root.Auth.ChangePassword(root.User(), NewPassword);
        await AccessRefusals.InvalidToken.Answers(() => client.PutAsync(root.Prefix + "k", "1", headers));
    }

    private static async Task AssertPasswordCounts(Session root, Func<string, string, Task<ProgramRun>> run)
    {
        await root.AddUser(root.CanDoAll("k", "l"));
        AssertDone(await run(CaseUsers.Password, "users"));

        await root.Auth.ChangePassword(root.User(), NewPassword);

        AssertDone(await run(NewPassword, "users"));

        // This step begins with a read. A watch of npm's etcd3 would wait for the right password.
        Assert.NotEqual(0, (await run(CaseUsers.Password, "keys")).ExitCode);
    }

    private static void AssertDone(ProgramRun run) => Assert.True(run.ExitCode == 0, run.Output + run.Errors);
}
