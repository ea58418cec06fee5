namespace Coordination.Programs;

/// <summary>
/// Reads the configuration of a program: the command line, the environment and a configuration file. All problems are reported together.
/// </summary>
/// <param name="table">The settings of the program.</param>
/// <param name="create">Creates the configuration. The result counts only if the report has no problems.</param>
internal sealed class CommandLineReader<TOptions>(SettingTable table, Func<SettingValues, ConfigurationReport, TOptions> create)
{
    /// <summary>Gets the output of <c>--help</c>.</summary>
    public required Func<string> Help { get; init; }

    /// <summary>Gets the output of <c>--version</c>.</summary>
    public required Func<string> Version { get; init; }

    /// <summary>Gets the reader of configuration files.</summary>
    public ConfigurationFile File { get; init; } = new(table);

    /// <summary>
    /// Gets a value that indicates whether a configuration file replaces flags and environment, as in etcd. Otherwise, it has the values
    /// that neither of them has.
    /// </summary>
    public bool FileReplacesOthers { get; init; }

    /// <summary>Reads a configuration.</summary>
    /// <param name="arguments">The command line, without the name of the program.</param>
    /// <param name="environment">All environment variables.</param>
    /// <param name="readFile">
    /// Reads a file; throws <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/> when it cannot.
    /// </param>
    public CommandLineResult<TOptions> Read(
        IReadOnlyList<string> arguments, IReadOnlyDictionary<string, string> environment, Func<string, string> readFile)
    {
        var report = new ConfigurationReport();
        var flags = FlagReader.Read(arguments, table, report);
        if (flags.Request is { } request)
        {
            return new CommandLineResult<TOptions>.Show(request == FlagRequest.Help ? Help() : Version());
        }

        var path = flags.ConfigFile ?? environment.GetValueOrDefault(table.EnvironmentName(SettingTable.ConfigFile), string.Empty);
        var values = new SettingValues();
        ReadSettings(FindGiven(path, flags.Given, environment, readFile, report), values, report);
        var options = create(values, report);
        return report.Problems.Count > 0
            ? new CommandLineResult<TOptions>.Refuse(report.Message())
            : new CommandLineResult<TOptions>.Run(options, report.Notices);
    }

    /// <summary>Returns all given values, ordered by precedence.</summary>
    private List<GivenSetting> FindGiven(
        string path, IReadOnlyList<GivenSetting> flags, IReadOnlyDictionary<string, string> environment, Func<string, string> readFile,
        ConfigurationReport report)
    {
        if (path.Length == 0)
        {
            return [.. flags, .. table.ReadEnvironment(environment, report)];
        }

        if (!FileReplacesOthers)
        {
            return [.. flags, .. table.ReadEnvironment(environment, report), .. File.Read(path, readFile, report)];
        }

        var ignored = flags.Concat(table.ReadEnvironment(environment, new ConfigurationReport())).Select(static given => given.Label);
        foreach (var label in ignored.Distinct())
        {
            report.Note($"{label} has no effect, because the configuration file {path} replaces flags and environment.");
        }

        return [.. File.Read(path, readFile, report)];
    }

    private void ReadSettings(List<GivenSetting> given, SettingValues values, ConfigurationReport report)
    {
        foreach (var value in given)
        {
            if (table.Find(value.Name) is { } known)
            {
                known.Read(value, values, report);
            }
            else if (table.FindSimilar(value.Name) is { } meant)
            {
                report.Refuse($"{value.Label} is not a setting; did you mean {(value.Source == SettingSource.Flag ? "--" : "")}{meant}?");
            }
            else
            {
                report.Refuse($"{value.Label} is not a setting; correct or remove it (--help lists them all).");
            }
        }

        foreach (var setting in table.All.Where(static setting => setting.Requirement is not null))
        {
            if (!given.Exists(value => (value.Name == setting.Name && value.Text.Length > 0) || value.Name == setting.Alternative))
            {
                report.Refuse($"--{setting.Name} is missing: {setting.Requirement}.");
            }
        }
    }
}
