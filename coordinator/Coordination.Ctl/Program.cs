using Coordination.Certificates;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Ctl.Leases.Guarding;
using Coordination.Ctl.Running.Processes;
using Coordination.Replication.Directories;
using Grpc.Core;

namespace Coordination.Ctl;

internal static class Program
{
    public static async Task<int> Main(string[] arguments)
    {
        if (OperatingSystem.IsLinux() && arguments is [GuardProcess.Argument])
        {
            return GuardProcess.Run();
        }

        if (OperatingSystem.IsLinux() && arguments is [LockGuardProcess.Argument, ..])
        {
            return await LockGuardProcess.RunAsync(arguments);
        }

        HomeDirectory.Ensure();
        if (Console.IsInputRedirected)
        {
            // The input can be a file with a password.
            Console.SetIn(new KeyTextReader(Console.OpenStandardInput, Console.InputEncoding));
        }

        try
        {
            return await RunAsync(arguments);
        }
        catch (Exception failure) when (failure is CommandException or RpcException or Client.CoordinationException
            or DataDirectoryException or IOException or UnauthorizedAccessException)
        {
            await TryReportAsync(failure);
            if (OperatingSystem.IsLinux() && failure is CommandException { IsInterrupt: true } && ControllingTerminal.IsInForeground())
            {
                // A shell stops its script at Ctrl+C only if that signal has ended the command.
                _ = Libc.signal(Libc.SIGINT, Libc.SIG_DFL);
                _ = Libc.kill(Environment.ProcessId, Libc.SIGINT);
            }

            return (failure as CommandException)?.ExitCode ?? ExitCode.Error;
        }
    }

    private static async Task TryReportAsync(Exception failure)
    {
        try
        {
            if (failure is RpcException { Status.DebugException: UnreachableServerException reason })
            {
                var advice = reason.Message.Contains("unknown authority", StringComparison.Ordinal)
                    ? "Check --cacert, or give the setting the current CA from 'coordctl ca show --setting'."
                    : "Check --endpoints and that a server runs there.";
                await Console.Error.WriteLineAsync($"No server responds ({reason.Message}). {advice}");
            }
            else if (failure is RpcException error && Client.CallFailure.FindCause(error) is { } cause)
            {
                await Console.Error.WriteLineAsync($"The server refuses, because {Printing.Terminal.Printable(cause)}.");
            }

            // Also when the output cannot be written, because its disk is full.
            await Console.Error.WriteLineAsync($"Error: {ErrorText.Of(failure)}");
        }
        catch (Exception unwritable) when (unwritable is IOException or UnauthorizedAccessException)
        {
            // The exit code still shows the failure.
        }
    }

    private static async Task<int> RunAsync(string[] arguments)
    {
        (var path, var rest) = ArgumentParser.FindCommand(Commands.Root, arguments, GlobalFlags.All);
        var command = path[^1];
        var name = string.Join(' ', path.Select(part => part.Name));
        var word = ArgumentParser.FindFirstWord(rest, [.. command.Flags, .. GlobalFlags.All]);
        var hint = word is null ? "" : command.Suggest(word);
        ParsedArguments parsed;
        try
        {
            parsed = ArgumentParser.Parse(rest, [.. command.Flags, .. GlobalFlags.All]);
        }
        catch (CommandException failure)
        {
            throw new CommandException(failure.ExitCode, $"{failure.Message}{hint}\nRun '{name} --help' for usage.");
        }

        if (path.Count == 1 && parsed.Count > 0)
        {
            throw new CommandException(
                ExitCode.Error, $"unknown command \"{parsed[0]}\" for \"{name}\"{hint}\nRun '{name} --help' for usage.");
        }

        if (path.Count == 1 && parsed.Is("version"))
        {
            command = VersionCommand.Command;
        }

        if (command.Run is null || parsed.Is("help"))
        {
            Console.Write(HelpText.Write(path));
            if (hint.Length > 0)
            {
                // As in etcdctl, an unknown subcommand does not change the exit code.
                await Console.Error.WriteLineAsync(hint);
            }

            return ExitCode.Success;
        }

        if (command.ArgumentsMax is { } max && parsed.Count > max)
        {
            throw CommandException.BadArguments($"unexpected argument \"{parsed[max]}\"{hint}\nRun '{name} --help' for usage.");
        }

        parsed = GlobalFlags.AddVariables(parsed, EnvironmentVariables.Read(), warning => Console.Error.WriteLine($"warning: {warning}"));
        await using var invocation = new Invocation(parsed);
        return await command.Run(invocation);
    }
}
