using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl;

/// <summary>The command <c>help</c>.</summary>
internal static class HelpCommand
{
    public static readonly Command Command = new("help", "Help about any command", RunAsync) { Arguments = "[command]" };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        (var path, var rest) = ArgumentParser.FindCommand(Commands.Root, invocation.Parsed.Arguments, []);
        Console.Write(HelpText.Write(path));
        if (rest.Count > 0)
        {
            await Console.Error.WriteLineAsync($"Unknown help topic [`{string.Join(' ', rest)}`]{path[^1].Suggest(rest[0])}");
        }

        return ExitCode.Success;
    }
}
