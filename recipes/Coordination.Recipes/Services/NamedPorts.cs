using System.Collections.ObjectModel;
using System.Globalization;
using System.Text.Json;

namespace Coordination.Recipes;

/// <summary>Validates and parses the named ports of instances. Names are case-insensitive, as in DNS and URLs.</summary>
internal static class NamedPorts
{
    public const string NameRule = "up to 62 letters, digits and hyphens";

    /// <summary>With its underscore, a name must fit into a label of DNS.</summary>
    private const int NameLengthMax = 62;

    public static IReadOnlyDictionary<string, int> None => ReadOnlyDictionary<string, int>.Empty;

    public static bool IsName(string name) =>
        name.Length is > 0 and <= NameLengthMax && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter == '-');

    /// <summary>Returns a message for the first invalid port; null if all are valid.</summary>
    public static string? FindError(IEnumerable<KeyValuePair<string, int>> ports)
    {
        HashSet<string> names = new(StringComparer.OrdinalIgnoreCase);
        return ports.Select(port => !IsName(port.Key) ? $"The port name '{port.Key}' must have {NameRule}."
            : port.Value is < 1 or > ushort.MaxValue ? $"The port '{port.Key}' must be a number from 1 to 65535."
            : !names.Add(port.Key) ? $"Two ports have the name '{port.Key}'."
            : null).FirstOrDefault(static error => error is not null);
    }

    /// <summary>Returns the instance with a named port as its main one; null if it has no port with that name.</summary>
    public static ServiceInstance? FindAt(ServiceInstance instance, string name) =>
        instance.Ports.FirstOrDefault(port => port.Key.Equals(name, StringComparison.OrdinalIgnoreCase)) is { Key: not null } found
            ? instance with { Port = found.Value }
            : null;

    /// <summary>
    /// Reads the field of a stored instance. Earlier releases ignored it, so programs may use it for something else. Therefore a mistake
    /// leaves the instance usable, without the invalid ports.
    /// </summary>
    /// <param name="field">The field; null if it is missing.</param>
    /// <param name="error">The first mistake; null for none.</param>
    public static IReadOnlyDictionary<string, int> Read(JsonElement? field, out string? error)
    {
        if (field is not { ValueKind: JsonValueKind.Object } stored)
        {
            error = field is null || field.Value.GetRawText() == "[]" ? null : "Write them as an object, such as {\"grpc\": 5001}.";
            return None;
        }

        List<KeyValuePair<string, int>> ports = [.. stored.EnumerateObject().Select(static port => KeyValuePair.Create(
            port.Name,
            int.TryParse(port.Value.ToString(), NumberStyles.Integer, CultureInfo.InvariantCulture, out var read) ? read : 0))];
        error = FindError(ports);
        return ports.Where(static port => FindError([port]) is null).DistinctBy(static port => port.Key, StringComparer.OrdinalIgnoreCase)
            .ToDictionary(StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>Returns the field for ports; the earlier field if it has the same ones.</summary>
    public static JsonElement? Write(IReadOnlyDictionary<string, int> ports, JsonElement? before) =>
        Read(before, out _).SequenceEqual(ports) ? before
        : ports.Count == 0 ? null
        : JsonSerializer.SerializeToElement(ports, RecipesJson.Default.IReadOnlyDictionaryStringInt32);
}
