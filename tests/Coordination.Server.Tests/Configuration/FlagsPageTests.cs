using Coordination.Processes;
using Coordination.Server.Configuration;

namespace Coordination.Server.Tests.Configuration;

/// <summary>Generates the tables in <c>docs/reference/flags.md</c> from the settings of the program.</summary>
public sealed class FlagsPageTests
{
    [Fact]
    public void Page_has_all_flags_and_marks_those_that_etcd_does_not_have()
    {
        var page = RepositoryFile.Find("docs/reference/flags.md");
        HashSet<string> ofEtcd = [.. EtcdFlags.All.Select(static flag => flag.Name)];
        var described = CommandLine.Table.All.OfType<IDescribedSetting>().ToLookup(
            static setting => setting.Group,
            setting => (setting.Name, setting.DefaultText, ofEtcd.Contains(setting.Name) ? setting.Help : $"{setting.Help} †"));
        var sections = Enum.GetValues<SettingGroup>().Select(static group => new SettingSection(group).Title)
            .Select(title => $"## {title}\n\n{GeneratedText.Flags("Default", described[title])}");
        var ignored = CommandLine.Table.All.OfType<IgnoredSetting>().GroupBy(static setting => setting.Reason)
            .Select(static group => new[] { string.Join(", ", group.Select(static setting => $"`--{setting.Name}`")), group.Key });

        Assert.True(GeneratedText.IsCurrent(page, "flags", string.Join("\n\n", sections)), GeneratedText.Advice);
        Assert.True(GeneratedText.IsCurrent(page, "ignored", GeneratedText.Table(["Flags", "Reason"], ignored)), GeneratedText.Advice);
    }
}
