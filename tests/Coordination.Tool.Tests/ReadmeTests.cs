using System.Reflection;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Coordination.Tool.Tests;

/// <summary>Compiles each C# block of the README, unchanged, as the <c>Program.cs</c> of a new web project.</summary>
public sealed partial class ReadmeTests
{
    /// <summary>The implicit usings of <c>dotnet new web</c>.</summary>
    private static readonly string[] Usings =
    [
        "System", "System.Collections.Generic", "System.IO", "System.Linq", "System.Net.Http", "System.Net.Http.Json", "System.Threading",
        "System.Threading.Tasks", "Microsoft.AspNetCore.Builder", "Microsoft.AspNetCore.Hosting", "Microsoft.AspNetCore.Http",
        "Microsoft.AspNetCore.Routing", "Microsoft.Extensions.Configuration", "Microsoft.Extensions.DependencyInjection",
        "Microsoft.Extensions.Hosting", "Microsoft.Extensions.Logging",
    ];

    [Fact]
    public void Every_sample_compiles_without_warnings_with_the_packages_that_the_README_adds()
    {
        var token = TestContext.Current.CancellationToken;
        var readme = RepositoryFile.Read("README.md");
        var project = CSharpCompilation.Create(
            "Sample",
            [CSharpSyntaxTree.ParseText(string.Concat(Usings.Select(static name => $"global using {name};")), cancellationToken: token)],
            GetReferences(AddedPackage().Matches(readme).Select(static match => match.Groups[1].Value)),
            new CSharpCompilationOptions(OutputKind.ConsoleApplication, nullableContextOptions: NullableContextOptions.Enable));
        string[] samples = [.. Sample().Matches(readme).Select(static match => match.Groups[1].Value)];

        // The SDK also hides CS1701, about libraries for earlier versions of .NET.
        Assert.NotEmpty(samples);
        Assert.All(samples, sample => Assert.DoesNotContain(
            project.AddSyntaxTrees(CSharpSyntaxTree.ParseText(sample, cancellationToken: token)).GetDiagnostics(token),
            static problem => problem is { Severity: >= DiagnosticSeverity.Warning, Id: not "CS1701" }));
    }

    /// <summary>Returns the framework, and the assemblies of packages with their direct dependencies.</summary>
    private static IEnumerable<MetadataReference> GetReferences(IEnumerable<string> packages)
    {
        var framework = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(static path => !path.StartsWith(AppContext.BaseDirectory, StringComparison.Ordinal));
        var added = packages.Select(static name => Assembly.Load(name == "Coordination.Proxy" ? "coordination-proxy" : name))
            .SelectMany(static assembly => assembly.GetReferencedAssemblies().Select(Assembly.Load).Append(assembly));
        return framework.Union(added.Select(static assembly => assembly.Location))
            .Select(static path => MetadataReference.CreateFromFile(path));
    }

    [GeneratedRegex(@"^```csharp\r?\n(.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Sample();

    [GeneratedRegex(@"dotnet add package ([\w.]+)")]
    private static partial Regex AddedPackage();
}
