using Coordination.Client;
using Coordination.Ctl.Tests.Backups;
using Coordination.Ctl.Tests.Running;
using Coordination.Recipes;

namespace Coordination.Ctl.Tests.Leases;

public sealed class LockedProgramTests(SharedServer server) : IClassFixture<SharedServer>, IDisposable
{
    /// <summary>Finds the parent of the program and its parent, and prints the first.</summary>
    private const string PrintGuard = "guard=$PPID; coordctl=$(cut -d' ' -f4 /proc/$guard/stat); echo guard $guard";

    /// <summary>The guard has a pipe for each process. The flags of both ends include O_ASYNC.</summary>
    private const string CountPipeEnds = "cat /proc/$guard/fdinfo/* | grep -c '^flags:.*2000[01]$'";

    private const string AwaitPipe = $"until [ $({CountPipeEnds}) -ge 2 ]; do sleep 0.05; done";

    private readonly string _lockFile = Path.GetTempFileName();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => File.Delete(_lockFile);

    [Fact]
    public async Task A_lost_lock_kills_the_program_and_its_descendants()
    {
        await using var client = new CoordinationClient(server.Url);
        await using var run = await Start("lost", onTermination: "");

        await client.KeyValues.DeleteRangeAsync(KeyRange.Prefix("lost/"), cancellationToken: Token);

        await run.Prints("the lock was lost (removed by another client), so the program was killed");
        await ExpectNoWorker();
        Assert.Equal(1, await run.Exits());
    }

    [Theory]
    [InlineData("exits", "echo signalled >&2; exit")]
    [InlineData("continues", "echo signalled >&2")]
    public async Task SIGTERM_reaches_all_descendants_and_the_lock_outlives_them(string name, string onTermination)
    {
        await using var client = new CoordinationClient(server.Url);
        await using var run = await Start(name, onTermination);

        run.Send(Signal.Terminate);

        await run.Prints("signalled");
        await using var next = await new DistributedMutex(client.Root, name).AcquireAsync(Token);
        await ExpectNoWorker();
        await run.Prints("exit status 143");
    }

    /// <summary>The worker is an orphan from its start, and needs a second to stop.</summary>
    [Theory]
    [InlineData("group", Signal.Terminate, "")]
    [InlineData("group", Signal.Interrupt, "trap exit INT;")]
    [InlineData("coordctl", Signal.Hangup, "")]
    [InlineData("coordctl", Signal.Quit, "")]
    [InlineData("program", Signal.Killed, "")]
    public async Task The_lock_outlives_an_orphan_when_a_signal_ends_the_program(string target, int signal, string trap)
    {
        await using var client = new CoordinationClient(server.Url);
        var worker = Worker("trap : TERM; sleep 1; sleep 1; exit");
        await using var run = Run($"signal-{signal}", $"{trap} echo program $$; ({worker} &); {Script.Idle}");
        var program = (int)(await run.PrintsNumbers("program "))[0];
        await run.Prints("holds");

        Signal.Send(target switch { "group" => -run.Id, "program" => program, _ => run.Id }, signal);

        await using var next = await new DistributedMutex(client.Root, $"signal-{signal}").AcquireAsync(Token);
        await ExpectNoWorker();
    }

    [Fact]
    public async Task The_workers_of_a_failed_program_end_before_the_release()
    {
        await using var run = Run("failed", $"exec 9>{_lockFile}; flock 9; sleep 600 >/dev/null 2>&1 & exit 3");

        Assert.Equal(1, await run.Exits());

        await ExpectNoWorker();
    }

    /// <summary>The descendants are so new that no scan has found them.</summary>
    [Theory]
    [InlineData("killed", "$coordctl")]
    [InlineData("group-killed", "0")]
    public async Task The_program_and_its_descendants_end_with_a_killed_coordctl(string name, string target)
    {
        await using var run = Run(
            name, $"exec 9>{_lockFile}; flock 9; {PrintGuard}; (sleep 600 &); setsid -fw setsid -f sleep 600; kill -9 {target}");
        await run.Prints("guard ");

        await ProgramRun.Expect("flock", [_lockFile, "true"], TimeSpan.FromMinutes(1), Token);
    }

