using System.Buffers.Text;
using System.Security.Cryptography.X509Certificates;
using Coordination.Processes.Languages;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Languages;

public sealed partial class ContractTests
{
    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_CA_in_a_connection_setting_is_the_only_trusted_one()
    {
        using var authority = new TestCertificateAuthority();
        using var untrusted = new TestCertificateAuthority("untrusted");
        var (folder, ports) = (new DirectoryInfo(authority.Folder), LoopbackPorts.Find() with { Scheme = "https" });
        var own = authority.IssueServer("server", "127.0.0.1");
        await using var server = ServerProcess.Start(
            ServerCommand.Coordinator, ports, folder,
            [$"--cert-file={own.CertificateFile}", $"--key-file={own.KeyFile}", "--peer-auto-tls"]);
        await Eventually.Holds(() => server.Output.Contains("ready to serve", StringComparison.Ordinal), () => server.Output);

        await ForEachAsync(Trusting(authority), static async worker => await worker.DoAsync("release", (await worker.HoldAsync("a")).Id));
        await ForEachAsync(
            Trusting(untrusted) with { Timeout = 1 },
            static async worker => Assert.Equal($"{worker}: unavailable", $"{worker}: {await worker.RunAsync("lock", "a")}"));

        // The guard of Node renews with the default CAs that its holder has set.
        const string Program = """
            require("node:tls").setDefaultCACertificates([require("node:fs").readFileSync(process.argv[2], "utf8")]);
            const client = new (require("coordination-client").Client)({ endpoints: process.argv[1] });
            client.withLock("blocked", () => require("node:child_process").execSync("sleep 16")).then(() => client.close());
            """;
        await ClientPackages.RunAsync("node", "-e", Program, $"https://127.0.0.1:{ports.Client}", authority.CertificateFile);

        WorkerSettings Trusting(TestCertificateAuthority trusted)
        {
            using var certificate = X509CertificateLoader.LoadCertificateFromFile(trusted.CertificateFile);
            var url = $"https://127.0.0.1:{ports.Client}";
            return new WorkerSettings([$"{url},{url}#ca={Base64Url.EncodeToString(certificate.RawData)}"]);
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_user_signs_in_by_certificate_or_password_and_locks_only_its_own_names()
    {
        using var authority = new TestCertificateAuthority();
        using var untrusted = new TestCertificateAuthority("untrusted");
        var (user, machine) = (authority.IssueClient(ClusterUsers.Name), authority.IssueClient("machine"));
        await using var server = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Cancelled, authority, machine);
        await using var client = await server.ConnectUser("locks/own/", authority);
        var byCertificate = new WorkerSettings(server.Urls, Ca: authority.CertificateFile, Cert: user.CertificateFile, Key: user.KeyFile);
        var byPassword = byCertificate with
        {
            User = ClusterUsers.Name,
            Password = ClusterUsers.Password,
            Cert = machine.CertificateFile,
            Key = machine.KeyFile,
        };
        var inUrl = server.Urls[0].Replace("://", $"://{ClusterUsers.Name}:{Escape(ClusterUsers.Password)}@", StringComparison.Ordinal);
        var bySetting = byPassword with { Endpoints = [$"{inUrl},{inUrl}"], User = null, Password = null };
        var distrustful = byPassword with { Ca = untrusted.CertificateFile, Timeout = 1 };

        await Task.WhenAll(
            ForEachAsync(byCertificate, LockAsync),
            ForEachAsync(byPassword, LockAsync),
            ForEachAsync(bySetting, LockAsync),
            BlockAsync(byCertificate, "own/certificate"),
            BlockAsync(bySetting, "own/password"),
            ForEachAsync(distrustful, static worker => ExpectAsync(worker, "own/a", "unavailable")));
        await ForEachAsync(byPassword with { Password = "wrong" }, static worker => ExpectAsync(worker, "own/a", "refused"));

        static string Escape(string text) => string.Concat(text.Select(static letter => $"%{(int)letter:X2}"));

        static async Task LockAsync(Worker worker)
        {
            await worker.DoAsync("release", (await worker.HoldAsync("own/a")).Id);
            await ExpectAsync(worker, "other", "refused");
        }

        // Node's guard signs in to renew the lock of a command that outlasts the TTL.
        static async Task BlockAsync(WorkerSettings settings, string name)
        {
            await using var worker = new Worker(Language.Node, settings with { Ttl = 15 });
            await worker.DoAsync("block", name);
        }

        static async Task ExpectAsync(Worker worker, string name, string expected) =>
            Assert.Equal($"{worker}: {expected}", $"{worker}: {await worker.RunAsync("lock", name)}");
    }
}
