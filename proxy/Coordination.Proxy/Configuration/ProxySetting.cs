namespace Coordination.Proxy;

/// <summary>A setting that changes the settings of the program.</summary>
internal interface IProxySetting
{
    /// <summary>Stores the value in the settings if the user has given it.</summary>
    void Apply(SettingValues values, ProxySettings settings);
}

/// <summary>A setting with values of one type.</summary>
/// <param name="name">The name, such as <c>state-file</c>.</param>
/// <param name="parser">Parses a value.</param>
/// <param name="set">Stores a value in the settings.</param>
internal sealed class ProxySetting<T>(string name, SettingParser<T> parser, Action<ProxySettings, T> set)
    : Setting<T>(name, new SettingForm<T>(parser, static value => $"{value}"), default!), IProxySetting
{
    /// <inheritdoc/>
    public void Apply(SettingValues values, ProxySettings settings)
    {
        if (values.IsGiven(this))
        {
            set(settings, values.Get(this));
        }
    }
}

/// <summary>Creates the settings of the program, by the form of their values.</summary>
internal static class ProxySetting
{
    /// <summary>Creates a setting.</summary>
    /// <param name="name">The name, such as <c>state-file</c>.</param>
    /// <param name="form">The form of its value for the help text, such as <c>URL,...</c>. The values of repeated lists are joined.</param>
    /// <param name="help">A sentence about its effect and default.</param>
    /// <param name="parser">Parses a value.</param>
    /// <param name="set">Stores a value in the settings.</param>
    /// <param name="requirement">What to do if the setting and its alternative are missing; null if it is optional.</param>
    public static Setting Create<T>(
        string name, string form, string help, SettingParser<T> parser, Action<ProxySettings, T> set,
        (string Advice, string Alternative)? requirement = null) =>
        new ProxySetting<T>(name, parser, set)
        {
            Group = "Settings",
            DefaultText = form,
            Help = help,
            IsJoined = form.EndsWith(",...", StringComparison.Ordinal),
            Requirement = requirement?.Advice,
            Alternative = requirement?.Alternative,
        };

    /// <summary>Creates a setting that accepts any text.</summary>
    public static Setting Text(string name, string form, string help, Action<ProxySettings, string> set) =>
        Create(name, form, help, SettingForms.Text.Parse, set);

    /// <summary>Creates a setting that is parsed; <paramref name="problem"/> is the error for invalid values.</summary>
    public static Setting Of<T>(
        string name, string form, string help, string problem, Func<string, T?> parse, Action<ProxySettings, T> set)
        where T : struct => Create(
        name, form, help,
        (GivenSetting given, out T value) =>
        {
            var parsed = parse(given.Text);
            value = parsed.GetValueOrDefault();
            return parsed is null ? problem : null;
        },
        set);

    /// <summary>Creates a setting that is <c>true</c> or <c>false</c>.</summary>
    public static Setting Boolean(string name, string help, Action<ProxySettings, bool> set) =>
        Create(name, "true|false", help, SettingForms.Boolean.Parse, set);

    /// <summary>Creates a setting that is a duration.</summary>
    public static Setting Duration(string name, string help, Action<ProxySettings, TimeSpan> set) =>
        Of(name, "TIME", help, Durations.Problem, Durations.Find, set);

    /// <summary>Creates a setting that is a list; the first invalid member is reported.</summary>
    public static Setting List<T>(
        string name, string form, string help, string problem, Func<string, T?> parse, Action<ProxySettings, IReadOnlyList<T>> set,
        (string Advice, string Alternative)? requirement = null)
        where T : class => Create(
        name, $"{form},...", help,
        (GivenSetting given, out IReadOnlyList<T> value) =>
        {
            List<T> members = [];
            value = members;
            foreach (var part in given.Text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
            {
                if (parse(part) is not { } member)
                {
                    return $"{problem} ('{GivenSetting.HidePasswords(part)}')";
                }

                members.Add(member);
            }

            return null;
        },
        set, requirement);

    /// <summary>Replaces the members of a list, because the options of the library have lists without setters.</summary>
    public static void Replace<T>(IList<T> list, IEnumerable<T> members)
    {
        list.Clear();
        foreach (var member in members)
        {
            list.Add(member);
        }
    }
}
