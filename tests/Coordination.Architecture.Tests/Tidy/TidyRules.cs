using System.Text.RegularExpressions;
using Coordination.Architecture.Tests.Repository;

namespace Coordination.Architecture.Tests.Tidy;

/// <summary>
/// The rules for source files that the compiler and the analyzers do not check. The patterns are assembled from parts, so that this file
/// does not match its own rules.
/// </summary>
internal static partial class TidyRules
{
    private const int LineLengthMax = 140;
    private const int FileLinesMax = 500;

    /// <summary>
    /// Files that exceeded the length limit when it was introduced, with their length at that time. They may shrink but not grow. The list
    /// is empty and must stay empty.
    /// </summary>
    private static readonly Dictionary<string, int> LongFiles = [];

    /// <summary>Tests that may wait in real time, each with a comment that says why.</summary>
    private static readonly string[] TestsThatSleep =
    [
        // The moment of a kill is a moment of real time: nothing is waited for.
        "tests/Coordination.Conformance.Tests/Durability/Kills/Assassin.cs",
        "tests/Coordination.Conformance.Tests/Durability/Kills/KillRun.cs",

        // The delay is the fault: a silo answers three seconds late.
        "tests/Coordination.Orleans.Tests/EndedSiloTests.cs",

        // The delay is the fault: a joining member is frozen.
        "tests/Coordination.Ctl.Tests/Joining/Machine.cs",

        // The pause between two checks of a condition.
        "tests/Coordination.Fixtures/Eventually.cs",

        // A measurement, in which responses have a latency.
        "tests/Coordination.Benchmarks/Rollouts/RealRollouts.cs",
        "tests/Coordination.ProxyScenarios/FaultyInstance.cs",

        // A load with a fixed rate.
        "tests/Coordination.ProxyScenarios/FixedRateLoad.cs",
    ];

    /// <summary>The files and folders of tests that may have a periodic timer, each with a comment that says why.</summary>
    private static readonly string[] TestsWithOwnPace =
    [
        // Clients that send their load at a steady rate.
        "tests/Coordination.Ctl.Tests/Doctor/SteadyWriter.cs",
        "tests/Coordination.Orleans.Tests/CountedLoad.cs",
        "tests/Coordination.Proxy.Tests/EndToEnd/ContinuousLoad.cs",
        "tests/Coordination.Server.Tests/Tls/CertificateReplacementTests.cs",
        "tests/Coordination.Site.Tests/Applications/Background.cs",
        "tests/Coordination.Transport.Tests/Links/LostBytesTests.cs",
        "tests/Coordination.WebConsole.Tests/ProxiedShop.cs",

        // A fault lasts for a time that is part of the scenario.
        "tests/Coordination.Processes/Pace.cs",

        // Measurements, whose resolution is the period of their timer.
        "tests/Coordination.Benchmarks/",

        // Code of applications: the samples of the docs, and a program that is built from the packages.
        "tests/Coordination.Client.Tests/Samples/",
        "tests/Coordination.Packages.Tests/Shop/Program.cs",
    ];

