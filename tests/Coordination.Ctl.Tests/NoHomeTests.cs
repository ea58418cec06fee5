namespace Coordination.Ctl.Tests;

/// <summary>Containers often run programs without <c>HOME</c>, as a user that is not in <c>/etc/passwd</c>.</summary>
public sealed class NoHomeTests
{
    private static readonly string[] WithoutHome =
    [
        "unshare", "--mount", "sh", "-ec",
        "mount --bind /dev/null /etc/passwd; mount --bind /dev/null /etc/nsswitch.conf; unset HOME; exec \"$@\"", "sh",
    ];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Server_and_coordctl_use_TLS_without_a_home_directory()
    {
        using var authority = new TestCertificateAuthority();
        await using var servers = new ServerCluster(ServerCommand.Coordinator, size: 1, authority) { RunnerOf = static _ => WithoutHome };
        await servers.StartAll(Cancellation);

        var run = await ProgramRun.Of(
            WithoutHome[0],
            [
                .. WithoutHome[1..], CtlProgram.Path, $"--endpoints={servers.Url}", $"--cacert={authority.CertificateFile}",
                "--dial-timeout=30s", "--command-timeout=30s", "put", "key", "value",
            ],
            TimeSpan.FromSeconds(60), Cancellation);

        Assert.Equal(("", "OK\n"), (run.Errors, run.Output));
    }
}
