using System.Text.Json;

namespace Coordination.Proxy;

/// <summary>
/// The key that lists what one configuration document protects. It is below the registry's prefix, so every proxy that can read the
/// instances receives it with them. Earlier releases ignore it, because it has no further slash.
/// </summary>
/// <param name="Revision">The revision of the document; null in a mark that an operator wrote.</param>
/// <param name="Paths">The protected paths.</param>
internal sealed record ProtectionMark(long? Revision, IReadOnlyList<ProtectedPath> Paths)
{
    public static ProtectionMark None { get; } = new(0, []);

    /// <summary>Gets the services whose access the document declares. Only for these does the mark replace paths that were lost.</summary>
    public IReadOnlyList<string>? Declared { get; init; }

    public static string KeyOf(string registryPrefix, string document) => $"{registryPrefix}.protected-{Uri.EscapeDataString(document)}";

    /// <summary>Reads a mark. An unreadable one counts as missing, which ends no protection that a proxy knows.</summary>
    public static ProtectionMark Read(KeyValue? key)
    {
        try
        {
            var mark = key is null ? null : JsonSerializer.Deserialize(key.Value.Bytes.Span, ProtectionJson.Default.ProtectionMark);
            return mark?.Paths?.All(static path => path is { Service: not null, Port: not null, Path: not null }) == true ? mark : None;
        }
        catch (JsonException)
        {
            return None;
        }
    }

    /// <summary>Updates the stored mark from the stored document. Writes nothing if it is up to date, or was never needed.</summary>
    /// <param name="root">The namespace of both.</param>
    /// <param name="registryPrefix">The key prefix of the registry.</param>
    /// <param name="document">The name of the document.</param>
    /// <param name="known">The paths that the caller remembers, and the store may have lost.</param>
    /// <param name="cancellationToken">Cancels the update.</param>
    /// <returns>The current mark.</returns>
    public static async Task<ProtectionMark> UpdateAsync(
        CoordinationNamespace root, string registryPrefix, string document, IReadOnlyList<ProtectedPath> known,
        CancellationToken cancellationToken)
    {
        var key = KeyOf(registryPrefix, document);
        while (true)
        {
            // The two can be in different partitions. The document is read last, so it is only older than the mark after a data loss.
            var stored = (await root.KeyValues.GetAsync(key, cancellationToken: cancellationToken)).KeyValue;
            var found = await NamedConfiguration.FollowAsync(root, document, cancellationToken).FirstAsync(cancellationToken);
            var before = Read(stored).Paths;
            var publication = await Publication.ReadAsync(root, found, cancellationToken);

            // What one reader only guesses must not close a service on the proxies that know better.
            publication = publication.IsHistoryKnown ? publication : publication with { InForce = null };
            var mark = new ProtectionMark(found.Revision, publication.Apply(before.Concat(known.Where(static path => !path.Uncertain))))
            {
                Declared = publication.Accepted is null ? null : [.. publication.GetDeclared().Order(StringComparer.Ordinal)],
            };
            var write = root.KeyValues.When(Condition.ModRevision(key, Comparison.Equal, stored?.ModRevision ?? 0))
                .Then(Operation.Put(key, JsonSerializer.SerializeToUtf8Bytes(mark, ProtectionJson.Default.ProtectionMark)));
            if (mark.Paths.ToHashSet().SetEquals(before) || (await write.CommitAsync(cancellationToken)).Succeeded)
            {
                return mark;
            }
        }
    }
}
