using Coordination.Ctl.Tests.Backups;
using Coordination.Ctl.Tests.Running;

namespace Coordination.Ctl.Tests.Leases;

/// <summary>The programs signal their own process group, as the terminal does for Ctrl+Z and Ctrl+C.</summary>
public sealed class LockTerminalTests(SharedServer server) : IClassFixture<SharedServer>
{
    private string Lock => $"{CtlProgram.Path} --endpoints={server.Url} {string.Join(' ', CtlProgram.Patience)} lock --ttl=600";

    [Fact]
    public async Task A_suspended_program_continues_in_the_background()
    {
        await using var run = InTerminal($"{Lock} background -- sh -c 'kill -TSTP 0; sleep 1; echo resumed $((1 + 1))'; bg; wait");

        await run.Prints("resumed 2");
    }

    [Fact]
    public async Task After_Ctrl_C_a_program_with_redirected_input_can_clean_up()
    {
        await using var run = InTerminal(
            $"{Lock} interrupted -- sh -c 'trap \"sleep 1 && echo cleaned; exit\" INT; kill -INT 0; {Script.Idle}' </dev/null");

        await run.Prints("cleaned");
    }

    [Fact]
    public async Task Ctrl_C_ends_the_calling_script()
    {
        await using var run = InTerminal(
            $"set +m; trap : INT; bash -c \"{Lock} script -- sh -c 'kill -INT 0'; exit 7\"; echo script ended with $?");

        Assert.EndsWith("130", await run.Prints("script ended with "), StringComparison.Ordinal);
    }

    /// <summary>Runs commands in a new terminal, with job control.</summary>
    private static RunningProgram InTerminal(string commands) => new(
        "env", ["--default-signal=INT,TSTP,TTOU", "SHELL=/bin/bash", "script", "--quiet", "--command", $"set -m; {commands}", "/dev/null"]);
}
