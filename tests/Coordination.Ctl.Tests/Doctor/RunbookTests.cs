using System.Text.RegularExpressions;

namespace Coordination.Ctl.Tests.Doctor;

/// <summary>Runs the commands of the runbooks. <see cref="RepairTests"/> has the steps of the other ones.</summary>
public sealed partial class RunbookTests : IAsyncDisposable
{
    private const string Users = "coordctl user get root || coordctl user add root:lost; coordctl auth enable";

    private readonly Patient _patient = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string Folder => _patient.Authority.Folder;

    [Fact]
    public async Task A_lost_root_password_is_replaced_with_a_certificate_of_the_authority()
    {
        await DebianPackage.Require("openssl", "openssl", Cancellation);
        var steps = StepsOf("lost-root-password", _patient.Servers.Url);
        await _patient.Run($"""
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=clients -keyout ca.key -out ca.pem
            cat authority.pem >> ca.pem
            """);
        await _patient.Servers.StartAll(Cancellation);
        await _patient.Run(Users);
        await _patient.Servers.Stop(0, Cancellation);
        _patient.Flags[0].AddRange("--client-cert-auth", $"--trusted-ca-file={Folder}/ca.pem");
        _patient.Servers.Start(0);

        await _patient.Run(steps[0]);
        await SetPassword(steps[1]);
    }

    [Fact]
    public async Task A_lost_root_password_is_replaced_on_the_machine_of_one_member()
    {
        await DebianPackage.Require("openssl", "openssl", Cancellation);
        var ports = LoopbackPorts.Find() with { Scheme = "https" };
        var steps = StepsOf("lost-root-password", ports.ClientUrl.GetLeftPart(UriPartial.Authority));
        await _patient.Servers.StartAll(Cancellation);
        await _patient.Run(Users);

        await _patient.Run(steps[2]);
        await _patient.Servers.Stop(0, Cancellation);
        _patient.Flags[0].AddRange(steps[3].Replace("=root.", $"={Folder}/root.", StringComparison.Ordinal).Trim().Split(' '));
        _patient.Servers.Start(0);
        await SetPassword(steps[4]);
    }

    [Fact]
    public async Task The_authority_is_changed_while_clients_write()
    {
        await DebianPackage.Require("curl", "curl", Cancellation);
        using var next = new TestCertificateAuthority("next");
        var steps = StepsOf("new-authority");
        await _patient.Run($"cp authority.pem old-ca.pem; cp authority.pem ca.pem; cp {next.CertificateFile} new-ca.pem");
        _patient.Flags.ForEach(flags => flags.Add($"--peer-trusted-ca-file={Folder}/ca.pem"));
        await _patient.Servers.StartAll(Cancellation);
        await using var load = new SteadyWriter(_patient.Servers);
        await load.Continues();

        await _patient.Run(steps[0]);
        foreach (var name in (string[])["m0", "m1", "m2", "server"])
        {
            var issued = next.IssueServer(name);
            await _patient.Run($"mv {issued.KeyFile} {issued.CertificateFile} .");
        }

        await _patient.Run($"{steps[1]}cp ca.pem authority.pem");

        // Only new connections show whether the members accept each other.
        await _patient.Servers.Stop(0, Cancellation);
        _patient.Servers.Start(0);
        await _patient.Run($"ETCDCTL_ENDPOINTS={_patient.Servers.Url} coordctl put greeting hello");
        var metrics = await _patient.Run(
            $"curl --fail --cacert new-ca.pem -o text {_patient.Servers.Urls[1]}/metrics; ! grep -q CN=authority text && cat text");

        Assert.Empty(await load.FindLost(_patient));
        Assert.Equal(["CN=next"], TrustedSubject().Matches(metrics).Select(static match => match.Groups[1].Value));
    }

    public ValueTask DisposeAsync() => _patient.DisposeAsync();

    private static string[] StepsOf(string runbook, string url = "") =>
    [
        .. Block().Matches(RepositoryFile.Read($"docs/runbooks/{runbook}.md"))
            .Select(block => block.Groups[1].Value.Replace("https://127.0.0.1:2379", url, StringComparison.Ordinal).TrimEnd() + "\n"),
    ];

    /// <summary>Runs the last step with a new password as its input, and signs in with it at another member.</summary>
    private async Task SetPassword(string step)
    {
        await _patient.Run(
            "unset ETCDCTL_ENDPOINTS ETCDCTL_CACERT; echo found | "
            + step.Replace("passwd root", "passwd root --interactive=false", StringComparison.Ordinal));
        Assert.Equal("root\n", await _patient.Run($"ETCDCTL_ENDPOINTS={_patient.Servers.Urls[1]} coordctl --user=root:found user list"));
    }

    [GeneratedRegex(@"```\w+\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex("^coordination_authority_expiry_seconds.*subject=\"(.*?)\"", RegexOptions.Multiline)]
    private static partial Regex TrustedSubject();
}
