using System.Reflection;
using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Completion;

/// <summary>The commands <c>completion SHELL</c>, which print a script, and the hidden command that these scripts call.</summary>
internal static class CompletionCommands
{
    public static readonly Command Command = new("completion", "Generate the autocompletion script for the specified shell")
    {
        Description = """
            bash:        source <(coordctl completion bash)        in ~/.bashrc
            zsh:         source <(coordctl completion zsh)         in ~/.zshrc, after compinit
            fish:        coordctl completion fish | source         in ~/.config/fish/config.fish
            PowerShell:  coordctl completion powershell | Out-String | Invoke-Expression    in $PROFILE
            """,
        Commands =
        [
            new Command("bash", "Generate the autocompletion script for bash", static _ => PrintAsync("bash")),
            new Command("fish", "Generate the autocompletion script for fish", static _ => PrintAsync("fish")),
            new Command("powershell", "Generate the autocompletion script for powershell", static _ => PrintAsync("ps1")),
            new Command("zsh", "Generate the autocompletion script for zsh", static _ => PrintAsync("zsh")),
        ],
    };

    /// <summary>Lists the possible words, each with its description after a tab.</summary>
    public static readonly Command WordsCommand = new("__complete", "Lists the words that can follow", ListWordsAsync) { IsHidden = true };

    /// <summary>Returns the words that can replace the last one.</summary>
    public static IEnumerable<(string Word, string Description)> FindWords(IReadOnlyList<string> words)
    {
        var last = words.Count == 0 ? "" : words[^1];
        (var path, _) = ArgumentParser.FindCommand(Commands.Root, [.. words.SkipLast(1)], GlobalFlags.All);
        var all = last.StartsWith('-')
            ? path[^1].Flags.Concat(GlobalFlags.All).Select(flag => ($"--{flag.Name}", flag.Description))
            : path[^1].Commands.Where(command => !command.IsHidden).OrderBy(command => command.Name, StringComparer.Ordinal)
                .Select(command => (command.Name, command.Summary));
        return all.Where(word => word.Item1.StartsWith(last, StringComparison.Ordinal));
    }

    private static async Task<int> PrintAsync(string extension)
    {
        using var script = Assembly.GetExecutingAssembly().GetManifestResourceStream($"completion.{extension}")!;
        using var output = Console.OpenStandardOutput();
        await script.CopyToAsync(output);
        return ExitCode.Success;
    }

    private static Task<int> ListWordsAsync(Invocation invocation)
    {
        foreach ((var word, var description) in FindWords(invocation.Parsed.Arguments))
        {
            Console.WriteLine($"{word}\t{description}");
        }

        return Task.FromResult(ExitCode.Success);
    }
}
