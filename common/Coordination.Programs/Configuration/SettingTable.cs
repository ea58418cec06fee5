using System.Collections.Frozen;

namespace Coordination.Programs;

/// <summary>The settings of a program, which are found by any of their names.</summary>
internal sealed class SettingTable
{
    /// <summary>The flag that names the configuration file. It is not a setting itself.</summary>
    public const string ConfigFile = "config-file";

    private readonly string _environmentPrefix;
    private readonly FrozenDictionary<string, Setting> _byName;
    private readonly FrozenDictionary<string, (string Name, Setting Setting)> _byVariable;

    /// <param name="environmentPrefix">The start of the names of environment variables, such as <c>ETCD_</c>.</param>
    /// <param name="settings">All settings.</param>
    public SettingTable(string environmentPrefix, IEnumerable<Setting> settings)
    {
        _environmentPrefix = environmentPrefix;
        All = [.. settings];
        var named = All.SelectMany(static setting => setting.Aliases.Prepend(setting.Name), static (setting, name) => (name, setting));
        _byName = named.ToFrozenDictionary(static entry => entry.name, static entry => entry.setting, StringComparer.Ordinal);
        _byVariable = named.ToFrozenDictionary(entry => EnvironmentName(entry.name), StringComparer.Ordinal);
    }

    /// <summary>Gets all settings of all kinds.</summary>
    public IReadOnlyList<Setting> All { get; }

    /// <summary>Returns the setting with a name or alias, or null.</summary>
    public Setting? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>Returns the name of the setting that an unknown name most likely stands for, or null.</summary>
    public string? FindSimilar(string name) =>
        Spelling.FindClosest(name, All.OfType<IDescribedSetting>().Select(static setting => setting.Name));

    /// <summary>Returns the name of the environment variable of a flag.</summary>
    public string EnvironmentName(string name) => _environmentPrefix + name.Replace('-', '_').ToUpperInvariant();

    /// <summary>
    /// Reads the settings in the environment. Unknown variables with the prefix cause only a notice, since Kubernetes sets
    /// <c>ETCD_PORT</c> and others in all pods if a service is called etcd. As in etcd, empty variables are ignored. The exception is the
    /// join token: ignoring an empty one would start a separate cluster.
    /// </summary>
    public IReadOnlyList<GivenSetting> ReadEnvironment(IReadOnlyDictionary<string, string> environment, ConfigurationReport report)
    {
        List<GivenSetting> given = [];
        foreach ((var variable, var value) in environment.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            if (!variable.StartsWith(_environmentPrefix, StringComparison.Ordinal)
                || (value.Length == 0 && variable != EnvironmentName("join")) || variable == EnvironmentName(ConfigFile))
            {
                continue;
            }

            if (_byVariable.TryGetValue(variable, out var known))
            {
                given.Add(new GivenSetting(SettingSource.Environment, variable, known.Name, value));
            }
            else
            {
                report.Note($"The environment variable {variable} is not a setting and has no effect.");
            }
        }

        return given;
    }
}
