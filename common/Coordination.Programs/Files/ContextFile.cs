using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coordination.Programs;

/// <summary>The saved contexts of <c>coordctl</c>. They can contain passwords, so only its owner may read the file.</summary>
/// <param name="Current">The name of the context that commands use by default; null for none.</param>
/// <param name="Contexts">The values of the flags of each context.</param>
internal sealed record ContextFile(string? Current, Dictionary<string, Dictionary<string, string>> Contexts)
{
    /// <summary>The value of a context that is no flag: the certificate of a built-in CA, as in a connection setting.</summary>
    public const string Authority = "ca";

    public static string DefaultPath => Environment.GetEnvironmentVariable("COORDCTL_CONTEXTS") is { Length: > 0 } path
        ? Path.GetFullPath(path)
        : Path.Combine(ConfigurationFolder, "coordctl", "contexts.json");

    private static string ConfigurationFolder =>
        Environment.GetFolderPath(Environment.SpecialFolder.ApplicationData, Environment.SpecialFolderOption.DoNotVerify);

    /// <summary>Reads the file. A missing one has no contexts.</summary>
    /// <exception cref="IOException">The file is damaged, or other users have access to it.</exception>
    public static ContextFile Read(string path)
    {
        if (!File.Exists(path))
        {
            return new ContextFile(null, []);
        }

        if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(path) & PrivateFile.GroupAndOthers) != 0)
        {
            throw new IOException($"Other users have access to the contexts. Run: chmod 600 {path}");
        }

        var file = Parse(File.ReadAllBytes(path));
        return file?.Contexts?.Values.All(static flags => flags?.Values.All(static value => value is not null) == true) == true
            ? file
            : throw new IOException($"The contexts in {path} cannot be read. Correct or delete the file.");
    }

    /// <summary>Adds or replaces a context. The first one becomes the current one.</summary>
    public ContextFile With(string name, Dictionary<string, string> context) =>
        new(Contexts.Count == 0 ? name : Current, new Dictionary<string, Dictionary<string, string>>(Contexts) { [name] = context });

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

    private static ContextFile? Parse(byte[] content)
    {
        try
        {
            return JsonSerializer.Deserialize(content, ContextJson.Default.ContextFile);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, WriteIndented = true)]
[JsonSerializable(typeof(ContextFile))]
internal sealed partial class ContextJson : JsonSerializerContext;
