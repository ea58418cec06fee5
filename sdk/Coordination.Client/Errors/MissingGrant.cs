namespace Coordination.Client;

/// <summary>Names the grant of <c>coordctl app</c> that permits a refused request of a recipe.</summary>
internal static class MissingGrant
{
    private static readonly string[] Suffixes = [".holders", ".succession", ".delay", ".entered"];
    private static readonly string[] QueueFolders = ["ready", "delayed", "claims", "attempts", "dead", "reasons", "notes"];

    /// <summary>Returns the text to append to the refusal; empty unless one grant covers all keys of the request.</summary>
    public static string Describe(IReadOnlyList<string> keys, bool isWrite)
    {
        var grants = keys.Select(key => Find(key.TrimEnd('\0').Split('/'), isWrite)).ToList();
        return grants.MinBy(static grant => grant.Length) is { Length: > 0 } widest
            && grants.TrueForAll(grant => $"{grant}/".StartsWith($"{widest}/", StringComparison.Ordinal))
                ? $"; an application needs the grant '{widest}'"
                : "";
    }

    /// <summary>Returns the grant for a key that is split at its slashes; empty if no recipe or integration has such keys.</summary>
    public static string Find(string[] parts, bool isWrite) => parts switch
    {
        ["services", ""] when !isWrite => "discover *",
        ["services", [not '.', ..] service, _, ..] => $"{(isWrite ? "register" : "discover")} {service}",
        ["locks", .., var marker] when marker.EndsWith(".delay", StringComparison.Ordinal) => $"lock {WithoutSuffix(parts[1..])}",
        ["locks", [_, ..], _, ..] => $"lock {WithoutSuffix(parts[1..^1])}",
        ["elections", [_, ..], _, ..] => $"campaign {WithoutSuffix([.. parts[1..^1].TakeWhile(static part => part != ".shards")])}",
        ["jobs", [_, ..], _, ..] => $"job {string.Join('/', parts[1..^1])}",
        ["queues", [_, ..] queue, _, ..] =>
            $"queue {string.Join('/', parts[2..^1].TakeWhile(static part => !QueueFolders.Contains(part)).Prepend(queue))}",
        ["config", [_, ..] document, _, ..] when !isWrite => $"config {document}",
        ["topics", _, ..] => $"{(isWrite ? "write" : "read")} topics/*",
        ["orleans", [_, ..] service, _, ..] => $"write orleans/{service}/*",
        ["data-protection" or "cache" or "output-cache" or "rate-limits" or "signalr", _, ..] => $"write {parts[0]}/*",
        _ => "",
    };

    private static string WithoutSuffix(string[] parts)
    {
        var name = string.Join('/', parts);
        return Array.Find(Suffixes, suffix => name.EndsWith(suffix, StringComparison.Ordinal)) is { } found ? name[..^found.Length] : name;
    }
}
