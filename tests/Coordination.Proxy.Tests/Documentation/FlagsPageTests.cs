namespace Coordination.Proxy.Tests.Documentation;

/// <summary>Generates the table in <c>docs/reference/proxy-flags.md</c> from the settings of the program.</summary>
public sealed class FlagsPageTests
{
    [Fact]
    public void Page_has_all_flags()
    {
        var flags = CommandLine.Table.All.OfType<IDescribedSetting>()
            .Select(static setting => (setting.Name, setting.DefaultText, setting.Help));
        var page = RepositoryFile.Find("docs/reference/proxy-flags.md");

        Assert.True(GeneratedText.IsCurrent(page, "flags", GeneratedText.Flags("Value", flags)), GeneratedText.Advice);
    }
}
