using System.Text.Json.Nodes;
using Coordination.Client;
using Coordination.Ctl.Connections;

namespace Coordination.Ctl.Tests.Doctor;

/// <summary>Compares the doctor, <c>status</c> and the metrics of the alerts on a running server.</summary>
public sealed class VerdictTests(SharedServer server) : IClassFixture<SharedServer>
{
    private static readonly string[] Gauges =
        ["coordination_services_without_instance", "coordination_services_without_leader", "coordination_jobs_failing"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task All_name_the_same_causes_and_are_quiet_after_the_repair()
    {
        await using var client = new CoordinationClient(server.Url);
        Task Put(string key, string value) => client.KeyValues.PutAsync(key, value, cancellationToken: Token);

        await CtlProgram.Run(server.Url, "partitions", "create", "jobs/");
        await Put("services/db/a", """{"address":"10.0.0.1","status":"critical"}""");
        await Put("services/db/b", "unreadable");
        await Put("services/ledger/a", """{"address":"10.0.0.1","election":"ledger","leaderToken":5}""");
        await Put("services/ledger/b", """{"address":"10.0.0.2","election":"ledger","leaderToken":7,"status":"critical"}""");
        await Put("jobs/mail/runs/2026-01-31T02:00:00Z", """{"state":"failed","error":"No space left."}""");
        await Agree(1, "JobFails", "ServiceHasNoInstance", "ServiceHasNoLeader");

        await Put("services/db/b", """{"address":"10.0.0.2"}""");
        await Put("services/ledger/a", """{"address":"10.0.0.1","election":"ledger","leaderToken":8}""");
        await Put("jobs/mail/runs/2026-01-31T03:00:00Z", """{"state":"succeeded"}""");
        await Agree(0);
        await Put("jobs/mail/schedule", "0 2 1 1 *\nEurope/Berlin");
        Assert.Matches(@"next run \d+-01-01T01:00:00Z", await CtlProgram.Run(server.Url, "jobs"));

        await Put("jobs/mail/runs/2026-01-31T04:00:00Z", """{"state":"failed","error":"No space left."}""");
        string[] commands =
        [
            "role add jobs", "role grant-permission jobs read --prefix=true jobs/", "user add ada:secret", "user grant-role ada jobs",
            "user add root:secret", "user grant-role root root", "auth enable",
        ];
        foreach (var command in commands)
        {
            await CtlProgram.Run(server.Url, command.Split(' '));
        }

        var report = (await CtlProgram.Try(CtlProgram.Path, server.Url, ["doctor", "--observe=100ms", "--user=ada:secret"])).Output;
        Assert.Contains("Job mail failed in its last run. No space left.", report, StringComparison.Ordinal);
        Assert.Contains(
            "Not checked, because the user may not read them: services, queues, locks, proxies.", report, StringComparison.Ordinal);
        await ExpectOwnLocks();
    }

    /// <summary>A user who may read some locks sees those that are stuck, and removes a holder under that name.</summary>
    private async Task ExpectOwnLocks()
    {
        const string Stuck =
            """{"host":"web","pid":1,"since":"2026-01-31T00:00:00Z","acquired":"2026-01-31T00:00:00Z","maxHoldSeconds":1}""";
        string[] leases = [await GrantLease(), await GrantLease()];
        foreach (var prefix in new[] { "locks/own", "locks/own/" })
        {
            await RunAs("root", "role", "grant-permission", "jobs", "readwrite", "--prefix=true", prefix);
        }

        await RunAs("root", "put", $"locks/other/{leases[0]}", Stuck, $"--lease={leases[0]}");
        await RunAs("ada", "put", $"locks/own/{leases[1]}", Stuck, $"--lease={leases[1]}");
        var waiter = await GrantLease();
        await RunAs("ada", "put", $"locks/own/{waiter}", """{"since":"2026-01-31T00:00:01Z"}""", $"--lease={waiter}");

        var report = (await CtlProgram.Try(CtlProgram.Path, server.Url, ["doctor", "--observe=100ms", "--user=ada:secret"])).Output;
        Assert.Contains("locks/own", report, StringComparison.Ordinal);
        Assert.Contains("services, queues, the locks of others, proxies.", report, StringComparison.Ordinal);
        Assert.Matches("^locks/own\theld.*\nlocks/own\twaiting.*\n$", await RunAs("ada", "locks"));

        await RunAs("ada", "lease", "revoke", leases[1]);
        Assert.Contains("removed by ada", await RunAs("ada", "history", "locks/own"), StringComparison.Ordinal);

        async Task<string> GrantLease() => (await RunAs("root", "lease", "grant", "600")).Split(' ')[1].TrimStart('0');

        Task<string> RunAs(string user, params string[] command) => CtlProgram.Run(server.Url, [.. command, $"--user={user}:secret"]);
    }

    private async Task Agree(double count, params string[] causes)
    {
        var runs = await Task.WhenAll(
            CtlProgram.Try(CtlProgram.Path, server.Url, ["doctor", "--observe=100ms", "-w=json"]),
            CtlProgram.Try(CtlProgram.Path, server.Url, ["status", "-w=json"]));
        var (doctor, status) = (JsonNode.Parse(runs[0].Output)!, JsonNode.Parse(runs[1].Output)!);

        // The speed of the disk depends on the load of the test machine.
        static IEnumerable<string> Sorted(IEnumerable<JsonNode?> names) =>
            names.Select(static name => $"{name}").Where(static name => name != "CoordinatorDiskIsSlow").Order(StringComparer.Ordinal);

        Assert.Equal(causes, Sorted(doctor["findings"]!.AsArray().Select(static finding => finding!["problem"])));
        Assert.Equal(causes, Sorted(status["causes"]!.AsArray()));
        Assert.Empty(doctor["not_checked"]?.AsArray() ?? []);
        using var http = new HttpClient();
        await Eventually.FindsNoProblem(async () =>
        {
            var metrics = new ServerMetrics(await http.GetStringAsync(new Uri($"{server.Url}/metrics"), Token));
            return Gauges.FirstOrDefault(gauge => metrics.Find(gauge) != count);
        });
    }
}
