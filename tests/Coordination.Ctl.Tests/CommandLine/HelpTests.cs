using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Tests.CommandLine;

public sealed class HelpTests
{
    private const string Unused = "127.0.0.1:0";

    [Fact]
    public void Every_command_is_in_a_section_and_the_common_ones_come_first()
    {
        var help = HelpText.Write([Commands.Root]);

        Assert.StartsWith("COMMON COMMANDS:\n  status ", help.Split("\n\n")[2], StringComparison.Ordinal);
        Assert.All(Commands.Root.Commands.Where(static command => !command.IsHidden), command =>
        {
            Assert.NotEmpty(command.Section);
            Assert.Contains($"\n  {command.Name} ", help, StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task The_version_flag_prints_the_version() =>
        Assert.StartsWith("coordctl version: ", await CtlProgram.Run(Unused, "--version"), StringComparison.Ordinal);

    [Theory]
    [InlineData("stauts", 1, "\"status\"")]
    [InlineData("gte a --prefix", 1, "\"get\"")]
    [InlineData("get a --prefx", 1, "--prefix")]
    [InlineData("member lsit", 0, "\"list\"")]
    public async Task A_typo_gets_a_suggestion(string line, int exitCode, string meant)
    {
        var run = await CtlProgram.Try(CtlProgram.Path, Unused, line.Split(' '));

        Assert.Equal(exitCode, run.ExitCode);
        Assert.Contains($"Did you mean {meant}?", run.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void A_word_like_no_command_gets_no_suggestion() => Assert.Empty(Commands.Root.Suggest("banana"));
}
