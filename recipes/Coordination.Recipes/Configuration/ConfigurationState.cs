using System.Text.Json;
using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>The state of a document: its newest and current versions, and the gray release.</summary>
/// <param name="Last">The number of the newest version.</param>
/// <param name="Current">The number of the current version; 0 for none.</param>
/// <param name="Gray">The gray release; null for none.</param>
internal sealed partial record ConfigurationState(long Last, long Current, GrayRelease? Gray)
{
    private static readonly ConfigurationState None = new(0, 0, null);

    /// <summary>Gets the value of <see cref="Last"/> when the keys were set back from a backup; null if they never were.</summary>
    public long? Restored { get; init; }

    /// <summary>Reads the state from its key. Without the key there is no current version.</summary>
    /// <exception cref="JsonException">The value cannot be read. The message names the key, the reason, and what to write.</exception>
    public static ConfigurationState Read(KeyValue? key)
    {
        if (key is null)
        {
            return None;
        }

        try
        {
            var state = RecipesJson.Reader.Read<ConfigurationState>(key.Value.Bytes);
            return state.Gray is not { Labels: null }
                ? state
                : throw new JsonException("gray has no labels; write them, such as \"labels\": {\"zone\": [\"eu\"]}.");
        }
        catch (JsonException failure)
        {
            throw new JsonException($"The configuration in {key.Key} cannot be read: {failure.Message}", failure);
        }
    }

    /// <summary>Reads the state from its key. Logs a warning and returns null if it cannot be read.</summary>
    public static ConfigurationState? FindReadable(KeyValue key, ILogger logger)
    {
        try
        {
            return Read(key);
        }
        catch (JsonException failure)
        {
            Log.Unreadable(logger, failure.Message);
            return null;
        }
    }

    /// <summary>Returns the number of the version for an instance with these labels.</summary>
    public long VersionFor(IReadOnlyDictionary<string, string> labels) =>
        Gray is not null && Gray.Labels.All(label => labels.TryGetValue(label.Key, out var value) && label.Value.Contains(value))
            ? Gray.Version
            : Current;

    internal static partial class Log
    {
        [LoggerMessage(Level = LogLevel.Warning, Message = "{Reason} The previous version stays in use until the document is corrected.")]
        public static partial void Unreadable(ILogger logger, string reason);

        [LoggerMessage(
            Level = LogLevel.Warning,
            Message = "The configuration in {Key} was deleted or lost. The previous version stays in use until another one is published.")]
        public static partial void Missing(ILogger logger, Key key);
    }
}

/// <summary>A version for some of the instances.</summary>
/// <param name="Version">The number of the version.</param>
/// <param name="Labels">The required labels of an instance, with their accepted values.</param>
internal sealed record GrayRelease(long Version, IReadOnlyDictionary<string, IReadOnlyList<string>> Labels);
