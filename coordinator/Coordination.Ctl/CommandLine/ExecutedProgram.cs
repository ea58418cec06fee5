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
        using var resumptions = OperatingSystem.IsLinux() ? ControllingTerminal.LeaveAloneInBackground() : null;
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

        var start = new ProcessStartInfo(OperatingSystem.IsWindows() ? command[0] : Locate(command[0]), command.Skip(1));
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
            throw OperatingSystem.IsWindows() ? DescribeMissing(command[0]) : DescribeFailure(command[0], failure.NativeErrorCode);
        }
    }

    /// <summary>Returns the file of a program. After the PATH come the folder of coordctl and the current one, as in 0.3.0.</summary>
    /// <exception cref="CommandException">The program does not exist.</exception>
    [UnsupportedOSPlatform("windows")]
    public static string Locate(string program)
    {
        string[] folders = [.. Environment.GetEnvironmentVariable("PATH")?.Split(':') ?? [], AppContext.BaseDirectory, ""];
        var file = program.Contains('/', StringComparison.Ordinal)
            ? program
            : folders.Select(folder => Path.Combine(folder, program)).FirstOrDefault(IsExecutable) ?? throw DescribeMissing(program);
        return Path.IsPathRooted(file) ? file : Path.Combine(Environment.CurrentDirectory, file);
    }

    public static CommandException DescribeFailure(string program, int error) =>
        new(ExitCode.Error, $"exec: {GoText.Quote(program)}: {Marshal.GetPInvokeErrorMessage(error)}");

    private static CommandException DescribeMissing(string program) =>
        new(ExitCode.Error, $"exec: {GoText.Quote(program)}: executable file not found in $PATH");

    [UnsupportedOSPlatform("windows")]
    private static bool IsExecutable(string file)
    {
        try
        {
            return File.Exists(file) && File.GetUnixFileMode(file).HasFlag(UnixFileMode.UserExecute);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The target of a link is missing or hidden.
            return false;
        }
    }

    /// <summary>The runtime ignores SIGPIPE, and programs would inherit that. They do not inherit a handler.</summary>
    [SupportedOSPlatform("linux")]
    private static PosixSignalRegistration HandleBrokenPipes()
    {
        _ = Libc.signal(Libc.SIGPIPE, Libc.SIG_DFL);
        return PosixSignalRegistration.Create((PosixSignal)Libc.SIGPIPE, static context => context.Cancel = true);
    }
}
