using System.Text.RegularExpressions;
using Coordination.Architecture.Tests.Repository;

namespace Coordination.Architecture.Tests.Claims;

/// <summary>
/// <c>tests/system.sh</c> installs the packages that tests require before the first test, because it would otherwise stop a test as hung
/// that waits for a browser.
/// </summary>
public sealed partial class RequiredPackagesTests
{
    [Fact]
    public void Every_package_that_a_test_requires_is_installed_before_the_tests()
    {
        var installed = RepositoryTree.Read("tests/system-packages.txt").Lines.Select(static line => line.Split(' ')[0]);
        string[] required =
        [
            .. RepositoryTree.Files
                .Where(static file => TestFile().IsMatch(file.Path))
                .SelectMany(static file => Requirement().Matches(file.Text)).Select(static match => match.Groups[1].Value).Distinct(),
        ];

        Assert.Contains("chromium", required);
        Assert.Empty(required.Except(installed));
    }

    [GeneratedRegex(@"^tests/Coordination\.(?:\w+\.Tests|Processes)/")]
    private static partial Regex TestFile();

    [GeneratedRegex("""(?:DebianPackage\.|await )Require\(\s*"([a-z0-9.+-]+)"\s*,""")]
    private static partial Regex Requirement();
}
