namespace Coordination.Ctl.CommandLine;

/// <summary>Ends a command with a message on the error output and an exit code.</summary>
internal sealed class CommandException(int exitCode, string message, Exception? cause = null) : Exception(message, cause)
{
    public int ExitCode { get; } = exitCode;

    /// <summary>Gets a value that indicates whether SIGINT was the cause. In a terminal, that signal then ends the process.</summary>
    public bool IsInterrupt { get; init; }

    /// <summary>Returns the exception for missing or invalid arguments.</summary>
    public static CommandException BadArguments(string message) => new(CommandLine.ExitCode.BadArguments, message);
}