    public static IReadOnlyList<TidyRule> All { get; } =
    [
        new(
            "No trailing whitespace",
            file => !file.HasExtension(".patch"),
            TidyRule.EachLine(line => line.Length > 0 && char.IsWhiteSpace(line[^1]), "trailing whitespace."),
            Bad: [CSharp("int a; \n"), CSharp("int a;\r\n"), new("docs/a.md", "Text.\t\n")],
            Good: [CSharp("int a;\n\nint b;\n"), new("tests/a.patch", " \n")]),
        new(
            "Every file ends in one line end",
            file => !file.HasExtension(".patch"),
            file => file.Text.EndsWith('\n') && !file.Text.EndsWith("\n\n", StringComparison.Ordinal)
                ? []
                : [file.Complain(file.Lines.Count, "must end in exactly one line end.")],
            Bad: [CSharp("int a;"), CSharp("int a;\n\n"), CSharp(string.Empty)],
            Good: [CSharp("int a;\n")]),
        new(
            "No unfinished work",
            file => file.HasExtension(".cs", ".csproj", ".props", ".targets", ".sh", ".proto"),
            TidyRule.EachLine(line => UnfinishedMark().IsMatch(line), "finish it, or leave it out."),
            Bad:
            [
                CSharp("// TO" + "DO: later\n"), CSharp("// FIX" + "ME\n"), CSharp("// HA" + "CK around it\n"),
                CSharp("throw new NotImplemented" + "Exception();\n"),
            ],
            Good: [CSharp("// The list of things that are to be done.\n"), CSharp("int hacksaw;\n")]),
        new(
            "No regions",
            file => file.HasExtension(".cs"),
            TidyRule.EachLine(line => RegionMark().IsMatch(line), "a file that needs regions needs to be two files."),
            Bad: [CSharp("    #reg" + "ion Fields\n"), CSharp("#endreg" + "ion\n")],
            Good: [CSharp("// The #1 region.\n")]),
        new(
            "No sleeps in tests",
            file => IsTestSource(file) && !TestsThatSleep.Contains(file.Path, StringComparer.Ordinal),
            TidyRule.EachLine(line => Sleep().IsMatch(line), "use fake time, or wait for a named event."),
            Bad: [Test("Thread.Sl" + "eep(10);\n"), Test("await Task.De" + "lay(10);\n")],
            Good: [Test("thread.Join();\n"), CSharp("await Task.De" + "lay(10, token);\n")]),
        new(
            "No pause without jitter in clients",
            file => file.HasExtension(".cs") && ClientCode().IsMatch(file.Path),
            TidyRule.EachLine(line => PauseByHand().IsMatch(line), "take the pause from Backoff, so that clients do not return together."),
            Bad: [CSharp("await Task.De" + "lay(RetryDelay, token);\n"), CSharp("pause = pause * 2 < PauseMax ? pause * 2 : PauseMax;\n")],
            Good: [CSharp("await Task.De" + "lay(Backoff.Spread(RetryDelay), token);\n")]),
        new(
            "No polling by hand in tests",
            file => IsTestSource(file) && !TestsWithOwnPace.Any(path => file.Path.StartsWith(path, StringComparison.Ordinal)),
            TidyRule.EachLine(
                line => line.Contains("Periodic" + "Timer", StringComparison.Ordinal), "wait with Eventually, or use fake time."),
            Bad: [Test("using var timer = new Periodic" + "Timer(pause);\n")],
            Good: [Test("await Eventually.Holds(() => isDone);\n"), CSharp("using var timer = new Periodic" + "Timer(pause);\n")]),
        new(
            "No project compiles a file of another project",
            file => file.HasExtension(".csproj"),
            TidyRule.EachLine(
                line => line.Contains("<Compile Include=\"..", StringComparison.Ordinal), "move the file into a shared project."),
            Bad: [new("sdk/A/A.csproj", "<Compile Include=\"../B/Shared.cs\" />\n")],
            Good: [new("tests/A/A.csproj", "<ProjectReference Include=\"../B/B.csproj\" />\n")]),
        new(
            $"No line over {LineLengthMax} characters",
            file => file.HasExtension(".cs", ".csproj", ".props", ".targets", ".sh", ".proto"),
            TidyRule.EachLine(line => line.Length > LineLengthMax, $"over {LineLengthMax} characters."),
            Bad: [CSharp($"{new string('x', LineLengthMax + 1)}\n")],
            Good: [CSharp($"{new string('x', LineLengthMax)}\n")]),
        new(
            $"No file over {FileLinesMax} lines",
            file => file.HasExtension(".cs", ".sh"),
            file => file.Lines.Count <= LongFiles.GetValueOrDefault(file.Path, FileLinesMax)
                ? []
                : [file.Complain(file.Lines.Count, "too long for one sitting: split it by concern.")],
            Bad: [CSharp(string.Concat(Enumerable.Repeat("\n", FileLinesMax + 1)))],
            Good: [CSharp(string.Concat(Enumerable.Repeat("\n", FileLinesMax)))]),
        new(
            "A file is named after its type",
            file => file.HasExtension(".cs"),
            FindMisnamedTypes,
            Bad:
            [
                CSharp("public sealed class Other\n{\n}\n"), CSharp("public interface IOther;\n"),
                CSharp("public sealed class Sample;\n\npublic static class Other;\n"),
            ],
            Good:
            [
                CSharp("public sealed class Sample<T>\n{\n    public sealed class Nested;\n}\n"),
                CSharp("public sealed record One;\n\npublic readonly record struct Two(int Value);\n\npublic enum Three;\n"),
                new("sdk/Coordination.Sample/Sample.Log.cs", "public static partial class Sample;\n"),
            ]),
        new(
            "No path of somebody's machine",
            _ => true,
            TidyRule.EachLine(line => MachinePath().IsMatch(line), "a path that exists on one machine only."),
            Bad:
            [
                new("docs/a.md", "Look into /ro" + "ot/project/file.\n"), new("test.sh", "cd /ho" + "me/someone/project\n"),
                new("tests/a.json", "{ \"path\": \"C:\\\\Us" + "ers\\\\someone\" }\n"), CSharp("\"/tm" + "p/data\"\n"),
            ],
            Good: [new("docs/a.md", "See src/root/file, /data/wal and https://example.org/home/page.\n")]),
        new(
            "A switched-off warning says why",
            file => file.HasExtension(".cs"),
            TidyRule.EachLine(
                line => SwitchedOffWarning().IsMatch(line) && !SwitchedOffWithReason().IsMatch(line),
                "say on the same line why the warning is wrong here."),
            Bad: [CSharp("#pragma warning disable CA1000\n"), CSharp("#pragma warning disable\n")],
            Good: [CSharp("#pragma warning disable CA1000 // The factory needs the type argument.\n")]),
    ];

