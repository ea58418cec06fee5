using System.Text;
using Coordination.Applications;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.StateMachine.Applications;

/// <summary>
/// An application as its role describes it. No command's result depends on this class, so releases can differ in the records that
/// they know. Immutable and thread-safe.
/// </summary>
public sealed class StoredApplication
{
    private readonly long?[] _limits = new long?[Enum.GetValues<BudgetKind>().Length];
    private readonly KeyRangeSet _writable;
    private readonly Func<IEnumerable<StoredApplication>> _all;

    /// <param name="role">The application's role.</param>
    /// <param name="all">All applications. It is enumerated later.</param>
    internal StoredApplication(StoredRole role, Func<IEnumerable<StoredApplication>> all)
    {
        Name = role.Name[ApplicationRole.NamePrefix.Length..];
        foreach (var permission in role.Permissions.Where(static one => one.RangeEnd.Length == 0))
        {
            var key = Encoding.UTF8.GetString(permission.Key);
            IsEvicted |= key == ApplicationRole.EvictedKey;
            if (key.StartsWith(ApplicationRole.BudgetPrefix, StringComparison.Ordinal)
                && Budget.Find(key[ApplicationRole.BudgetPrefix.Length..]) is var (kind, limit))
            {
                // While a budget is changed, the role has the old record and the new one.
                _limits[(int)kind] = Math.Min(limit, _limits[(int)kind] ?? limit);
            }
        }

        _writable = KeyRangeSet.Of(role.Permissions.Where(static one => one.Allows(PermissionKind.Write)).Select(static one => one.Range));
        _all = all;
    }

    /// <summary>Gets the name.</summary>
    public string Name { get; }

    /// <summary>Gets a value that indicates whether members refuse all its requests.</summary>
    public bool IsEvicted { get; }

    /// <summary>Gets the keys that its role may write, in order.</summary>
    public IReadOnlyList<KeyRange> Writable => _writable.Ranges;

    /// <summary>Gets the sum of <c>bytes</c> of it and of all applications that it shares keys with; null if one has no limit.</summary>
    public long? SharedBytesMax => Sharers.Aggregate(
        FindLimit(BudgetKind.Bytes),
        static (sum, other) => (sum, other.FindLimit(BudgetKind.Bytes)) is ({ } first, { } second) && first <= long.MaxValue - second
            ? first + second
            : null);

    private StoredApplication[] Sharers =>
        field ??= [.. _all().Where(other => other != this && other._writable.Intersect(_writable).Any())];

    private KeyRangeSet Shared => field ??= KeyRangeSet.Of(Sharers.SelectMany(other => other._writable.Intersect(_writable)));

    /// <summary>Returns the limit of a budget; null if it has none.</summary>
    public long? FindLimit(BudgetKind kind) => _limits[(int)kind];

    /// <summary>Returns whether both this application and another one may write a key.</summary>
    public bool Shares(ReadOnlySpan<byte> key) => Shared.Contains(key);

    /// <summary>Returns whether the writable ranges of two applications overlap.</summary>
    public bool SharesKeysWith(StoredApplication other) => Sharers.Contains(other);

    /// <summary>Measures the existing keys that it may write, and the part that another application may write, too.</summary>
    /// <param name="locate">Divides a range by the views that have its keys. A part without a view is not counted.</param>
    public (long All, long Shared) Measure(Func<KeyRange, IEnumerable<(StoreView? View, KeyRange Range)>> locate)
    {
        return (SizeOf(Writable), SizeOf(Shared.Ranges));

        long SizeOf(IEnumerable<KeyRange> ranges) =>
            ranges.SelectMany(locate).Sum(static part => part.View?.Index.Measure(part.Range, needsBytes: true).Bytes ?? 0);
    }
}
