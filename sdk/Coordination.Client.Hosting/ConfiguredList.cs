using System.Runtime.CompilerServices;
using Microsoft.Extensions.Configuration;

namespace Coordination.Client.Hosting;

/// <summary>
/// Reads a list of addresses from the last configuration source that has it. .NET merges the lists of all sources, which would mix the
/// addresses of a development cluster with those of production.
/// </summary>
internal static class ConfiguredList
{
    /// <summary>Returns the items of an array, or of a text with commas; null if no source has the list.</summary>
    public static string[]? Find(IConfigurationSection section)
    {
        if (FindRoot(section) is not { } root)
        {
            // The order of the sources is unknown. A text usually comes from a variable, and an array from a file.
            return Split([section.Value]) ?? Split([.. section.GetChildren().Select(static child => child.Value)]);
        }

        return root.Providers.Reverse().Select(source => Find(source, section.Path)).FirstOrDefault(static list => list is not null);
    }

    private static string[]? Find(IConfigurationProvider source, string path)
    {
        if (source is ChainedConfigurationProvider chained)
        {
            return Find(chained.Configuration.GetSection(path));
        }

        // An image can set the array's variables, and its deployment the text.
        if (source.TryGet(path, out var list) && !string.IsNullOrWhiteSpace(list))
        {
            return Split([list]);
        }

        var keys = source.GetChildKeys([], path).Select(key => ConfigurationPath.Combine(path, key)).Prepend(path);
        return Split([.. keys.Select(key => source.TryGet(key, out var text) ? text : null)]);
    }

    private static string[]? Split(string?[] texts) => texts.All(static text => text is null)
        ? null
        : string.Join(',', texts).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static IConfigurationRoot? FindRoot(IConfigurationSection section)
    {
        try
        {
            return section is ConfigurationSection known ? GetRoot(known) : null;
        }
        catch (MissingFieldException)
        {
            return null;
        }
    }

    /// <summary>Applications pass only a section, and no public member leads from there to the sources.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_root")]
    private static extern ref IConfigurationRoot GetRoot(ConfigurationSection section);
}
