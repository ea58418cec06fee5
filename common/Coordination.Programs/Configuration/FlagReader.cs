namespace Coordination.Programs;

/// <summary>A flag that prints a text instead of running a program.</summary>
internal enum FlagRequest
{
    /// <summary><c>--help</c>.</summary>
    Help,

    /// <summary><c>--version</c>.</summary>
    Version,
}

/// <summary>
/// Reads the flags of a command line.
/// The next word is the value of a switch only if it is <c>true</c> or <c>false</c>, and never if it is another flag.
/// </summary>
internal sealed class FlagReader
{
    private readonly SettingTable _table;
    private readonly List<GivenSetting> _given = [];

    private FlagReader(SettingTable table) => _table = table;

    /// <summary>The flags that are settings, in their order.</summary>
    public IReadOnlyList<GivenSetting> Given => _given;

    public string? ConfigFile { get; private set; }

    public FlagRequest? Request { get; private set; }

    public static FlagReader Read(IReadOnlyList<string> arguments, SettingTable table, ConfigurationReport report)
    {
        var flags = new FlagReader(table);
        foreach (var (text, name, value) in FlagWord.Split(arguments, flags.TakesNextWord).TakeWhile(_ => flags.Request is null))
        {
            if (name is null)
            {
                report.Refuse($"'{text}' is not a flag; every flag begins with --, and a switch takes its value as --name=false.");
            }
            else if (value is null && flags.NeedsValue(name))
            {
                report.Refuse($"{text} needs a value; write {text}=VALUE.");
            }
            else
            {
                flags.Add(name, value ?? "true");
            }
        }

        return flags;
    }

    private bool NeedsValue(string name) => name == SettingTable.ConfigFile || _table.Find(name) is { IsBoolean: false };

    private bool TakesNextWord(string name, string next) => NeedsValue(name)
        ? FlagWord.FindName(next) is not { } other || (other != SettingTable.ConfigFile && _table.Find(other) is null)
        : next is "true" or "false";

    private void Add(string name, string value)
    {
        switch (name)
        {
            case "h" or "help":
                Request = FlagRequest.Help;
                break;
            case "version":
                Request = FlagRequest.Version;
                break;
            case SettingTable.ConfigFile:
                ConfigFile = value;
                break;
            default:
                AddSetting(new GivenSetting(SettingSource.Flag, $"--{name}", name, value));
                break;
        }
    }

    private void AddSetting(GivenSetting given)
    {
        var earlier = _table.Find(given.Name) is { IsJoined: true } ? _given.FindIndex(other => other.Name == given.Name) : -1;
        if (earlier >= 0)
        {
            _given[earlier] = given with { Text = $"{_given[earlier].Text},{given.Text}" };
        }
        else
        {
            _given.Add(given);
        }
    }
}
