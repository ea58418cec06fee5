using System.Text.RegularExpressions;
using Coordination.Architecture.Tests.Repository;

namespace Coordination.Architecture.Tests.Projects;

/// <summary>Rules for the lists of public members.</summary>
public sealed partial class PublicApiTests
{
    /// <summary>Projects for .NET 8 use C# 12, where only arrays can be <c>params</c>.</summary>
    [Fact]
    public void Every_method_with_a_params_collection_also_takes_an_array()
    {
        HashSet<string> members =
        [
            .. RepositoryTree.Files.Where(file => file.Path.Contains("/PublicAPI.", StringComparison.Ordinal))
                .SelectMany(file => file.Lines),
        ];
        string[] withCollections = [.. members.Where(member => ParamsCollection().IsMatch(member))];

        Assert.NotEmpty(withCollections);
        Violations.AssertNone(
            from member in withCollections
            let overload = ParamsCollection().Replace(member, "params $1[]! ")
            where !members.Contains(overload)
            select $"C# 12 needs the overload {overload}");
    }

    [GeneratedRegex(@"params System\.[\w.]+<(\S+)>!? ")]
    private static partial Regex ParamsCollection();
}
