using System.Text.Json;
using System.Text.Json.Serialization;
using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Contexts;

/// <summary>The saved contexts. They can contain passwords, so only its owner may read the file.</summary>
/// <param name="Current">The name of the context that commands use by default; null for none.</param>
/// <param name="Contexts">The values of the flags of each context.</param>
internal sealed record ContextFile(string? Current, Dictionary<string, Dictionary<string, string>> Contexts)
{
    public static string DefaultPath => Environment.GetEnvironmentVariable("COORDCTL_CONTEXTS") is { Length: > 0 } path
        ? Path.GetFullPath(path)
        : Path.Combine(ConfigurationFolder, "coordctl", "contexts.json");

    private static string ConfigurationFolder =>
        Environment.GetFolderPath(Environment.SpecialFolder.ApplicationData, Environment.SpecialFolderOption.DoNotVerify);

    /// <summary>Reads the file. A missing one has no contexts.</summary>
    /// <exception cref="CommandException">The file is damaged, or other users have access to it.</exception>
    public static ContextFile Read(string path)
    {
        if (!File.Exists(path))
        {
            return new ContextFile(null, []);
        }

        if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(path) & PrivateFile.GroupAndOthers) != 0)
        {
            throw new CommandException(ExitCode.Error, $"Other users have access to the contexts. Run: chmod 600 {path}");
        }

        var file = StoredJson.Find(File.ReadAllBytes(path), ContextJson.Default.ContextFile);
        return file?.Contexts?.Values.All(static flags => flags?.Values.All(static value => value is not null) == true) == true
            ? file
            : throw new CommandException(ExitCode.Error, $"The contexts in {path} cannot be read. Correct or delete the file.");
    }

    /// <exception cref="CommandException">There is no such context.</exception>
    public Dictionary<string, string> Get(string name) => Contexts.GetValueOrDefault(name)
        ?? throw new CommandException(ExitCode.Error, $"There is no context '{name}'. 'coordctl context list' shows all.");

    /// <summary>Replaces the file atomically.</summary>
    public void Write(string path)
    {
        PrivateFile.CreateDirectory(Path.GetDirectoryName(path)!);
        var next = $"{path}.{Environment.ProcessId}";
        try
        {
            using (var file = PrivateFile.Create(next))
            {
                JsonSerializer.Serialize(file, this, ContextJson.Default.ContextFile);
                file.Flush(flushToDisk: true);
            }

            File.Move(next, path, overwrite: true);
        }
        finally
        {
            File.Delete(next);
        }
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, WriteIndented = true)]
[JsonSerializable(typeof(ContextFile))]
internal sealed partial class ContextJson : JsonSerializerContext;
