using Coordination.Client;
using Coordination.Programs;
using Coordination.Recipes;

namespace Coordination.Ctl.Tests.Overview;

public sealed class OverviewTests(SharedServer server) : IClassFixture<SharedServer>
{
    private string Endpoint => server.Url;

    [Fact]
    public async Task Locks_show_the_process_that_holds_them()
    {
        await using var client = new CoordinationClient(Endpoint);
        await using var handle = await new DistributedMutex(client.Root, "locks/report").AcquireAsync(
            TestContext.Current.CancellationToken);

        var cells = (await CtlProgram.Run(Endpoint, "locks")).TrimEnd().Split('\t');

        Assert.Equal(["locks/report", "held", Environment.MachineName], cells[..3]);
        Assert.Equal($"{Environment.ProcessId}", cells[4]);
    }

    [Fact]
    public async Task Holder_of_a_lock_shows_since_when_it_has_the_lock()
    {
        await using var client = new CoordinationClient(Endpoint);
        var joined = $"{DateTimeOffset.UtcNow.AddDays(-3):O}";
        var acquired = $"{DateTimeOffset.UtcNow.AddDays(-2):O}";
        foreach (var description in new[]
        {
            $$"""{"since":"{{joined}}","acquired":"{{acquired}}"}""", $$"""{"since":"{{joined}}"}""",
        })
        {
            var lease = await client.Leases.GrantAsync(
                TimeSpan.FromMinutes(10), cancellationToken: TestContext.Current.CancellationToken);
            await client.KeyValues.PutAsync(
                $"queued/job/{lease.Id}", description, new PutOptions { Lease = lease.Id }, TestContext.Current.CancellationToken);
        }

        string[][] rows = [.. (await CtlProgram.Run(Endpoint, "locks", "queued/")).TrimEnd().Split('\n').Select(row => row.Split('\t'))];

        Assert.Equal([("held", "2d0h"), ("waiting", "3d0h")], rows.Select(cells => (cells[1], cells[5])));
    }

    [Theory]
    [InlineData("add", "partitions", "add", "a/")]
    [InlineData("b", "locks", "a", "b")]
    public async Task An_unexpected_argument_is_an_error(string unexpected, params string[] arguments)
    {
        var run = await CtlProgram.Try(CtlProgram.Path, Endpoint, arguments);

        Assert.Equal(
            (128, $"Error: unexpected argument \"{unexpected}\"\nRun 'coordctl {arguments[0]} --help' for usage.\n"),
            (run.ExitCode, run.Errors));
    }

    [Fact]
    public async Task Status_shows_health_members_leader_and_services() => Assert.Matches(
        @"^Health +\w.*\nMembers +1 of 1 respond\nLeader +\S+\nServices +\d+, with \d+ of \d+ instances healthy\n",
        (await CtlProgram.Try(CtlProgram.Path, Endpoint, ["status"])).Output);

