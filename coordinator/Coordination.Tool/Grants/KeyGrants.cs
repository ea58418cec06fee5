using Coordination.Client;

namespace Coordination.Tool.Grants;

/// <summary>Finds the grant for a key. It keeps only the first part of a name, because the later parts are usually ids.</summary>
internal static class KeyGrants
{
    /// <summary>Returns the grant; null for the keys that the proxy and <c>coordctl</c> use, and for those that need none.</summary>
    /// <param name="pattern">A key, or a prefix with a final asterisk.</param>
    /// <param name="isWrite">Whether it is written.</param>
    public static string? Find(string pattern, bool isWrite)
    {
        // A grant cannot contain these characters, so it covers the prefix before them.
        var plain = string.Concat(pattern.TakeWhile(static c => c is not ('*' or '\uFFFD') && !char.IsWhiteSpace(c) && !char.IsControl(c)));
        pattern = plain == pattern ? pattern : $"{plain}*";
        var verb = isWrite ? "write" : "read";
        return pattern.Split('/') switch
        {
            [""] or ["proxy" or "coordination", _, ..] or ["config", "proxy", ..] or ["services", ['.', ..], ..] => null,
            [var folder, ..] when folder.StartsWith("services-", StringComparison.Ordinal) => null,
            ["services", _, ..] or ["locks" or "elections" or "queues" or "jobs" or "config", "*"] when !isWrite => null,
            ["config-readers", "config", var name, _, ..] => name == "proxy" ? null : $"config {name}",
            ["locks" or "elections" or "queues" or "jobs" or "config" or "services" or "orleans" or "", var name]
                when !name.EndsWith(".delay", StringComparison.Ordinal) => $"{verb} {pattern}",
            [var folder, var name, ..] when MissingGrant.Find([folder, name, ""], isWrite) is { Length: > 0 } grant => grant,
            [("config" or "") and var folder, var name, _, ..] => $"{verb} {folder}/{name}/*",
            [var folder, _, ..] => $"{verb} {folder}/*",
            _ => $"{verb} {pattern}",
        };
    }
}
