using YamlDotNet.Core;

namespace Coordination.Programs;

/// <summary>Reads a configuration file in YAML or JSON. Its keys are the names of the flags; some can stand in sections.</summary>
/// <param name="table">The settings of the program.</param>
internal sealed class ConfigurationFile(SettingTable table)
{
    /// <summary>Gets the sections, and the prefix that makes the name of a flag out of a key in them.</summary>
    public IReadOnlyDictionary<string, string> Sections { get; init; } = new Dictionary<string, string>();

    /// <summary>Gets the keys of sections whose flags have names of their own.</summary>
    public IReadOnlyDictionary<string, string> KeysOfSections { get; init; } = new Dictionary<string, string>();

    /// <summary>Gets a value that indicates whether unknown keys are ignored with a notice, as in etcd.</summary>
    public bool IgnoresUnknownKeys { get; init; }

    /// <summary>Reads the settings in a file. Like etcd, ignores the case of keys, and keys without a value.</summary>
    /// <param name="path">The name of the file.</param>
    /// <param name="readFile">Returns its content.</param>
    /// <param name="report">Receives errors, and notices for unknown keys.</param>
    public IReadOnlyList<GivenSetting> Read(string path, Func<string, string> readFile, ConfigurationReport report)
    {
        var text = string.Empty;
        List<GivenSetting> given = [];
        try
        {
            text = JsonComments.Remove(readFile(path));
            switch (YamlNode.Read(text))
            {
                case null or { Text: "" }:
                    break;
                case { Entries: { } entries }:
                    ReadRoot(path, entries, given, report);
                    break;
                default:
                    report.Refuse($"{path} must be one list of keys and values, such as 'name: node-1'.");
                    break;
            }
        }
        catch (YamlException exception)
        {
            report.Refuse(Describe(path, text, exception));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            report.Refuse(
                $"The configuration file {path} cannot be read: {exception.Message.TrimEnd('.')}; correct --{SettingTable.ConfigFile}.");
        }

        return given;
    }

    private void ReadRoot(
        string path, Dictionary<string, YamlNode> entries, List<GivenSetting> given, ConfigurationReport report)
    {
        foreach ((var name, var value) in entries)
        {
            if (!Sections.TryGetValue(name, out var prefix))
            {
                Add(name, name, value);
            }
            else if (value.Entries is not null)
            {
                ReadSection(name, prefix, value.Entries);
            }
            else if (!IsNull(value))
            {
                report.Refuse($"{path}, line {value.Line}: {name} must be a section with keys of its own.");
            }
        }

        // Sections within a section, such as the client's settings in discovery-config, only group its keys.
        void ReadSection(string section, string prefix, Dictionary<string, YamlNode> keys)
        {
            foreach ((var key, var value) in keys)
            {
                var label = $"{section}/{key}";
                if (value.Entries is { } inner)
                {
                    ReadSection(section, prefix, inner);
                }
                else
                {
                    Add(label, KeysOfSections.GetValueOrDefault(label, prefix + key), value);
                }
            }
        }

        void Add(string label, string name, YamlNode value)
        {
            var place = $"{path}, line {value.Line}: {label}";
            if (table.Find(name) is null && IgnoresUnknownKeys)
            {
                var hint = table.FindSimilar(name) is { } meant ? $" Did you mean {meant}?" : string.Empty;
                report.Note($"{place} is not a setting and has no effect.{hint}");
            }
            else if (value.Entries is not null || value.Items?.Exists(static item => item.Text is null) == true)
            {
                report.Refuse($"{place} must be a single value, or a list of them.");
            }
            else if (!IsNull(value))
            {
                var valueText = value.Text ?? string.Join(',', value.Items!.Select(static item => item.Text));
                given.Add(new GivenSetting(SettingSource.File, place, name, valueText) { IsPlain = value.IsPlain });
            }
        }
    }

    private static bool IsNull(YamlNode value) =>
        value is { Text: "" } or { Items.Count: 0 } || (value is { Text: { } text, IsPlain: true } && YamlScalars.IsNull(text));

    /// <summary>Names the line of a syntax error. The parser reports a tab in the indentation at the start of the part around it.</summary>
    private static string Describe(string path, string text, YamlException exception)
    {
        var lines = text.Split('\n');
        var tab = Array.FindIndex(lines, static line => line.TrimStart(' ') is ['\t', ..] indented && indented.Trim() is [not '#', ..]);
        return tab >= 0
            ? $"{path}, line {tab + 1}: this is not YAML: the line is indented with a tab; use spaces."
            : $"{path}, line {exception.End.Line}: this is not YAML: {exception.Message.TrimEnd('.')}; correct the line.";
    }
}