    [Fact]
    public async Task Hundreds_of_descendants_end_if_the_guard_is_killed_too()
    {
        await using var run = Run("many", $"exec 9>{_lockFile}; flock 9; for i in $(seq 300); do sleep 600 & done; {PrintGuard}; wait");
        var guard = (int)(await run.PrintsNumbers("guard "))[0];
        string[] count = ["-c", $"guard={guard}; [ $({CountPipeEnds}) = 602 ]"];
        await Eventually.Holds(async () => (await ProgramRun.Of("sh", count, TimeSpan.FromMinutes(1), Token)).ExitCode == 0);

        run.Send(Signal.Stop);
        Signal.Send(guard, Signal.Killed);
        run.Send(Signal.Killed);

        await ProgramRun.Expect("flock", [_lockFile, "true"], TimeSpan.FromMinutes(1), Token);
    }

    [Theory]
    [InlineData("frozen", "kill -STOP $coordctl; while :; do sleep 600 & sleep 0.2; done")]
    [InlineData("all-frozen", $"{AwaitPipe}; kill -STOP $guard $coordctl; exec sleep 600")]
    public async Task The_program_of_a_frozen_coordctl_is_gone_before_the_next_holder_starts(string name, string script)
    {
        await using var client = new CoordinationClient(server.Url);
        await using var run = Run(name, $"exec 9>{_lockFile}; flock 9; {PrintGuard}; {script}", seconds: 5);
        await run.Prints("guard ");

        await using var next = await new DistributedMutex(client.Root, name).AcquireAsync(Token);

        await ExpectNoWorker();
        run.Send(Signal.Continue);
        await run.Prints("so the program was killed");
        Assert.Equal(1, await run.Exits());
    }

    [Theory]
    [InlineData("fails", "exit 3", "failed: the program exited with code 3")]
    [InlineData("stopped", $"{PrintGuard}; kill $coordctl; exec sleep 600", "code 143 after coordctl got SIGTERM")]
    [InlineData("unguarded", $"{PrintGuard}; {AwaitPipe}; kill -9 $guard; exec sleep 600", "guard process")]
    public async Task The_timeline_has_the_failure_of_the_program(string name, string script, string expected)
    {
        await using var run = Run(name, script);

        Assert.Equal(1, await run.Exits());

        await CtlProgram.RunUntil(expected, server.Url, "history", name);
    }

    /// <summary>The first process of the namespace outlives coordctl, because its end would kill all others.</summary>
    [Fact]
    public async Task Descendants_are_found_in_a_PID_namespace_without_its_own_proc()
    {
        const string Launcher = "unshare --user --map-root-user --pid --fork --kill-child sh -c '\"$@\"; echo ended; sleep 600' sh";
        await using var client = new CoordinationClient(server.Url);
        await using var run = Run("namespace", $"({Worker("")} &); {Script.Idle}", Launcher);
        await run.Prints("holds");

        await client.KeyValues.DeleteRangeAsync(KeyRange.Prefix("namespace/"), cancellationToken: Token);

        await run.Prints("ended");
        await ExpectNoWorker();
    }

    [Fact]
    public async Task A_failure_is_recorded_although_the_first_member_hangs()
    {
        await using var cluster = new ServerCluster(ServerCommand.Coordinator, size: 3);
        await cluster.StartAllSteady(Token);
        using var channel = cluster.Ports[0].OpenChannel();
        var status = await new Protocol.Etcd.Maintenance.MaintenanceClient(channel).StatusAsync(new(), cancellationToken: Token);
        var follower = status.Leader == status.Header.MemberId ? 1 : 0;
        var endpoints = $"--endpoints={cluster.Urls[follower]},{cluster.Urls[1 - follower]},{cluster.Urls[2]}";
        var script = $"kill -STOP {cluster[follower].FindId()}; exit 3";

        await using var run = new RunningProgram(
            CtlProgram.Path, [endpoints, .. CtlProgram.Patience, "lock", "--ttl=600", "locks/hung", "--", "sh", "-c", script]);

        Assert.Equal(1, await run.Exits());
        cluster.Send(follower, Signal.Continue);
        await CtlProgram.RunUntil("failed: the program exited with code 3", cluster.Urls[2], "history", "locks/hung");
    }

    [Fact]
    public async Task A_slash_at_the_end_of_the_name_gives_a_warning()
    {
        await using var run = Run("slash/", "true");

        await run.Prints("'slash/' does not exclude 'slash'");
    }

    [Theory]
    [InlineData("2>/dev/full")]
    [InlineData("2>&-")]
    public async Task An_unwritable_error_output_does_not_change_the_exit_code(string redirection)
    {
        await using var run = Run("unwritable", "exit 3", $"sh -c 'exec \"$@\" {redirection}' sh");

        Assert.Equal(1, await run.Exits());
    }

