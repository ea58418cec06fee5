using System.Text.RegularExpressions;
using Coordination.Architecture.Tests.Repository;

namespace Coordination.Architecture.Tests.Projects;

/// <summary>Checks that each test runs in exactly one of the tiers in docs/internals/testing.md.</summary>
public sealed partial class TierTests
{
    private static readonly string Solution = RepositoryTree.Read("Coordination.sln").Text;

    [Theory]
    [InlineData]
    [InlineData("Tier=System")]
    [InlineData("Tier=Long")]
    [InlineData("Tier=System", "Tier=Long")]
    public void Exactly_one_command_selects_a_test_with_these_traits(params string[] traits)
    {
        var commands = RepositoryTree.Read("tests/Directory.Build.targets").Lines.Concat(RepositoryTree.Read("tests/runner.sh").Lines)
            .Select(static line => TraitFilter().Matches(line)).Where(static filters => filters.Count > 0);

        Assert.Single(commands, filters => filters.All(filter =>
            filter.Groups["trait"].Captures.Any(trait => traits.Contains(trait.Value)) != filter.Groups["not"].Success));
    }

    [Fact]
    public void Tests_name_only_known_tiers()
    {
        var named = RepositoryTree.Files.Where(static file => file.HasExtension(".cs"))
            .SelectMany(static file => TierTrait().Matches(file.Text)).Select(static match => match.Groups[1].Value);

        Assert.Equal(["Long", "System"], named.Distinct().Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_solution_builds_each_test_program_for_its_tiers()
    {
        Assert.All(ProjectFile.All.Where(static project => project.Name.EndsWith(".Tests", StringComparison.Ordinal)), static project =>
        {
            var isSystemTier = RepositoryTree.Read(project.Path).Text.Contains("<IsSystemTier>true", StringComparison.Ordinal);
            Assert.Equal((!isSystemTier, true), (IsBuilt(project, "Debug"), IsBuilt(project, "Release")));
        });
    }

    private static bool IsBuilt(ProjectFile project, string configuration)
    {
        var id = Regex.Match(Solution, $"""[\\/]{Regex.Escape(project.Name)}\.csproj", "([^"]+)""").Groups[1].Value;
        return id.Length > 0 && Solution.Contains($"{id}.{configuration}|Any CPU.Build.0", StringComparison.Ordinal);
    }

    [GeneratedRegex(@"--filter-(?<not>not-)?trait(?: (?<trait>Tier=\w+))+")]
    private static partial Regex TraitFilter();

    [GeneratedRegex("""
        "Tier", "(\w*)"
        """)]
    private static partial Regex TierTrait();
}
