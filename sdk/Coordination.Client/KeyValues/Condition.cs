namespace Coordination.Client;

/// <summary>
/// A condition of a transaction, on one key or on every key of a range. For a missing key, the revisions, the version and the lease are 0,
/// and a condition on the value never holds. Immutable.
/// </summary>
public sealed class Condition
{
    private readonly KeyRange _range;
    private readonly Etcd.Compare _compare;
    private readonly bool _needsLease;

    private Condition(KeyRange range, Etcd.Compare compare, bool needsLease = false)
    {
        _range = range;
        _compare = compare;
        _needsLease = needsLease;
    }

    /// <summary>The key exists.</summary>
    /// <param name="key">The key.</param>
    public static Condition Exists(Key key) => CreateRevision(key, Comparison.Greater, 0);

    /// <summary>The key does not exist.</summary>
    /// <param name="key">The key.</param>
    public static Condition Missing(Key key) => CreateRevision(key, Comparison.Equal, 0);

    /// <summary>No key of the range exists.</summary>
    /// <param name="range">The keys.</param>
    public static Condition NoneOf(KeyRange range) => new(
        range, new Etcd.Compare { Target = Etcd.Compare.Types.CompareTarget.Create, CreateRevision = 0 });

    /// <summary>Compares the revision of the key's last change.</summary>
    /// <param name="key">The key.</param>
    /// <param name="comparison">The comparison.</param>
    /// <param name="revision">The revision; 0 for a missing key.</param>
    public static Condition ModRevision(Key key, Comparison comparison, long revision) => On(
        key, comparison, new Etcd.Compare { Target = Etcd.Compare.Types.CompareTarget.Mod, ModRevision = revision });

    /// <summary>Compares the revision of the key's creation.</summary>
    /// <param name="key">The key.</param>
    /// <param name="comparison">The comparison.</param>
    /// <param name="revision">The revision; 0 for a missing key.</param>
    public static Condition CreateRevision(Key key, Comparison comparison, long revision) => On(
        key, comparison, new Etcd.Compare { Target = Etcd.Compare.Types.CompareTarget.Create, CreateRevision = revision });

    /// <summary>Compares the number of the key's changes.</summary>
    /// <param name="key">The key.</param>
    /// <param name="comparison">The comparison.</param>
    /// <param name="version">The number; 0 for a missing key.</param>
    public static Condition Version(Key key, Comparison comparison, long version) => On(
        key, comparison, new Etcd.Compare { Target = Etcd.Compare.Types.CompareTarget.Version, Version = version });

    /// <summary>Compares the key's value, bytewise.</summary>
    /// <param name="key">The key.</param>
    /// <param name="comparison">The comparison.</param>
    /// <param name="value">The value.</param>
    public static Condition Value(Key key, Comparison comparison, Value value) => On(
        key, comparison, new Etcd.Compare { Target = Etcd.Compare.Types.CompareTarget.Value, Value = value.ToByteString() });

    /// <summary>The key is attached to a lease.</summary>
    /// <param name="key">The key.</param>
    /// <param name="lease">The lease; <see cref="LeaseId.None"/> for no lease.</param>
    public static Condition Lease(Key key, LeaseId lease) => On(
        key, Comparison.Equal, new Etcd.Compare { Target = Etcd.Compare.Types.CompareTarget.Lease, Lease = lease.Value });

    /// <summary>No key of the range has a lease.</summary>
    internal static Condition NoLeaseIn(KeyRange range) => new(
        range, new Etcd.Compare { Target = Etcd.Compare.Types.CompareTarget.Lease, Lease = 0 });

    /// <summary>This condition holds, and the key has a lease.</summary>
    internal Condition AndLeased() => new(_range, _compare, needsLease: true);

    internal Etcd.Compare[] ToProtocol(KeyPrefix prefix)
    {
        var compare = _compare.Clone();
        (compare.Key, compare.RangeEnd) = prefix.Add(_range);
        if (!_needsLease)
        {
            return [compare];
        }

        var leased = new Etcd.Compare(compare)
        {
            Target = Etcd.Compare.Types.CompareTarget.Lease,
            Result = Etcd.Compare.Types.CompareResult.NotEqual,
            Lease = 0,
        };
        return [compare, leased];
    }

    private static Condition On(Key key, Comparison comparison, Etcd.Compare compare)
    {
        compare.Result = (Etcd.Compare.Types.CompareResult)comparison;
        return new Condition(KeyRange.Of(key), compare);
    }
}
