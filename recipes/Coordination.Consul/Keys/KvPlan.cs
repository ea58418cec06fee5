using System.Collections.Immutable;

namespace Coordination.Consul;

/// <summary>
/// Applies the operations of a transaction in memory, one after another, to the keys that were read for it. The result is what the store
/// has to write, which can change each key only once. It makes no calls. Not thread-safe.
/// </summary>
internal sealed class KvPlan
{
    public const string InvalidSession = "invalid session";

    private readonly IReadOnlyDictionary<Key, KeyValue> _stored;
    private readonly Dictionary<string, KvEntry?> _entries;
    private readonly Dictionary<Key, bool> _lockKeys = [];
    private readonly Dictionary<string, KvEntry> _unchanged = [];

    /// <summary>Each function gets the stored entries of all trees, which are read together with the commit.</summary>
    private readonly List<Func<IEnumerable<KvEntry>, IEnumerable<KvEntry>>> _results = [];

    /// <summary>The written entries; null for a deleted one.</summary>
    private ImmutableDictionary<string, KvEntry?> _written = ImmutableDictionary<string, KvEntry?>.Empty;
    private ImmutableList<string> _deletedTrees = [];

    /// <param name="operations">The operations.</param>
    /// <param name="stored">The keys of their entries, sessions and lock delays.</param>
    /// <param name="entries">Their entries.</param>
    public KvPlan(IReadOnlyList<KvOperation> operations, IReadOnlyDictionary<Key, KeyValue> stored, IEnumerable<KvEntry> entries)
    {
        _stored = stored;
        _entries = entries.ToDictionary(static entry => entry.Key, static KvEntry? (entry) => entry);
        for (var i = 0; i < operations.Count; i++)
        {
            if (Apply(operations[i]) is { } error)
            {
                Errors.Add((i, error));
            }
        }
    }

    /// <summary>Gets the operations that have failed. After a failure, nothing may be written.</summary>
    public List<(int Operation, string Text)> Errors { get; } = [];

    /// <summary>Gets the entries whose writes changed nothing. As in Consul, they keep their index.</summary>
    public IReadOnlyDictionary<string, KvEntry> Unchanged => _unchanged;

    public IEnumerable<Operation> GetWrites()
    {
        KvEntry[] puts = [.. _written.Values.OfType<KvEntry>().OrderBy(static entry => KvLayout.ValueOf(entry.Key))];
        return
        [
            .. _deletedTrees.Distinct().SelectMany(tree => RangesAround(KvLayout.TreeOf(tree), puts))
                .Select(static gap => Operation.DeleteRange(gap)),
            .. _written.Where(static pair => pair.Value is null).Select(static pair => Operation.DeleteRange(KvLayout.RangeOf(pair.Key))),
            .. puts.SelectMany(Put),
            .. _lockKeys.Select(static pair => pair.Value ? Operation.Put(pair.Key, default) : Operation.Delete(pair.Key)),
        ];
    }

    /// <summary>Returns the results after the commit.</summary>
    /// <param name="trees">The entries of all <c>get-tree</c> operations before the commit.</param>
    /// <param name="revision">The revision of the commit.</param>
    public KvEntry[] GetResults(IEnumerable<KvEntry> trees, long revision) =>
    [
        .. _results.SelectMany(result => result(trees)).Select(entry => entry is { ModifyIndex: 0 } && _written.ContainsKey(entry.Key)
            ? entry with { ModifyIndex = revision, CreateIndex = entry.CreateIndex == 0 ? revision : entry.CreateIndex }
            : entry),
    ];

