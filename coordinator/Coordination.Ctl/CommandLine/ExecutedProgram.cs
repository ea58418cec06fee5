using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Coordination.Ctl.Running.Processes;

namespace Coordination.Ctl.CommandLine;

/// <summary>Runs the program in the arguments of watch and lock, with the terminal of this process.</summary>
internal static class ExecutedProgram
{
    private static PosixSignalRegistration? BrokenPipes { get; set; }

    /// <summary>Runs a program until it exits, and returns its exit code.</summary>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="variables">Additional environment variables.</param>
    /// <exception cref="CommandException">The program cannot be started.</exception>
    public static async Task<int> RunAsync(IReadOnlyList<string> command, IReadOnlyDictionary<string, string> variables)
    {
        using var process = Start(command, variables);
        await process.WaitForExitAsync();
        return process.ExitCode;
    }

    /// <summary>Starts a program.</summary>
    /// <inheritdoc cref="RunAsync"/>
    public static Process Start(IReadOnlyList<string> command, IReadOnlyDictionary<string, string> variables)
    {
        if (OperatingSystem.IsLinux())
        {
            BrokenPipes ??= HandleBrokenPipes();
        }

        var path = OperatingSystem.IsWindows() ? null : Find(command[0]);
        var start = new ProcessStartInfo(path ?? command[0], command.Skip(1));
        foreach ((var name, var value) in variables)
        {
            start.Environment[name] = value;
        }

        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception failure)
        {
            var cause = path is null ? "executable file not found in $PATH" : Marshal.GetPInvokeErrorMessage(failure.NativeErrorCode);
            throw new CommandException(ExitCode.Error, $"exec: {GoText.Quote(command[0])}: {cause}");
        }
    }

    /// <summary>Finds a program as a shell does. .NET would prefer the folder of coordctl and the current one to the PATH.</summary>
    [UnsupportedOSPlatform("windows")]
    private static string? Find(string program) => program.Contains('/', StringComparison.Ordinal)
        ? Path.Combine(Environment.CurrentDirectory, program)
        : Environment.GetEnvironmentVariable("PATH")?.Split(':').Select(folder => Path.GetFullPath(Path.Combine(".", folder, program)))
            .FirstOrDefault(static file => File.Exists(file) && File.GetUnixFileMode(file).HasFlag(UnixFileMode.UserExecute));

    /// <summary>The runtime ignores SIGPIPE, and programs would inherit that. They do not inherit a handler.</summary>
    [SupportedOSPlatform("linux")]
    private static PosixSignalRegistration HandleBrokenPipes()
    {
        _ = Libc.signal(Libc.SIGPIPE, Libc.SIG_DFL);
        return PosixSignalRegistration.Create((PosixSignal)Libc.SIGPIPE, static context => context.Cancel = true);
    }
}
