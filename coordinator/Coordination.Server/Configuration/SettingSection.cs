using System.Runtime.CompilerServices;

namespace Coordination.Server.Configuration;

/// <summary>Creates the settings of one section of the help text.</summary>
internal sealed class SettingSection(SettingGroup group)
{
    /// <summary>Gets the first section, for the few settings that most installations need.</summary>
    public static SettingSection Common { get; } = new(SettingGroup.Common);

    /// <summary>Gets the heading, which names a task.</summary>
    public string Title => group switch
    {
        SettingGroup.Common => "Common flags",
        SettingGroup.Registry => "Serve DNS, lists and Consul's API, and check services",
        SettingGroup.Clustering => "Manage members, zones and the Orleans silo",
        SettingGroup.Security => "Secure connections",
        SettingGroup.Limits => "Limit clients",
        SettingGroup.Users => "Authenticate and audit users",
        SettingGroup.Storage => "Store and compact data",
        SettingGroup.Observability => "Collect logs, metrics and traces",
        SettingGroup.Bootstrap => "Discover the members of a new cluster",
        SettingGroup.Member => "Tune this member",
        _ => group.ToString(),
    };

    /// <summary>Creates a setting that fills a property, and has its default.</summary>
    /// <param name="name">The name of the flag, without dashes in front.</param>
    /// <param name="form">The form of the values.</param>
    /// <param name="get">Returns the property.</param>
    /// <param name="set">Returns the options with another value of the property.</param>
    /// <param name="help">What the setting does, in one sentence or two.</param>
    /// <param name="aliases">Other names of the setting, from other releases of etcd.</param>
    /// <param name="defaultText">The default in the help text, if it is not that of the property.</param>
    /// <param name="property">The expression of <paramref name="get"/>.</param>
    public Setting<T> Option<T>(
        string name, SettingForm<T> form, Func<NodeOptions, T> get, Func<NodeOptions, T, NodeOptions> set, string help,
        string[]? aliases = null, string? defaultText = null, [CallerArgumentExpression(nameof(get))] string property = "") =>
        new OptionSetting<T>(name, form, get, set, property)
        {
            Group = Title,
            Help = help,
            Aliases = aliases ?? [],
            DefaultText = defaultText ?? form.Write(get(NodeOptions.Default)),
        };

    /// <summary>Creates a setting that makes an option only together with others. <see cref="NodeOptionsFactory"/> reads it.</summary>
    /// <param name="name">The name of the flag, without dashes in front.</param>
    /// <param name="form">The form of the values.</param>
    /// <param name="defaultValue">The value if none is given.</param>
    /// <param name="help">What the setting does, in one sentence or two.</param>
    /// <param name="aliases">Other names of the setting, from other releases of etcd.</param>
    /// <param name="defaultText">The default in the help text, if it follows from other settings.</param>
    public Setting<T> Part<T>(
        string name, SettingForm<T> form, T defaultValue, string help, string[]? aliases = null, string? defaultText = null) =>
        new(name, form, defaultValue)
        {
            Group = Title,
            Help = help,
            Aliases = aliases ?? [],
            DefaultText = defaultText ?? form.Write(defaultValue),
        };
}
