using Coordination.Processes;
using Coordination.Server.Configuration;

namespace Coordination.Server.Tests.Configuration;

/// <summary>Compares the tables in <c>docs/reference/flags.md</c> with the settings of the program.</summary>
public sealed class FlagsPageTests
{
    [Fact]
    public void Page_has_a_row_for_each_flag_without_an_effect_and_for_each_flag_that_etcd_does_not_have()
    {
        var page = RepositoryFile.Read("docs/reference/flags.md");
        HashSet<string> ofEtcd = [.. EtcdFlags.All.Select(static flag => flag.Name)];
        var ignored = CommandLine.Table.All.OfType<IgnoredSetting>().GroupBy(static setting => setting.Reason)
            .Select(static group => $"| {string.Join(", ", group.Select(static setting => $"`--{setting.Name}`"))} | {group.Key} |");
        var own = Settings.All.Where(setting => !ofEtcd.Contains(setting.Name))
            .Select(static setting => $"| `--{setting.Name}` | {setting.DefaultText} | {setting.Help} |");

        string[] missing = [.. ignored.Concat(own).Where(row => !page.Contains(row, StringComparison.Ordinal))];

        Assert.True(missing.Length == 0, $"docs/reference/flags.md needs these rows:\n{string.Join('\n', missing)}");
    }
}