    [Fact]
    public async Task The_guard_is_not_called_coordctl()
    {
        await using var run = Run("name", "echo parent $(cat /proc/$PPID/comm)");

        await run.Prints("parent lock-guard");
    }

    [Fact]
    public async Task A_closed_pipe_ends_its_writer()
    {
        await using var run = Run("pipe", "while :; do echo x; done | head -n 1");

        Assert.Equal(0, await run.Exits());
    }

    [Fact]
    public async Task The_PATH_comes_before_the_current_folder_and_an_error_has_its_cause()
    {
        var folder = Directory.CreateTempSubdirectory().FullName;
        var command = $"{CtlProgram.Path} --endpoints={server.Url} {string.Join(' ', CtlProgram.Patience)} lock path --";
        var script = $"cd {folder}; echo false > true; {command} true && echo found; {command} ./true; rm -r {folder}";
        await using var run = new RunningProgram("sh", ["-c", script]);

        await run.Prints("found");
        await run.Prints("Permission denied");
        Assert.Equal(0, await run.Exits());
        await CtlProgram.RunUntil("failed: exec: ", server.Url, "history", "path");
    }

    [Theory]
    [InlineData("lock bytes")]
    [InlineData("run --leader bytes")]
    public async Task Arguments_and_variables_that_are_not_UTF8_stay_unchanged(string verb)
    {
        const string Print = "sh -c 'printf \"%s \" \"$PW\" \"$@\" | od -An -tx1 -w99' sh";
        const string Words = @"$'caf\xe9' $'caf\xe8' $'\xff\xfe\xc3' $'\xef\xbf\xbd'";
        var command = $"{CtlProgram.Path} --endpoints={server.Url} {string.Join(' ', CtlProgram.Patience)} {verb} --";
        await using var run = new RunningProgram("bash", ["-c", $@"PW=$'\xe4s' exec {command} {Print} {Words}"]);

        await run.Prints("e4 73 20 63 61 66 e9 20 63 61 66 e8 20 ff fe c3 20 ef bf bd 20");
    }

    [Fact]
    public async Task A_program_can_run_for_longer_than_the_TTL()
    {
        await using var run = Run("long", "sleep 7", seconds: 5);

        Assert.Equal(0, await run.Exits());
    }

    [Fact]
    public async Task A_lost_lock_kills_an_orphan()
    {
        await using var client = new CoordinationClient(server.Url);
        await using var run = Run("orphan", $"({Worker("")} &); {Script.Idle}");
        await run.Prints("holds");

        await client.KeyValues.DeleteRangeAsync(KeyRange.Prefix("orphan/"), cancellationToken: Token);

        await run.Prints("the lock was lost");
        await ExpectNoWorker();
    }

    [Fact]
    public async Task Orphans_are_reaped_and_a_program_that_ends_normally_can_leave_a_daemon()
    {
        const string Reaped = "orphan=$(sleep 0.2 >/dev/null & echo $!); while [ -e /proc/$orphan ]; do sleep 0.05; done";
        await using var run = Run("daemon", $"{Reaped}; sleep 600 >/dev/null 2>&1 & echo daemon $!");
        var daemon = (int)(await run.PrintsNumbers("daemon "))[0];

        Assert.Equal(0, await run.Exits());

        await run.Prints($"continue without the lock: {daemon}");
        Assert.DoesNotContain(") Z ", await File.ReadAllTextAsync($"/proc/{daemon}/stat", Token), StringComparison.Ordinal);
        Signal.Send(daemon, Signal.Killed);
    }

    [Fact]
    public async Task Nohup_keeps_its_effect_and_SIGUSR1_reaches_the_program()
    {
        await using var run = Run("nohup", "trap 'sleep 1 && exit 0' USR1; echo holds; while :; do sleep 0.05; done", "nohup");
        await run.Prints("holds");

        run.Send(Signal.Hangup);
        run.Send(Signal.User1);

        Assert.Equal(0, await run.Exits());
    }

    [Fact]
    public async Task A_signal_during_the_wait_is_a_failure()
    {
        await using var client = new CoordinationClient(server.Url);
        await using var holder = await new DistributedMutex(client.Root, "awaited").AcquireAsync(Token);
        await using var run = Run("awaited", "true");
        await Eventually.Holds(async () =>
            (await client.KeyValues.GetRangeAsync(KeyRange.Prefix("awaited/"), cancellationToken: Token)).KeyValues.Count == 2);

        Assert.Equal(1, await run.Stop());

        await run.Prints("the program was not started");
    }

