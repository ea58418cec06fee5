using System.Text.RegularExpressions;
using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Tests.CommandLine;

/// <summary>Messages in any program that advise a command of coordctl name only flags that it has.</summary>
public sealed partial class AdviceTests
{
    private static readonly string[] Folders = ["common", "coordinator", "proxy", "recipes", "sdk"];

    [Fact]
    public void Advised_commands_have_their_flags()
    {
        var advised = Folders
            .SelectMany(static folder => Directory.GetFiles(RepositoryFile.Find(folder), "*.cs", SearchOption.AllDirectories))
            .SelectMany(static file => Advice().Matches(File.ReadAllText(file))).ToList();

        Assert.InRange(advised.Count, 10, int.MaxValue);
        Assert.All(advised, static advice =>
        {
            var command = advice.Groups["word"].Captures
                .Aggregate(Commands.Root, static (parent, word) => parent.Find(word.Value) ?? parent);
            var flags = command.Flags.Concat(GlobalFlags.All).Select(static flag => flag.Name).Append("help");
            Assert.Empty(advice.Groups["flag"].Captures.Select(static flag => flag.Value).Except(flags));
        });
    }

    [GeneratedRegex(@"coordctl(?: (?<word>[a-z][a-z-]*)| [A-Z{][\w{}.]*)+(?: --(?<flag>[a-z-]+)(?:=[^\s'""]*| [A-Z{][^\s'""]*)?)+")]
    private static partial Regex Advice();
}
