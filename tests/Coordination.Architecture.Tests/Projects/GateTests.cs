using System.Text.RegularExpressions;
using Coordination.Architecture.Tests.Repository;

namespace Coordination.Architecture.Tests.Projects;

/// <summary>Checks that no test is outside both gates of docs/internals/testing.md.</summary>
public sealed partial class GateTests
{
    private static readonly string Parts = RepositoryTree.Read("tests/release/parts.sh").Text;

    private static readonly ILookup<string, TextFile> SourcesByProgram = RepositoryTree.Files
        .Where(static file => TestSource().IsMatch(file.Path)).ToLookup(static file => file.Path.Split('.')[1]);

    [Fact]
    public void Each_test_program_is_in_the_release_gate()
    {
        var named = ProgramsOfPart().Matches(Parts).SelectMany(static match => match.Groups[1].Value.Trim().Split(' '));

        Assert.Equal(SourcesByProgram.Select(static program => program.Key).Order(), named.Distinct().Order());
    }

    [Fact]
    public void What_one_part_leaves_out_of_a_program_is_in_another()
    {
        var filters = FilteredProgram().Matches(Parts)
            .ToLookup(static match => match.Groups[2].Success, static match => $"{match.Groups[1]} {match.Groups[3]}");

        Assert.NotEmpty(filters[true]);
        Assert.Equal(filters[true].Order(), filters[false].Order());
    }

    [Fact]
    public void Each_class_with_an_explicit_test_is_in_the_release_gate()
    {
        var classes = SourcesByProgram.SelectMany(static program =>
            program.Where(static file => ExplicitTest().IsMatch(file.Text)).Select(file => $"{program.Key} {ClassOf(file)}"));
        var named = ExplicitStep().Matches(Parts)
            .SelectMany(static match => match.Groups[2].Captures.Select(name => $"{match.Groups[1]} {name}"));

        Assert.Equal(classes.Order(), named.Distinct().Order());
    }

    [Fact]
    public void Each_script_is_called_by_a_gate()
    {
        var gates = Parts + RepositoryTree.Read(".ci/run").Text + RepositoryTree.Read("deploy/release/make.sh").Text;
        var scripts = RepositoryTree.Files.Where(static file => !file.Path.Contains(".Benchmarks/", StringComparison.Ordinal)
            && file.Path.StartsWith("tests/", StringComparison.Ordinal) && file.Text.StartsWith("#!", StringComparison.Ordinal));

        Assert.NotEmpty(scripts);
        Assert.All(scripts.Select(static script => script.Path), path => Assert.Contains(path, gates, StringComparison.Ordinal));
    }

    [Fact]
    public void Each_line_of_the_landing_list_names_tests()
    {
        var lines = RepositoryTree.Read("tests/landing.txt").Lines.Select(static line => line.Split('#')[0])
            .Where(static line => line.Length > 0).Select(static line => line.Split([' ', '.'], StringSplitOptions.RemoveEmptyEntries));

        Assert.All(lines, static words => Assert.Contains(SourcesByProgram[words[0]], file =>
            file.Path.Split('/', '.').Contains(words[1])
            && (words.Length == 2 || file.Text.Contains($" {words[2]}", StringComparison.Ordinal))));
    }

    private static string ClassOf(TextFile file) => Path.GetFileName(file.Path).Split('.')[0];

    [GeneratedRegex(@"^tests/Coordination\.\w+\.Tests/.*\.cs$")]
    private static partial Regex TestSource();

    [GeneratedRegex(@"run_programs ""?([\w ]+)")]
    private static partial Regex ProgramsOfPart();

    [GeneratedRegex(@"run_programs (\w+) --filter(-not)?(.*)")]
    private static partial Regex FilteredProgram();

    [GeneratedRegex(@"\bExplicit\s*=\s*true")]
    private static partial Regex ExplicitTest();

    [GeneratedRegex(@"\bexplicit ([A-Z]\w+)(?: ([A-Z]\w+))+")]
    private static partial Regex ExplicitStep();
}
