using System.Text.RegularExpressions;
using Coordination.Architecture.Tests.Repository;

namespace Coordination.Architecture.Tests.Claims;

/// <summary>Compares the lists in the documents with what they list.</summary>
public sealed partial class DocumentedNamesTests
{
    [Fact]
    public void Every_test_that_the_documents_name_exists()
    {
        HashSet<string> identifiers =
        [
            .. RepositoryTree.Files.Where(file => file.HasExtension(".cs") && file.Path.StartsWith("tests/", StringComparison.Ordinal))
                .SelectMany(file => Identifier().Matches(file.Text)).Select(match => match.Value),
        ];
        HashSet<string> files = [.. RepositoryTree.Paths.Select(path => Path.GetFileNameWithoutExtension(path))];
        HashSet<string> mutants = [.. files.Where(file => file.Contains('-', StringComparison.Ordinal)).Select(WithoutNumber)];
        TextFile[] documents = [.. RepositoryTree.Files.Where(file => file.HasExtension(".md"))];

        Violations.AssertNone(documents.SelectMany(document => DocumentedNames.FindMissingTests(document, identifiers.Contains)));
        Violations.AssertNone(documents.SelectMany(document => DocumentedNames.FindMissingScenarios(document, files.Contains)));
        Violations.AssertNone(documents.SelectMany(document => DocumentedNames.FindMissingMutants(document, mutants.Contains)));
    }

    [Fact]
    public void Every_test_program_is_in_the_page_about_tests() =>
        AssertNamed(
            "docs/internals/testing.md",
            RepositoryTree.Paths.Where(path => path.EndsWith(".Tests.csproj", StringComparison.Ordinal))
                .Select(path => Path.GetFileNameWithoutExtension(path)));

    [Fact]
    public void Every_package_is_in_the_page_about_dependencies() =>
        AssertNamed(
            "docs/internals/dependencies.md",
            PackageVersion().Matches(RepositoryTree.Read("Directory.Packages.props").Text).Select(match => match.Groups[1].Value));

    [Fact]
    public void Every_call_between_members_is_in_the_page_about_their_protocol()
    {
        var kinds = RepositoryTree.Read("coordinator/Coordination.Partitioning/Stores/PartitionCallKind.cs").Text;
        var page = RepositoryTree.Read("docs/internals/peer-protocol.md").Text;
        var table = page[page.IndexOf("### Calls", StringComparison.Ordinal)..];

        Violations.AssertNone(
            from Match kind in EnumValue().Matches(kinds)
            where !Regex.IsMatch(table, $@"^\|.*\b{kind.Groups[2].Value} [a-z]", RegexOptions.Multiline)
            select $"docs/internals/peer-protocol.md: the call {kind.Groups[2].Value} ({kind.Groups[1].Value}) is missing.");
    }

    [Theory]
    [InlineData("Found by `A_test_that_is_gone` in `tests/Other`.", "A_test_that_is_gone")]
    [InlineData("See `Other.GoneTests`.", "GoneTests")]
    public void A_name_without_a_test_is_found(string text, string name) =>
        Assert.Contains(
            name, Assert.Single(DocumentedNames.FindMissingTests(new TextFile("a.md", text), static _ => false)), StringComparison.Ordinal);

    private static void AssertNamed(string document, IEnumerable<string> names)
    {
        var text = RepositoryTree.Read(document).Text;
        Violations.AssertNone(
            from name in names
            where !Regex.IsMatch(text, $@"[`/]{Regex.Escape(name)}`")
            select $"{document}: {name} is missing.");
    }

    /// <summary>Returns the name of a mutant, whose file begins with a number.</summary>
    private static string WithoutNumber(string file) => file[(file.IndexOf('-', StringComparison.Ordinal) + 1)..];

    [GeneratedRegex(@"\w+")]
    private static partial Regex Identifier();

    [GeneratedRegex("<PackageVersion Include=\"([^\"]+)\"")]
    private static partial Regex PackageVersion();

    [GeneratedRegex(@"(\w+) = (\d+),")]
    private static partial Regex EnumValue();
}
