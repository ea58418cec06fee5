namespace Coordination.Programs;

/// <summary>A setting of a program: a flag <c>--name</c>, an environment variable, and a key of the configuration file.</summary>
/// <param name="name">The name of the flag, without dashes in front.</param>
/// <param name="isBoolean">Whether the flag may stand without a value.</param>
internal abstract class Setting(string name, bool isBoolean)
{
    public string Name { get; } = name;

    public bool IsBoolean { get; } = isBoolean;

    /// <summary>Other names of the same setting, from other releases of etcd.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>
    /// Gets a value that indicates whether the values of repeated flags are joined to a list. Otherwise the last one counts.
    /// </summary>
    public bool IsJoined { get; init; }

    /// <summary>Gets what to do if the setting is missing; null if it can be.</summary>
    public string? Requirement { get; init; }

    /// <summary>Gets the name of a setting that makes this one optional; null for none.</summary>
    public string? Alternative { get; init; }

    /// <summary>Reads a value that was given.</summary>
    /// <param name="given">The value and where it comes from.</param>
    /// <param name="values">Receives the value.</param>
    /// <param name="report">Receives problems and notices.</param>
    public abstract void Read(GivenSetting given, SettingValues values, ConfigurationReport report);
}

/// <summary>A setting that has an effect.</summary>
/// <param name="name">The name of the flag, without dashes in front.</param>
/// <param name="form">The form of the values.</param>
/// <param name="defaultValue">The value when none is given.</param>
internal class Setting<T>(string name, SettingForm<T> form, T defaultValue)
    : Setting(name, typeof(T) == typeof(bool)), IDescribedSetting
{
    public T Default { get; } = defaultValue;

    /// <inheritdoc/>
    public required string Group { get; init; }

    /// <inheritdoc/>
    public required string DefaultText { get; init; }

    /// <inheritdoc/>
    public required string Help { get; init; }

    /// <summary>Reads a value, unless a source that takes precedence has one.</summary>
    public override void Read(GivenSetting given, SettingValues values, ConfigurationReport report)
    {
        if (values.HasOther(this, given.Source))
        {
            return;
        }

        if (form.Parse(given, out var value) is { } problem)
        {
            report.Refuse($"{given} {problem}.");
        }
        else if (!values.TryAdd(this, value, given, out var other))
        {
            report.Refuse($"{given} and {other} are the same setting with different values; keep one of them.");
        }
    }
}
