using System.Globalization;
using System.Text;

namespace Coordination.Programs;

/// <summary>Writes the list of settings that <c>--help</c> prints.</summary>
internal static class SettingHelp
{
    private const int LineLengthMax = 100;
    private const string Indent = "        ";

    /// <summary>Returns an introduction with the list.</summary>
    /// <param name="introduction">The text before the list.</param>
    /// <param name="table">The settings, in the order of the list. Those without a description are left out.</param>
    /// <param name="sections">The titles of the sections in their order; none for the order of the table.</param>
    public static string Write(string introduction, SettingTable table, params string[] sections)
    {
        var text = new StringBuilder(introduction);
        text.Append('\n');
        AppendFlag(text, $"--{SettingTable.ConfigFile}", table.EnvironmentName(SettingTable.ConfigFile));
        AppendWrapped(text, "Path of a configuration file in YAML or JSON.");
        AppendFlag(text, "--version");
        AppendWrapped(text, "Print the version and exit.");
        AppendFlag(text, "--help");
        AppendWrapped(text, "Print this text and exit.");
        var groups = table.All.OfType<IDescribedSetting>().GroupBy(static setting => setting.Group);
        foreach (var group in groups.OrderBy(group => Array.IndexOf(sections, group.Key)))
        {
            text.Append(CultureInfo.InvariantCulture, $"\n{group.Key}:\n");
            foreach (var setting in group)
            {
                AppendFlag(text, $"--{setting.Name} {setting.DefaultText}".TrimEnd(), table.EnvironmentName(setting.Name));
                AppendWrapped(text, setting.Help);
            }
        }

        return text.ToString();
    }

    private static void AppendFlag(StringBuilder text, string flag, string variable = "") =>
        text.Append(string.Create(CultureInfo.InvariantCulture, $"  {flag,-46}  {variable}").TrimEnd()).Append('\n');

    private static void AppendWrapped(StringBuilder text, string help)
    {
        var length = 0;
        foreach (var word in help.Split(' '))
        {
            if (length == 0 || length + word.Length + 1 > LineLengthMax)
            {
                text.Append(length == 0 ? Indent : "\n" + Indent).Append(word);
                length = Indent.Length + word.Length;
            }
            else
            {
                text.Append(' ').Append(word);
                length += word.Length + 1;
            }
        }

        text.Append('\n');
    }
}
