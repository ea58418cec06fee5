using System.ComponentModel;
using System.Diagnostics;

namespace Coordination.Ctl.CommandLine;

/// <summary>Runs the program in the arguments of watch and lock, with the terminal of this process.</summary>
internal static class ExecutedProgram
{
    /// <summary>Runs a program until it exits, and returns its exit code.</summary>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="variables">Additional environment variables.</param>
    /// <exception cref="CommandException">The program does not exist.</exception>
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
        var start = new ProcessStartInfo(command[0], command.Skip(1));
        foreach ((var name, var value) in variables)
        {
            start.Environment[name] = value;
        }

        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception)
        {
            throw new CommandException(ExitCode.Error, $"exec: {GoText.Quote(command[0])}: executable file not found in $PATH");
        }
    }
}