    private static TextFile CSharp(string text) => new("sdk/Coordination.Sample/Sample.cs", text);

    private static TextFile Test(string text) => new("tests/Coordination.Sample.Tests/Sample.cs", text);

    private static bool IsTestSource(TextFile file) =>
        file.HasExtension(".cs") && file.Path.StartsWith("tests/", StringComparison.Ordinal);

    /// <summary>Records and enums may share a file that is named after their common topic. Types with behaviour may not.</summary>
    private static IEnumerable<string> FindMisnamedTypes(TextFile file)
    {
        var name = Path.GetFileName(file.Path).Split('.')[0];
        return file.Lines.Select((text, position) => (match: PublicType().Match(text), position))
            .Where(line => line.match.Success && line.match.Groups["name"].Value != name)
            .Select(line => file.Complain(line.position + 1, $"{line.match.Groups["name"].Value} belongs in a file of its name."));
    }

    [GeneratedRegex(@"\b(T[O]DO|F[I]XME|H[A]CK|NotImplemented[E]xception)\b")]
    private static partial Regex UnfinishedMark();

    [GeneratedRegex(@"^\s*#(end)?region\b")]
    private static partial Regex RegionMark();

    [GeneratedRegex(@"\bThread\s*\.\s*Sleep\b|\bTask\s*\.\s*Delay\b")]
    private static partial Regex Sleep();

    [GeneratedRegex(@"^(sdk|recipes|proxy|coordinator/Coordination\.Ctl)/")]
    private static partial Regex ClientCode();

    [GeneratedRegex(@"\bTask\.Delay\((Retry|Refused|Reconnect|Reload)|\b(pause|delay) \* 2 <")]
    private static partial Regex PauseByHand();

    [GeneratedRegex(@"^public (static |sealed |abstract |partial |readonly |ref )*(class|interface|struct) (?<name>\w+)")]
    private static partial Regex PublicType();

    [GeneratedRegex(@"(?<![\w.])/(root|work|tmp|home/\w+|Users/\w+)/|[A-Z]:\\+Users\\")]
    private static partial Regex MachinePath();

    [GeneratedRegex(@"^\s*#pragma\s+warning\s+disable\b")]
    private static partial Regex SwitchedOffWarning();

    [GeneratedRegex(@"disable \w+(, \w+)* // \w")]
    private static partial Regex SwitchedOffWithReason();
}
