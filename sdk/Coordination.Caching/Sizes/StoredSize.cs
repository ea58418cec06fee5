namespace Coordination.Caching;

/// <summary>
/// Estimates what writes take of the store. A member keeps keys and leases in memory, of which it has much less than disk space, so they
/// count more than values.
/// </summary>
internal static class StoredSize
{
    /// <summary>The smallest limit that options may have.</summary>
    public const long LimitMin = 64 * 1024;

    /// <summary>The default limit of the caches and the rate limits.</summary>
    public const long LimitDefault = 128 * 1024 * 1024;

    public const string Rule = "StoreBytesMax must be at least 65536";

    /// <summary>Returns the size of a new key with its lease, its first value, and its later deletion.</summary>
    public static long OfKey(Key key, int valueLength) => 2048 + (8L * key.Bytes.Length) + valueLength;

    /// <summary>Returns the size of another value of an existing key.</summary>
    public static long OfChange(Key key, int valueLength) => 128L + key.Bytes.Length + valueLength;
}