    /// <summary>Returns why an operation fails; null if it succeeds.</summary>
    private string? Apply(KvOperation operation)
    {
        var (key, session) = (operation.Key, operation.Session);
        var entry = _entries.GetValueOrDefault(key);
        var attributes = entry?.Attributes ?? KvAttributes.None;
        var hasIndex = entry is { ModifyIndex: > 0 } && (ulong)entry.ModifyIndex == operation.Index;
        return operation.Verb switch
        {
            KvVerb.Set => Write(operation, entry, attributes),
            KvVerb.Cas when hasIndex || (entry is null && operation.Index == 0) => Write(operation, entry, attributes),
            KvVerb.Cas => $"failed to set key \"{key}\", index is stale",
            KvVerb.Lock when !_stored.ContainsKey(SessionLayout.TimerOf(session)) => $"{InvalidSession} \"{session}\"",
            KvVerb.Lock when attributes.Session == session => Write(operation, entry, attributes),
            KvVerb.Lock when attributes.Session is not null => $"failed to lock key \"{key}\", lock is already held",
            KvVerb.Lock when _stored.ContainsKey(SessionLayout.DelayOf(key)) => $"failed to lock key \"{key}\" due to lock delay",
            KvVerb.Lock => Write(operation, entry, attributes with { Session = session, LockIndex = attributes.LockIndex + 1 }),
            KvVerb.Unlock when attributes.Session == session => Write(operation, entry, attributes with { Session = null }),
            KvVerb.Unlock => $"failed to unlock key \"{key}\", lock isn't held, or is held by another session",
            KvVerb.Get or KvVerb.CheckIndex or KvVerb.CheckSession when entry is null => $"key \"{key}\" doesn't exist",
            KvVerb.Get or KvVerb.GetOrEmpty => Return(entry ?? new KvEntry(key, default, attributes, 0, 0)),
            KvVerb.GetTree => ReturnTree(key),
            KvVerb.CheckIndex when !hasIndex => $"failed index check for key \"{key}\", its modify index is {entry.ModifyIndex}",
            KvVerb.CheckSession when (attributes.Session ?? "") != session => $"failed session check for key \"{key}\"",
            KvVerb.CheckIndex or KvVerb.CheckSession => Return(entry with { Value = default }),
            KvVerb.CheckNotExists => entry is null ? null : $"key \"{key}\" exists",
            KvVerb.DeleteCas when entry is not null && !hasIndex => $"failed to delete key \"{key}\", index is stale",
            KvVerb.DeleteTree => DeleteTree(key),
            _ => Change(key, null),
        };
    }

    private string? Write(KvOperation operation, KvEntry? before, KvAttributes attributes)
    {
        if (attributes.Session != before?.Attributes.Session)
        {
            _lockKeys[SessionLayout.LockOf(operation.Session, operation.Key)] = attributes.Session is not null;
        }

        var entry = new KvEntry(operation.Key, operation.Value, attributes with { Flags = operation.Flags }, before?.CreateIndex ?? 0, 0);
        if (before is { ModifyIndex: > 0 } && before with { ModifyIndex = 0 } == entry)
        {
            _unchanged[operation.Key] = before;
            return Return(before with { Value = default });
        }

        return Change(operation.Key, entry) ?? Return(entry with { Value = default });
    }

    private string? Change(string key, KvEntry? entry)
    {
        _entries[key] = entry;
        _unchanged.Remove(key);
        _written = _written.SetItem(key, entry);
        return null;
    }

    private string? DeleteTree(string prefix)
    {
        string[] keys = [.. _entries.Keys.Where(key => IsIn(key, prefix))];
        Array.ForEach(keys, key => _entries.Remove(key));
        Array.ForEach(keys, key => _unchanged.Remove(key));
        _written = _written.RemoveRange(keys);
        _deletedTrees = _deletedTrees.Add(prefix);
        return null;
    }

    private string? Return(KvEntry entry)
    {
        _results.Add(_ => [entry]);
        return null;
    }

    private string? ReturnTree(string prefix)
    {
        var (written, deleted) = (_written, _deletedTrees);
        _results.Add(stored => stored
            .Where(entry => IsIn(entry.Key, prefix) && !written.ContainsKey(entry.Key) && !deleted.Exists(tree => IsIn(entry.Key, tree)))
            .Concat(written.Values.OfType<KvEntry>().Where(entry => IsIn(entry.Key, prefix)))
            .OrderBy(static entry => (Key)entry.Key));
        return null;
    }

    private IEnumerable<Operation> Put(KvEntry entry)
    {
        yield return Operation.Put(KvLayout.ValueOf(entry.Key), entry.Value);
        var key = KvLayout.AttributesOf(entry.Key);
        if (entry.Attributes != KvAttributes.None)
        {
            yield return Operation.Put(key, entry.Attributes.ToValue());
        }
        else if (_stored.ContainsKey(key))
        {
            yield return Operation.Delete(key);
        }
    }

    /// <summary>Returns the parts of a tree between the entries that are written after its deletion.</summary>
    private static IEnumerable<KeyRange> RangesAround(KeyRange tree, KvEntry[] puts)
    {
        var start = tree.Start;
        foreach (var kept in puts.Select(static entry => KvLayout.RangeOf(entry.Key)).Where(range => tree.Contains(range.Start)))
        {
            if (start < kept.Start)
            {
                yield return KeyRange.Between(start, kept.Start);
            }

            start = kept.End;
        }

        yield return KeyRange.Between(start, tree.End);
    }

    private static bool IsIn(string key, string prefix) => key.StartsWith(prefix, StringComparison.Ordinal);
}
