using System.Diagnostics;

namespace Coordination.Consul.Tests.Clients;

/// <summary>
/// Three nodes of Patroni with PostgreSQL. It takes minutes, and needs root and Debian's package postgresql; see docs/internals/testing.md.
/// </summary>
public sealed class PatroniTests
{
    private const int Kills = 4;

    [Fact(Explicit = true)]
    public async Task A_replica_takes_over_each_time_that_the_leader_is_killed()
    {
        var patroni = await Scripts.RequirePatroniAsync();
        await using var cluster = await ConsulCluster.StartAsync(size: 3);
        await using var remote = await RemoteAgent.StartAsync(cluster);
        await using var recorder = await CallRecorder.StartAsync(remote.Agent, "patroni");
        using var files = new ResolverProgram();
        Node[] nodes = [.. Enumerable.Range(0, 3).Select(number => new Node($"n{number}", patroni, files, recorder.Agent))];
        await ProgramRun.Expect("chown", ["-R", "postgres", files.PathOf("")], Patience, Cancelled);
        try
        {
            Array.ForEach(nodes, static node => node.Start());
            var leader = await FindPrimaryAsync(remote.Agent, nodes);
            await leader.QueryAsync("create table rounds (round int)");
            for (var round = 1; round <= Kills; round++)
            {
                await leader.QueryAsync($"insert into rounds values ({round})");
                foreach (var node in nodes)
                {
                    await Eventually.Holds(
                        async () => await node.QueryAsync("select count(*) from rounds") == $"{round}", options: WhileStarting);
                }

                // In every second round, the leader of the store is killed at the same time.
                var watch = Stopwatch.StartNew();
                await leader.KillAsync();
                var member = round % 2 == 0 ? await cluster.KillLeaderAsync() : -1;
                var next = await FindPrimaryAsync(remote.Agent, [.. nodes.Except([leader])]);
                TestContext.Current.TestOutputHelper!.WriteLine($"{next.Name} leads after {watch.Elapsed.TotalSeconds:0} s");
                Assert.Equal($"{round}", await next.QueryAsync("select count(*) from rounds"));
                leader.Start();
                leader = next;
                await (member >= 0 ? cluster.Servers.Restart(member, Cancelled) : Task.CompletedTask);
            }
        }
        finally
        {
            await Task.WhenAll(nodes.Select(static node => node.KillAsync()));
        }
    }

    /// <summary>Waits until one of the nodes has the lock, accepts writes, and is the only primary that passes its HTTP check.</summary>
    private static async Task<Node> FindPrimaryAsync(Agent agent, Node[] nodes)
    {
        Node? found = null;
        await Eventually.Holds(
            async () =>
            {
                var holder = await agent.GetAsync("kv/service/db/leader?raw");
                found = Array.Find(nodes, node => node.Name == holder.Text);
                return found is not null && await found.QueryAsync("select pg_is_in_recovery()") == "f"
                    && await agent.GetAsync("health/service/db?passing&tag=primary") is { Status: 200 } primaries
                    && primaries.Json.AsArray().Select(static entry => (string?)entry!["Service"]!["ID"])
                        .SequenceEqual([$"db/{found.Name}"]);
            },
            options: WhileStarting);
        return found!;
    }

    private sealed class Node
    {
        private readonly LoopbackPorts _ports = LoopbackPorts.Find();
        private readonly string _patroni;
        private readonly string _configuration;
        private readonly string _data;
        private Process? _process;

        public Node(string name, string patroni, ResolverProgram files, Agent agent)
        {
            (Name, _patroni, _data) = (name, patroni, files.PathOf(name));
            _configuration = files.Write($"{name}.yml", $$$"""
                scope: db
                name: {{{name}}}
                consul: {host: "127.0.0.1:{{{agent.Port}}}", register_service: true, service_check_interval: 1s}
                restapi: {listen: "127.0.0.1:{{{_ports.Peer}}}", connect_address: "127.0.0.1:{{{_ports.Peer}}}"}
                bootstrap:
                  dcs: {ttl: 20, loop_wait: 2, retry_timeout: 8, postgresql: {use_pg_rewind: true}}
                  initdb: [no-sync, {auth: trust}]
                postgresql:
                  listen: "127.0.0.1:{{{_ports.Client}}}"
                  connect_address: "127.0.0.1:{{{_ports.Client}}}"
                  data_dir: {{{_data}}}
                  bin_dir: {{{Directory.GetDirectories("/usr/lib/postgresql").Max()}}}/bin
                  pgpass: {{{_data}}}.pgpass
                  parameters: {unix_socket_directories: "{{{files.PathOf("")}}}", fsync: "off", shared_buffers: 16MB}
                  authentication: {superuser: {username: postgres}, replication: {username: replicator}}
                """);
        }

        public string Name { get; }

        public void Start() => _process = Process.Start(new ProcessStartInfo(
            "setpriv",
            [
                "--reuid=postgres", "--regid=postgres", "--init-groups", "sh", "-c", """exec "$0" "$1" >> "$1.log" 2>&1""", _patroni,
                _configuration,
            ])
        {
            WorkingDirectory = Path.GetDirectoryName(_data),
        });

        public async Task<string> QueryAsync(string sql) => (await ProgramRun.Of(
            "psql", ["-h", "127.0.0.1", "-p", $"{_ports.Client}", "-U", "postgres", "-Atc", sql], Patience, Cancelled)).Output.Trim();

        /// <summary>Kills Patroni and its PostgreSQL, which is not its child.</summary>
        public async Task KillAsync()
        {
            if (_process is not { } process)
            {
                return;
            }

            _process = null;
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync(CancellationToken.None);
            process.Dispose();
            var file = Path.Combine(_data, "postmaster.pid");
            if (File.Exists(file))
            {
                var id = (await File.ReadAllLinesAsync(file, CancellationToken.None))[0];
                await ProgramRun.Of("kill", ["-QUIT", id], Patience, CancellationToken.None);
            }
        }
    }
}
