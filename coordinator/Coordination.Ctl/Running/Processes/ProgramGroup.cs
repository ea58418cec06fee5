using System.Runtime.Versioning;
using Coordination.Ctl.CommandLine;
using static Coordination.Ctl.Running.Processes.Libc;

namespace Coordination.Ctl.Running.Processes;

/// <summary>
/// The process group for one run of a program. Its <see cref="GuardProcess"/> starts first, so the program is always guarded. Disposing
/// kills the group, and those that the program's descendants have moved to. Not thread-safe.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class ProgramGroup(ChildProcesses children) : IAsyncDisposable
{
    private static readonly TimeSpan ScanInterval = TimeSpan.FromMilliseconds(500);

    private readonly ProcessTree _tree = new();
    private readonly PeriodicTimer _scans = new(ScanInterval);
    private ChildProcess? _program;
    private Task _scanning = Task.CompletedTask;

    public Guard Guard { get; } = Guard.ForGroups(children);

    /// <summary>Starts the program.</summary>
    /// <exception cref="CommandException">The program cannot be started.</exception>
    public async Task<ChildProcess> StartAsync(string path, IEnumerable<string> arguments, IReadOnlyDictionary<string, string> variables)
    {
        // The group is in the background of a terminal, which would suspend it when it changes the terminal's settings or reads.
        int[] blocked = Console.IsInputRedirected ? [] : [SIGTTIN, SIGTTOU];
        var program = _program = children.Start(path, arguments, variables, Guard.Id, blocked);

        // Some programs, such as timeout, move to a group of their own.
        if (!await Guard.TryAddAsync(program.Id))
        {
            Kill();
        }

        _scanning = GuardNewGroupsAsync();
        return program;
    }

    /// <summary>Kills the program, its children and the guard. Returns whether any of them still existed. Any thread.</summary>
    public bool Kill()
    {
        var exists = (kill(-Guard.Id, SIGKILL) == 0) | (_program is { } program && kill(-program.Id, SIGKILL) == 0);
        return ReadGroups().Aggregate(exists, static (found, group) => (kill(-group, SIGKILL) == 0) | found);
    }

    /// <summary>Kills all processes, and waits until they are gone and their ports are free.</summary>
    public async ValueTask DisposeAsync()
    {
        _scans.Dispose();
        await ProcessTree.KillAsync(Kill);
        await _scanning;
        Guard.Dispose();
    }

    /// <summary>A group outside of the PID namespace reads as 0. For <c>kill</c>, 0 is the caller's group, and -1 all processes.</summary>
    private HashSet<int> ReadGroups() =>
        [.. _tree.Read().Select(static process => process.Group).Where(static group => group > 1 && group != getpgrp())];

    private async Task GuardNewGroupsAsync()
    {
        HashSet<int> guarded = [Guard.Id];
        while (await _scans.WaitForNextTickAsync())
        {
            var groups = ReadGroups();
            foreach (var group in groups.Except(guarded))
            {
                await Guard.TryAddAsync(group);
            }

            guarded = groups;
        }
    }
}
