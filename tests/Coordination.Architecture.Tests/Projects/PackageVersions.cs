using System.Text.RegularExpressions;
using System.Xml.Linq;
using Coordination.Architecture.Tests.Repository;

namespace Coordination.Architecture.Tests.Projects;

/// <summary>The rules for package versions: all in one file, all exact, none left over.</summary>
internal static partial class PackageVersions
{
    public static IReadOnlyList<string> FindViolations(TextFile central, TextFile shared, IReadOnlyList<ProjectFile> projects)
    {
        List<string> violations = [];
        var versions = XDocument.Parse(central.Text).Descendants("PackageVersion").Select(element => (
            Package: (string)(element.Attribute("Include") ?? element.Attribute("Update"))!,
            Version: (string?)element.Attribute("Version") ?? string.Empty)).ToList();
        var pinned = versions.ConvertAll(pair => pair.Package);
        foreach ((var package, var version) in versions.Where(pair => !ExactVersion().IsMatch(pair.Version)))
        {
            violations.Add($"{central.Path}: {package} has the version '{version}', which is not exact.");
        }

        foreach (var project in projects.Where(project => project.Versions.Count > 0))
        {
            violations.Add($"{project.Path}: states a version of its own: {string.Join(", ", project.Versions)}.");
        }

        HashSet<string> used = [.. projects.SelectMany(project => project.Packages), .. ProjectFile.Parse(shared).Packages];
        violations.AddRange(used.Except(pinned).Select(package => $"{central.Path}: has no version of {package}."));
        violations.AddRange(pinned.Except(used).Select(package => $"{central.Path}: nobody uses {package}."));
        return violations;
    }

    [GeneratedRegex(@"^\d+\.\d+\.\d+(\.\d+)?(-[0-9A-Za-z.-]+)?$")]
    private static partial Regex ExactVersion();
}
