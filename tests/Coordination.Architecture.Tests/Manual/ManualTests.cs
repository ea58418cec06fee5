using System.Text.RegularExpressions;
using Coordination.Architecture.Tests.Repository;

namespace Coordination.Architecture.Tests.Manual;

public sealed partial class ManualTests
{
    private const int WordsMax = 25_000;
    private const string Moved = "This page has moved to ";

    /// <summary>What a reader needs to build and run an application. <c>docs/README.md</c> names the same pages.</summary>
    private static readonly string[] Essentials =
    [
        "docs/getting-started/", "docs/guides/", "docs/operations/deployment.md", "docs/operations/security.md",
        "docs/operations/backups.md",
    ];

    /// <summary>The paths in the messages, alerts, unit files and release notes of earlier versions. Never remove one.</summary>
    private static readonly string[] PrintedPages =
    [
        "backups", "certificates", "consul", "deployment", "far-sites", "health-checks", "leaders", "members", "operations", "partitions",
        "proxy-access", "rollouts", "sites", "sizing", "runbooks/full-disk", "runbooks/lost-majority", "runbooks/new-authority",
        "runbooks/wrong-clock",
    ];

    private static readonly TextFile[] Pages =
        [.. RepositoryTree.Files.Where(static file => file.Path.StartsWith("docs/", StringComparison.Ordinal) && file.HasExtension(".md"))];

    /// <summary>Returns whether a file only leads from a former path to its page.</summary>
    internal static bool IsRedirect(string path) =>
        Pages.Any(page => page.Path == path && page.Text.Contains(Moved, StringComparison.Ordinal));

    [Fact]
    public void The_pages_for_building_and_running_an_application_fit_their_budget()
    {
        var words = Essentials.Select(static start => Pages.Where(page => page.Path.StartsWith(start, StringComparison.Ordinal))
            .Sum(static page => Word().Count(page.Text))).ToList();

        Assert.DoesNotContain(0, words);
        Assert.True(words.Sum() <= WordsMax, $"They have {words.Sum()} words of {WordsMax}. Move details to the reference.");
    }

    [Fact]
    public void Every_path_that_an_earlier_version_prints_leads_somewhere() => Violations.AssertNone(
        from name in PrintedPages
        where !RepositoryTree.Exists($"docs/{name}.md")
        select $"docs/{name}.md is missing. Leave a link to the new page there.");

    [Fact]
    public void Every_path_in_the_product_is_a_current_page()
    {
        var paths = (
            from path in RepositoryTree.Paths
            where path.Split('/')[0] is "common" or "coordinator" or "deploy" or "examples" or "proxy" or "recipes" or "sdk"
            from Match match in PagePath().Matches(RepositoryTree.Read(path).Text)
            select (File: path, Page: $"docs/{match.Groups["page"].Value}")).ToList();

        Assert.Contains(paths, static path => path.File.EndsWith(".service", StringComparison.Ordinal));
        Assert.Contains(paths, static path => path.File.EndsWith("ProxyRules.cs", StringComparison.Ordinal));
        Violations.AssertNone(
            from path in paths
            where !RepositoryTree.Exists(path.Page) || IsRedirect(path.Page)
            select $"{path.File}: {path.Page} is missing, or has moved.");
    }

    [Fact]
    public void Every_page_is_in_the_navigation_of_the_site()
    {
        var listed = Href().Matches(RepositoryTree.Read("docs/toc.yml").Text).Select(static href => $"docs/{href.Groups[1].Value}");
        var pages = Pages.Select(static page => page.Path).Where(static path => !IsRedirect(path) && !Decision().IsMatch(path));

        Assert.Equal(pages, listed.Order(StringComparer.Ordinal));
    }

    [GeneratedRegex(@"\S+")]
    private static partial Regex Word();

    /// <summary>Matches a path from the root, and the page of a finding, which the doctor prints after <c>docs/</c>.</summary>
    [GeneratedRegex("""(?<![\w/])docs/(?<page>[\w/-]+\.md)|(?:= |, )"(?!docs/)(?<page>[a-z/-]+\.md)(?=")""")]
    private static partial Regex PagePath();

    [GeneratedRegex(@"href: (\S+\.md)")]
    private static partial Regex Href();

    [GeneratedRegex(@"^docs/adr/\d")]
    private static partial Regex Decision();
}
