using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Coordination.Ctl.CommandLine;
using static Coordination.Ctl.Running.Processes.Libc;

namespace Coordination.Ctl.Running.Processes;

/// <summary>
/// Starts processes in a process group, which .NET cannot do, and reaps them and their orphans on its own thread. Create only one
/// instance, and do not also use .NET's <c>Process</c> class. Thread-safe.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class ChildProcesses
{
    /// <summary>The exit code of a process that a signal has ended is this plus the number of the signal.</summary>
    public const int Signalled = 128;

    /// <summary>The exit codes of a shell.</summary>
    private const int CannotExecute = 126;
    private const int NotFound = 127;

    private readonly Dictionary<int, TaskCompletionSource<int>> _running = [];

    /// <summary>Starts to reap. Create it after the first signal handler, with which the runtime adds its own for SIGCHLD.</summary>
    public ChildProcesses()
    {
        // In the first process of a container, the runtime's handler reaps every child, and its exit code would be lost.
        _ = signal(SIGCHLD, SIG_DFL);
        _ = prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0);
        new Thread(Reap) { IsBackground = true, Name = "Child processes" }.Start();
    }

    /// <summary>Gets the command that starts coordctl again.</summary>
    public static string[] Self { get; } = Path.GetFileName(Environment.ProcessPath) == "dotnet"
        ? [Environment.ProcessPath!, Environment.GetCommandLineArgs()[0]]
        : [Environment.ProcessPath!];

    /// <summary>Returns the file of a program, as a shell finds it.</summary>
    /// <exception cref="CommandException">The program does not exist, or is not executable.</exception>
    public static string Locate(string program)
    {
        var isPath = program.Contains('/', StringComparison.Ordinal);
        var folders = isPath ? [""] : (Environment.GetEnvironmentVariable("PATH") ?? "/usr/bin:/bin").Split(':');
        string[] files = [.. folders.Select(folder => Path.Combine(folder, program)).Where(File.Exists)];
        return files.FirstOrDefault(static file => access(file, X_OK) == 0) ?? throw (files.Length > 0
            ? new CommandException(CannotExecute, $"{GoText.Quote(files[0])} is not executable")
            : new CommandException(NotFound, $"the program {GoText.Quote(program)} was not found{(isPath ? "" : " in $PATH")}"));
    }

    /// <summary>Starts a process with the standard streams of this one.</summary>
    /// <param name="path">The file of the program.</param>
    /// <param name="arguments">The arguments, beginning with the name of the program.</param>
    /// <param name="variables">The whole environment.</param>
    /// <param name="group">The process group to join; 0 for a new one, and null for that of this process.</param>
    /// <param name="blocked">The signals that the process does not receive.</param>
    /// <param name="channel">A file that replaces the standard input and output; null for none.</param>
    /// <exception cref="CommandException">The process cannot be started.</exception>
    public ChildProcess Start(
        string path, IEnumerable<string> arguments, IReadOnlyDictionary<string, string> variables, int? group, int[] blocked,
        int? channel = null)
    {
        Span<long> attributes = stackalloc long[OpaqueLength];
        _ = posix_spawnattr_init(attributes);
        _ = posix_spawnattr_setflags(
            attributes, (short)((group is null ? 0 : POSIX_SPAWN_SETPGROUP) | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK));
        _ = posix_spawnattr_setpgroup(attributes, group ?? 0);
        _ = posix_spawnattr_setsigmask(attributes, SetOf(blocked));

        // Ignored signals are inherited. The runtime ignores SIGPIPE, and shells ignore SIGQUIT in background commands.
        _ = posix_spawnattr_setsigdefault(attributes, SetOf(SIGPIPE, SIGQUIT));
        Span<long> actions = stackalloc long[OpaqueLength];
        _ = posix_spawn_file_actions_init(actions);
        if (channel is { } file)
        {
            _ = posix_spawn_file_actions_adddup2(actions, file, 0);
            _ = posix_spawn_file_actions_adddup2(actions, file, 1);
        }

        using var command = new PinnedStrings(OriginalBytes.OfArguments(arguments));
        using var environment = new PinnedStrings(OriginalBytes.OfVariables(variables));
        lock (_running)
        {
            var error = posix_spawn(out var id, path, actions, attributes, command.Addresses, environment.Addresses);
            _ = posix_spawn_file_actions_destroy(actions);
            if (error != 0)
            {
                var cause = new Win32Exception(error);
                throw new CommandException(CannotExecute, $"cannot start {GoText.Quote(path)}: {cause.Message}", cause);
            }

            _running[id] = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
            Monitor.Pulse(_running);
            return new ChildProcess(id, _running[id].Task);
        }
    }

    private void Reap()
    {
        while (true)
        {
            var id = waitpid(-1, out var status, 0);
            var isChildless = id < 0 && Marshal.GetLastPInvokeError() == ECHILD;
            lock (_running)
            {
                if (_running.Remove(id, out var exit))
                {
                    exit.SetResult((status & 0x7f) == 0 ? (status >> 8) & 0xff : Signalled + (status & 0x7f));
                }
                else if (isChildless && _running.Count == 0)
                {
                    Monitor.Wait(_running);
                }
            }
        }
    }

    private sealed class PinnedStrings(byte[][] strings) : IDisposable
    {
        private readonly GCHandle[] _handles = Array.ConvertAll(strings, static bytes => GCHandle.Alloc(bytes, GCHandleType.Pinned));

        /// <summary>Gets the addresses, with a final null.</summary>
        public nint[] Addresses => [.. _handles.Select(static handle => handle.AddrOfPinnedObject()), 0];

        public void Dispose() => Array.ForEach(_handles, static handle => handle.Free());
    }
}
