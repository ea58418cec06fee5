using System.Text.RegularExpressions;
using Coordination.Architecture.Tests.Repository;

namespace Coordination.Architecture.Tests.Systems;

/// <summary>
/// Code that only some systems can run needs a guard: its member asks <see cref="OperatingSystem"/>, or it names its platform in an
/// attribute. The analyzer CA1416 then checks the callers, as it does for .NET's own members, such as those for Unix file modes.
/// </summary>
public sealed partial class SystemCallTests
{
    private const string Import = "    [LibraryImport(\"libc\")]\n    private static partial int sync();\n";
    private const string Linux = "[SupportedOSPlatform(\"linux\")]\n";

    private static IEnumerable<TextFile> Product => RepositoryTree.Files
        .Where(static file => !file.Path.StartsWith("tests/", StringComparison.Ordinal) && !file.HasExtension(".md"));

    [Fact]
    public void Every_call_of_the_system_has_a_guard() =>
        Violations.AssertNone(Product.Where(static file => file.HasExtension(".cs")).SelectMany(FindUnguarded));

    [Fact]
    public void The_analyzer_for_platforms_is_never_switched_off() => Violations.AssertNone(
        Product.Where(static file => file.Text.Contains("CA1416", StringComparison.Ordinal))
            .Select(static file => file.Complain(1, "add a guard instead of switching CA1416 off.")));

    [Theory]
    [InlineData(Import, 1)]
    [InlineData("    " + Linux + Import, 0)]
    [InlineData(Linux + "internal static class A\n{\n    int _a;\n\n" + Import, 0)]
    [InlineData("    " + Linux + Import + "\n" + Import, 1)]
    [InlineData("    bool A => OperatingSystem.IsLinux();\n\n    string B => Read(\"/proc/stat\");\n", 1)]
    [InlineData("    void A()\n    {\n        if (OperatingSystem.IsLinux())\n\n            Read(\"/proc/stat\");\n    }\n", 0)]
    [InlineData("    void A() => socket.SetRawSocketOption(6, 9, value);\n", 1)]
    [InlineData("    void A() => Register((PosixSignal)10);\n", 1)]
    public void The_rule_tells_guarded_calls_from_others(string code, int unguarded) =>
        Assert.Equal(unguarded, FindUnguarded(new TextFile("Sample.cs", code)).Count());

    private static IEnumerable<string> FindUnguarded(TextFile file)
    {
        if (GuardOfType().IsMatch(file.Text))
        {
            yield break;
        }

        var line = 1;
        foreach (var member in BetweenMembers().Split(file.Text))
        {
            if (SystemCall().Match(member) is { Success: true } call && !Guard().IsMatch(member))
            {
                yield return file.Complain(
                    line + member.AsSpan(0, call.Index).Count('\n'),
                    "not every system has this. Ask OperatingSystem in this member, or give it a SupportedOSPlatform attribute.");
            }

            line += member.AsSpan().Count('\n') + 2;
        }
    }

    [GeneratedRegex(@"\n\n(?= {0,4}\S)")]
    private static partial Regex BetweenMembers();

    /// <summary>RocksDB's library is part of the product on every system.</summary>
    [GeneratedRegex(
        """(Library|Dll)Import\((?!Library, EntryPoint = "rocksdb_)|"/(proc|sys|dev|etc|bin)/|RawSocketOption|\(PosixSignal\)""")]
    private static partial Regex SystemCall();

    [GeneratedRegex(@"OperatingSystem\.Is|\[(Uns|S)upportedOSPlatform\(")]
    private static partial Regex Guard();

    [GeneratedRegex(@"^\[(Uns|S)upportedOSPlatform\(", RegexOptions.Multiline)]
    private static partial Regex GuardOfType();
}
