using System.Globalization;
using System.Text.RegularExpressions;
using Coordination.Conformance.Tests.Clients;

namespace Coordination.Conformance.Tests.Documents;

/// <summary>
/// Runs the commands of docs/operations/security.md that create a cluster with TLS and users, on free ports. A user of python-etcd3 reads
/// there, too, because that client sends tokens only with TLS.
/// </summary>
public sealed partial class SecurityGuideTests : IDisposable
{
    private static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(3);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("security-guide-");

    [Fact]
    public async Task Commands_of_the_guide_create_a_cluster_with_tls_and_users()
    {
        await DebianPackage.Require("openssl", "openssl", TestContext.Current.CancellationToken);
        await Etcdctl.Program();
        await PythonClientTests.Require("python3-etcd3", module: "etcd3");
        File.CreateSymbolicLink(Path.Combine(_folder.FullName, "coordinator"), CoordinatorExecutable.Find());
        Directory.CreateSymbolicLink(Path.Combine(_folder.FullName, "deploy"), RepositoryFile.Find("deploy"));
        var page = WithFreePorts(RepositoryFile.Read("docs/operations/security.md"));
        string[] commands = [.. Commands().Matches(page).Select(static match => match.Groups[1].Value)];

        // The first two blocks create the certificates and start the members, which need a moment. On a busy machine, signing in can take
        // longer than etcdctl waits by default.
        var script = $"""
            set -e
            trap 'kill $(jobs -p) && wait' EXIT
            PATH=$PWD:$PATH
            export ETCDCTL_DIAL_TIMEOUT=30s ETCDCTL_COMMAND_TIMEOUT=60s
            {string.Join('\n', commands[..2])}
            for port in {PortOf(1)} {PortOf(2)} {PortOf(3)}; do
                until etcdctl --endpoints=https://127.0.0.1:$port --cacert=certificates/ca.pem --cert=certificates/alice.pem \
                    --key=certificates/alice.key endpoint health 2> errors; do sleep 0.1; done
            done
            {string.Join('\n', commands[2..5])}
            {PythonClientTests.Python} -c 'import etcd3
            with etcd3.client(
                    host="127.0.0.1", port={PortOf(2)}, ca_cert="certificates/ca.pem", cert_cert="certificates/alice.pem",
                    cert_key="certificates/alice.key", user="bob", password="short-secret") as client:
                print("python", client.get("config/web")[0].decode())'
            """;
        var run = await ProgramRun.Expect(
            "bash", ["-c", script], TimeMax, TestContext.Current.CancellationToken, _folder.FullName);

        // The last commands read a key as two users, and a third reading is refused.
        Assert.Contains("\"health\":\"true\"", run.Output, StringComparison.Ordinal);
        Assert.EndsWith("config/web\nblue\nconfig/web\nblue\nrefused\npython blue\n", run.Output, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private readonly LoopbackPorts[] _ports = [LoopbackPorts.Find(), LoopbackPorts.Find(), LoopbackPorts.Find()];

    private string PortOf(int member) => _ports[member - 1].Client.ToString(CultureInfo.InvariantCulture);

    /// <summary>Replaces the ports of the page, such as 12379 for the first member. In its loop they are written <c>${n}2379</c>.</summary>
    private string WithFreePorts(string page)
    {
        var clients = string.Join(' ', _ports.Select(static ports => ports.Client));
        var peers = string.Join(' ', _ports.Select(static ports => ports.Peer));
        page = page.Replace("for n in 1 2 3; do", $"clients=(0 {clients}); peers=(0 {peers})\nfor n in 1 2 3; do", StringComparison.Ordinal)
            .Replace("${n}2379", "${clients[$n]}", StringComparison.Ordinal).Replace("${n}2380", "${peers[$n]}", StringComparison.Ordinal);
        return Port().Replace(page, match =>
        {
            var ports = _ports[match.Value[0] - '1'];
            var port = match.Value.EndsWith("79", StringComparison.Ordinal) ? ports.Client : ports.Peer;
            return port.ToString(CultureInfo.InvariantCulture);
        });
    }

    [GeneratedRegex(@"^```sh\n(.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Commands();

    [GeneratedRegex(@"\b[123]23(79|80)\b")]
    private static partial Regex Port();
}
