using System.Text.RegularExpressions;
using Coordination.Architecture.Tests.Repository;
using Coordination.Fixtures;

namespace Coordination.Architecture.Tests.Manual;

/// <summary>
/// Generates the tables in <c>docs/reference/metrics.md</c>. It reads the source, because many instruments exist only with certain
/// settings. The source does not declare labels, so each row keeps the last column that the page has.
/// </summary>
public sealed partial class MetricsPageTests
{
    private const string Page = "docs/reference/metrics.md";

    private static readonly Metric[] Metrics =
    [
        .. from file in RepositoryTree.Files
           where file.HasExtension(".cs") && file.Path.Split('/')[0] is not ("tests" or "examples")
           where file.Text.Contains("System.Diagnostics.Metrics", StringComparison.Ordinal)
           from Match match in Instrument().Matches(file.Text)
           select Read(file.Path, match),
    ];

    [Fact]
    public void Page_has_all_metrics()
    {
        var notes = Row().Matches(RepositoryTree.Read(Page).Text)
            .ToDictionary(static row => row.Groups["name"].Value, static row => row.Groups["notes"].Value);

        Assert.All(Metrics.GroupBy(static metric => metric.Part), part =>
        {
            var rows = part.OrderBy(static metric => metric.Name, StringComparer.Ordinal).Select(metric => new[]
            {
                $"`{metric.Name}`", metric.Type, GeneratedText.Escape(metric.Help), notes.GetValueOrDefault(metric.Name, ""),
            });
            var table = GeneratedText.Table(["Metric", "Type", "Meaning", "Labels"], rows);
            Assert.True(GeneratedText.IsCurrent(Path.Combine(RepositoryTree.Root, Page), part.Key, table), GeneratedText.Advice);
        });
    }

    [Fact]
    public void Every_file_that_creates_an_instrument_has_a_metric_in_the_page() => Violations.AssertNone(
        from file in RepositoryTree.Files
        where file.HasExtension(".cs") && file.Path.Split('/')[0] is not ("tests" or "examples")
        where Creation().IsMatch(file.Text) && !Metrics.Any(metric => metric.File == file.Path)
        select $"{file.Path}: write the whole name of each metric as a literal, and its description as a sentence.");

    private static Metric Read(string file, Match match)
    {
        var (call, name) = (match.Groups["call"].Value, match.Groups["name"].Value);
        var type = call.Contains("Histogram", StringComparison.Ordinal) ? "histogram"
            : call.Contains("Counter", StringComparison.Ordinal) && !call.Contains("UpDown", StringComparison.Ordinal) ? "counter"
            : "gauge";
        var part = file.Split('/')[0] switch
        {
            "proxy" => "proxy",
            "sdk" or "recipes" when name.Contains('.', StringComparison.Ordinal) => "client",
            _ => "server",
        };
        if (part != "client" && name.Contains('.', StringComparison.Ordinal))
        {
            // The exporter converts OpenTelemetry's names to those of Prometheus.
            name = name.Replace('.', '_') + (type == "counter" ? "_total" : "");
        }

        return new Metric(file, part, name, type, match.Groups["help"].Value);
    }

    [GeneratedRegex("""
        (?<call>\w+)(?:<\w+>)?\(\s*"(?<name>(?:coordination|etcd|grpc|os|process)[_.][\w.]+)",[^;]*?"(?<help>[A-Z0-9][^"\n]+\.)"
        """)]
    private static partial Regex Instrument();

    [GeneratedRegex(@"\.Create(?:Observable)?(?:Counter|UpDownCounter|Gauge|Histogram)\b")]
    private static partial Regex Creation();

    [GeneratedRegex(@"^\| `(?<name>[\w.]+)` \| (?:counter|gauge|histogram) \| .* \| (?<notes>[^|]*) \|$", RegexOptions.Multiline)]
    private static partial Regex Row();

    private sealed record Metric(string File, string Part, string Name, string Type, string Help);
}
