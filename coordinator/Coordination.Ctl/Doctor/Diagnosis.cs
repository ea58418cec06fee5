using Coordination.Ctl.Printing;

namespace Coordination.Ctl.Doctor;

/// <summary>The result of <c>coordctl doctor</c>.</summary>
/// <param name="Examined">A description of the examined servers or directories.</param>
/// <param name="Findings">The findings, with the critical ones first.</param>
internal sealed record Diagnosis(IReadOnlyList<string> Examined, IReadOnlyList<Finding> Findings)
{
    private const string Indent = "          ";
    private const int Width = 100;

    /// <summary>Gets a sentence for each reason why something was not checked. These are not findings.</summary>
    public IReadOnlyList<string> NotChecked { get; init; } = [];

    public static Diagnosis Of(IEnumerable<string> examined, IEnumerable<Finding> findings) =>
        new([.. examined], [.. findings.OrderByDescending(static finding => finding.IsCritical)]);

    public static Diagnosis Of(Examination cluster) => Of(
        [
            $"{(cluster.ListFailure is null ? "Members" : "Endpoints")} that respond: "
            + $"{cluster.Responding.Count()} of {cluster.Members.Count}."
            + string.Concat(cluster.Responding.Where(static member => member.Now.Find("etcd_server_is_leader") > 0)
                .Select(static leader => $" The leader is {leader.Name}.")),
            .. ZoneChecks.Describe(cluster), .. PlannerChecks.Describe(cluster), .. MemberVersions.DescribeUpgrade(cluster),
        ],
        [
            .. SplitChecks.Run(cluster),
            .. MemberChecks.Run(cluster), .. SpaceChecks.Run(cluster), .. ClockChecks.Run(cluster), .. SecurityChecks.Run(cluster),
            .. SettingChecks.Run(cluster),
            .. SpeedChecks.Run(cluster), .. BackupChecks.Run(cluster), .. RegistryChecks.Run(cluster), .. ZoneChecks.Run(cluster),
            .. PlannerChecks.Run(cluster), .. FindInWorkload(cluster),
        ]) with
    {
        NotChecked = cluster.Workload.NotChecked,
    };

    public Reply ToReply() => new(Write)
    {
        Json = GoJson.Object(
            ("examined", Examined), ("not_checked", NotChecked),
            ("findings", Findings.Select(static finding => GoJson.Object(
                ("severity", finding.IsCritical ? "critical" : "warning"), ("problem", finding.Problem.ToString()),
                ("subject", finding.Subject), ("summary", finding.Summary), ("advice", finding.Advice), ("commands", finding.Commands),
                ("page", finding.Page.Length > 0 ? $"docs/{finding.Page}" : null))))),
    };

    /// <summary>The reports in the store have more details than the metrics of <c>--proxies</c>, so they take precedence.</summary>
    private static IEnumerable<Finding> FindInWorkload(Examination cluster)
    {
        Finding[] stored = [.. WorkloadRules.Run(cluster.Workload, DateTimeOffset.UtcNow)];
        return stored.Concat(cluster.Proxies.SelectMany(ProxyChecks.Run).Where(finding => !stored.Any(
            other => other.Problem == finding.Problem && (finding.Subject.Length == 0 || other.Subject == finding.Subject))));
    }

    private static string Wrap(string text)
    {
        List<string> lines = [];
        foreach (var word in Terminal.Printable(text).Split(' '))
        {
            if (lines.Count > 0 && lines[^1].Length + word.Length < Width)
            {
                lines[^1] += $" {word}";
            }
            else
            {
                lines.Add(word);
            }
        }

        return string.Join($"\n{Indent}", lines);
    }

    private static void Write(OutputBuffer output, Finding finding)
    {
        var (severity, color) = finding.IsCritical ? ("CRITICAL  ", CellColor.Red) : ("WARNING   ", CellColor.Yellow);
        output.Line().Text(Terminal.HasColors ? $"\u001b[{(int)color}m{severity}\u001b[0m" : severity).Line(Wrap(finding.Summary))
            .Text(Indent).Line(Wrap(finding.Advice));
        foreach (var command in finding.Commands)
        {
            output.Line($"{Indent}    {Terminal.Printable(command)}");
        }

        if (finding.Page.Length > 0)
        {
            output.Line($"{Indent}More: docs/{finding.Page}");
        }
    }

    private void Write(OutputBuffer output)
    {
        foreach (var line in Examined.Concat(NotChecked))
        {
            output.Line(Terminal.Printable(line));
        }

        foreach (var finding in Findings)
        {
            Write(output, finding);
        }

        if (Findings.Count == 0)
        {
            output.Line(NotChecked.Count == 0 ? "No problem was found." : "No problem was found in what could be checked.");
        }
    }
}