    [Fact]
    public async Task A_waiter_names_a_data_key_that_blocks_it_survives_SIGUSR1_and_leaves_the_queue_at_SIGHUP()
    {
        await using var client = new CoordinationClient(server.Url);
        await client.KeyValues.PutAsync("locks/data/state", "", cancellationToken: Token);
        await using var run = Run("locks/data", "true");
        await run.Prints("waiting until the key 'locks/data/state' is deleted");
        await Eventually.Holds(async () => await CountKeys() == 2);
        await using var listing = new RunningProgram(CtlProgram.Path, [$"--endpoints={server.Url}", .. CtlProgram.Patience, "locks"]);
        await listing.Prints("blocked by locks/data/state");

        run.Send(Signal.User1);
        run.Send(Signal.Hangup);

        Assert.Equal(1, await run.Exits());
        Assert.Equal(1, await CountKeys());

        async Task<int> CountKeys() =>
            (await client.KeyValues.GetRangeAsync(KeyRange.Prefix("locks/data/"), cancellationToken: Token)).KeyValues.Count;
    }

    [Fact]
    public async Task A_waiter_behind_a_nested_lock_is_no_holder_in_the_timeline()
    {
        await using var client = new CoordinationClient(server.Url);
        await using var nested = await new DistributedMutex(client.Root, "db/users").AcquireAsync(Token);
        await using var run = Run("db", "true");
        await Eventually.Holds(async () =>
            (await client.KeyValues.GetRangeAsync(KeyRange.Prefix("db/"), cancellationToken: Token)).KeyValues.Count == 2);
        await CtlProgram.RunUntil("still held", server.Url, "history", "db/users");
        Assert.DoesNotContain("still held", await CtlProgram.Run(server.Url, "history", "db", "--since=1h"), StringComparison.Ordinal);
        Assert.Contains("blocked by", await CtlProgram.Run(server.Url, "locks"), StringComparison.Ordinal);

        await nested.DisposeAsync();

        Assert.Equal(0, await run.Exits());
        await CtlProgram.RunUntil("released", server.Url, "history", "db");
    }

    [Fact]
    public async Task A_nested_command_publishes_the_outer_lock_for_the_doctor()
    {
        await using var run = Run("outer", $"{CtlProgram.Path} --endpoints={server.Url} lock inner -- sh -c "
            + $"'{CtlProgram.Path} --endpoints={server.Url} watch --rev=$ETCD_LOCK_REV $ETCD_LOCK_KEY'");

        await run.Prints("\"holds\":{\"outer/");

        // Disposal kills coordctl and its guard together, so the inner command could survive it.
        await run.Stop();
    }

    [Fact]
    public async Task A_lost_lock_kills_an_orphan_whose_main_thread_has_exited()
    {
        const string Threads = "import ctypes, threading, time; threading.Thread(target=time.sleep, args=[600]).start(); "
            + "ctypes.CDLL(None).pthread_exit(0)";
        const string Exited = "until grep -q ') Z ' /proc/$!/stat; do sleep 0.05; done";
        await using var client = new CoordinationClient(server.Url);
        await using var run = Run(
            "threads", $"(exec 9>{_lockFile}; flock 9; python3 -c '{Threads}' & {Exited}); echo holds; {Script.Idle}");
        await run.Prints("holds");

        await client.KeyValues.DeleteRangeAsync(KeyRange.Prefix("threads/"), cancellationToken: Token);

        await run.Prints("the lock was lost");
        await ExpectNoWorker();
    }

    private async Task<RunningProgram> Start(string name, string onTermination)
    {
        var run = Run(name, $"timeout 600 {Worker(onTermination)}; exit");
        await run.Prints("holds");
        return run;
    }

    private string Worker(string onTermination) =>
        $"sh -c 'trap \"{onTermination}\" TERM; exec 9>{_lockFile}; flock 9; echo holds; {Script.Idle}'";

    /// <summary>Starts coordctl in a new process group, without a terminal.</summary>
    private RunningProgram Run(string name, string script, string launcher = "", int seconds = 600) => new(
        "sh",
        [
            "-c", $"exec setsid env --default-signal=HUP,QUIT {launcher} \"$@\" </dev/null", "sh",
            CtlProgram.Path, $"--endpoints={server.Url}", .. CtlProgram.Patience, "lock", $"--ttl={seconds}", name, "--",
            "sh", "-c", script,
        ]);

    private Task<ProgramRun> ExpectNoWorker() => ProgramRun.Expect("flock", ["-n", _lockFile, "true"], TimeSpan.FromMinutes(1), Token);
}