    [Fact]
    public async Task Elections_show_proposal_and_state()
    {
        await using var client = new CoordinationClient(Endpoint);
        await using var leadership = await new Election(client.Root, "elections/report").CampaignAsync(
            "http://10.0.0.7", TestContext.Current.CancellationToken);

        Assert.StartsWith(
            "elections/report\tleader\thttp://10.0.0.7\t", await CtlProgram.Run(Endpoint, "elections"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_leadership_is_handed_over_to_a_named_candidate()
    {
        var token = TestContext.Current.CancellationToken;
        await using var client = new CoordinationClient(Endpoint);
        var election = new Election(client.Root, "votes/mail", new ElectionOptions { Priority = 3 });
        var old = CtlProgram.Try(CtlProgram.Path, Endpoint, ["elect", "votes/mail", "old", "--priority=-2"]);
        await election.ObserveAsync(token).FirstAsync(static leader => leader is not null, token);
        var next = election.CampaignAsync("näxt one", token);
        await CtlProgram.RunUntil("näxt one", Endpoint, "elections", "votes/");
        var rows = (await CtlProgram.Run(Endpoint, "elections", "votes/")).TrimEnd().Split('\n');
        var unknown = await CtlProgram.Try(CtlProgram.Path, Endpoint, ["elections", "votes/mail", "--hand-over", "other"]);

        var shown = await CtlProgram.Run(Endpoint, "elections", "votes/mail", "--hand-over", "näxt one");

        await using var leadership = await next;
        Assert.Equal($"votes/mail\tleader\tnäxt one\t{leadership.FencingToken}\n", shown);
        Assert.Equal(["-2", "3"], rows.Select(static row => row.Split('\t')[^1]));
        Assert.Equal((1, "Error: elect: the leadership was handed over\n"), ((await old).ExitCode, (await old).Errors));
        Assert.Contains("has no candidate 'other'. It has 'old', ", unknown.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Jobs_show_their_runs_and_are_paused_and_requested()
    {
        await using var client = new CoordinationClient(Endpoint);
        foreach (var (key, value) in new[]
        {
            ("last", "2026-01-04T02:00:00Z"),
            ("running", "2026-01-04T02:00:00Z 1"),
            ("runs/2026-01-02T02:00:00Z", """{"state":"failed","host":"web-1","process":"shop","pid":7,"error":"No paper."}"""),
            ("runs/2026-01-03T02:00:00Z", """{"state":"running","host":"web-2","process":"shop","pid":8}"""),
            ("runs/2026-01-04T02:00:00Z", """{"state":"running","host":"web-1","process":"shop","pid":9}"""),
        })
        {
            await client.KeyValues.PutAsync($"jobs/report/{key}", value, cancellationToken: TestContext.Current.CancellationToken);
        }

        Assert.Equal(
            "report\t2026-01-04T02:00:00Z\trunning\t-\t-\tweb-1\tshop\t9\t-\t-\n", await CtlProgram.Run(Endpoint, "jobs"));
        Assert.Equal(
            ["running", "interrupted", "failed"],
            (await CtlProgram.Run(Endpoint, "jobs", "report")).Trim().Split('\n').Select(static line => line.Split('\t')[2]));

        await client.KeyValues.PutAsync("jobs/new/last", "2026-01-04T02:00:00Z", cancellationToken: TestContext.Current.CancellationToken);
        Assert.EndsWith(
            "-\tpaused, run requested\n", await CtlProgram.Run(Endpoint, "jobs", "new", "--pause", "--run-now"), StringComparison.Ordinal);
        Assert.EndsWith("-\trun requested\n", await CtlProgram.Run(Endpoint, "jobs", "new", "--resume"), StringComparison.Ordinal);
        var unknown = await CtlProgram.Try(CtlProgram.Path, Endpoint, ["jobs", "New", "--pause"]);
        Assert.Equal((1, "Error: There is no job 'New'. 'coordctl jobs' lists all jobs.\n"), (unknown.ExitCode, unknown.Errors));
    }

    [Fact]
    public async Task Services_and_documents_are_listed()
    {
        await using var client = new CoordinationClient(Endpoint);
        await using var registration = await new ServiceRegistry(client.Root).RegisterAsync(
            new ServiceInstance { Service = "orders", Id = "a", Address = "10.0.0.7", Port = 8080 },
            cancellationToken: TestContext.Current.CancellationToken);
        await new ConfigurationDocument(client.Root, "config/web").PublishAsync("one", TestContext.Current.CancellationToken);
        await new DistributedQueue(client.Root, "queues/mail").EnqueueAsync(
            "to: ada", cancellationToken: TestContext.Current.CancellationToken);

        await CtlProgram.Run(Endpoint, "services", "orders", "--drain=a");
        Assert.Equal("orders\t1\t0\n", await CtlProgram.Run(Endpoint, "services"));
        await CtlProgram.Run(Endpoint, "services", "orders", "--undrain=a");
        Assert.Equal("orders\t1\t1\n", await CtlProgram.Run(Endpoint, "services"));
        Assert.Equal(ProductVersion.Release, (await CtlProgram.Run(Endpoint, "members")).Split('\t')[3]);
        Assert.StartsWith("a\t10.0.0.7:8080\tpassing\t", await CtlProgram.Run(Endpoint, "services", "orders"), StringComparison.Ordinal);
        Assert.Equal("web\t1\t1\t-\n", await CtlProgram.Run(Endpoint, "config"));
        Assert.Equal("one", await CtlProgram.Run(Endpoint, "config", "web"));
        Assert.Equal("mail\t1\t0\t0\t0\n", await CtlProgram.Run(Endpoint, "queues"));
    }

    [Fact]
    public async Task Instances_are_listed_with_their_roles_and_named_ports()
    {
        await using var client = new CoordinationClient(Endpoint);
        string[] fields = ["\"leaderToken\":5", "\"leaderToken\":9", "\"ports\":{\"metrics\":9090,\"grpc\":5001}"];
        foreach (var (id, more) in fields.Index())
        {
            await client.KeyValues.PutAsync(
                $"services/led/{id}", $$"""{"address":"10.0.0.7","election":"e",{{more}}}""",
                cancellationToken: TestContext.Current.CancellationToken);
        }

        var lines = (await CtlProgram.Run(Endpoint, "services", "led")).TrimEnd().Split('\n');
        await client.KeyValues.DeleteRangeAsync(KeyRange.Prefix("services/led/"), cancellationToken: TestContext.Current.CancellationToken);

        Assert.Equal(
            ["follower -", "leader -", "follower grpc=5001,metrics=9090"], lines.Select(line => string.Join(' ', line.Split('\t')[8..])));
    }

    [Fact]
    public async Task Instances_without_heartbeats_are_registered_and_removed()
    {
        await using var client = new CoordinationClient(Endpoint);

        var listed = await CtlProgram.Run(
            Endpoint, "services", "db", "--register", "a", "--address", "10.0.0.7:5432", "--check", "tcp", "--metadata",
            "check.interval=5s");

        Assert.StartsWith("a\t10.0.0.7:5432\tpassing\t", listed, StringComparison.Ordinal);
        var instance = await new ServiceRegistry(client.Root).FindInstanceAsync("db", "a", TestContext.Current.CancellationToken);
        Assert.Equal(LeaseId.None, instance!.Lease);
        Assert.Equal(new Dictionary<string, string> { ["check"] = "tcp", ["check.interval"] = "5s" }, instance.Metadata);

        await CtlProgram.Run(Endpoint, "services", "db", "--deregister", "a");
        Assert.Null(await new ServiceRegistry(client.Root).FindInstanceAsync("db", "a", TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task History_has_every_change_of_a_key()
    {
        await using var client = new CoordinationClient(Endpoint);
        var first = (await client.KeyValues.PutAsync("k", "1", cancellationToken: TestContext.Current.CancellationToken)).Revision;
        await CtlProgram.Run(Endpoint, "del", "k");
        await CtlProgram.Run(Endpoint, "put", "k", "2");

        var history = await CtlProgram.Run(Endpoint, "history", "k");

        Assert.Equal([$"{first}\tput\t1", $"{first + 1}\tdelete\t-", $"{first + 2}\tput\t2"], history.TrimEnd().Split('\n').Select(
            line => string.Join('\t', line.Split('\t').Take(3))));
    }
}
