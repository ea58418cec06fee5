namespace Coordination.Programs;

/// <summary>The source of a value.</summary>
internal enum SettingSource
{
    /// <summary>The command line.</summary>
    Flag,

    /// <summary>An environment variable.</summary>
    Environment,

    /// <summary>The configuration file.</summary>
    File,

    /// <summary>An application that embeds the node.</summary>
    Application,
}

/// <summary>The value of a setting as the user wrote it.</summary>
/// <param name="Source">The source of the value.</param>
/// <param name="Label">The name that the user wrote, such as <c>--name</c> or <c>ETCD_NAME</c>.</param>
/// <param name="Name">The name of the flag.</param>
/// <param name="Text">The value.</param>
internal sealed record GivenSetting(SettingSource Source, string Label, string Name, string Text)
{
    /// <summary>
    /// Gets a value that indicates whether the text stands without quotes in a configuration file. Then numbers and booleans can have all
    /// forms of YAML.
    /// </summary>
    public bool IsPlain { get; init; }

    /// <summary>Replaces the passwords in a list of addresses, because errors end up in logs.</summary>
    public static string HidePasswords(string text) => string.Join(',', text.Split(',').Select(static address =>
    {
        var user = address.IndexOf("://", StringComparison.Ordinal) is >= 0 and var scheme ? scheme + "://".Length : 0;
        return address.IndexOf(':', user) is >= 0 and var colon && address.LastIndexOf('@') is var end && end > colon
            ? $"{address[..colon]}:***{address[end..]}"
            : address;
    }));

    /// <inheritdoc/>
    public override string ToString() => $"{Label}{(Source == SettingSource.File ? ": " : "=")}{HidePasswords(Text)}";
}
