using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Coordination.Recipes;

/// <summary>A part of the work of a sharded service, which this process owns. Thread-safe.</summary>
public sealed class Shard
{
    internal Shard(int index, int count, Leadership leadership) => (Index, Count, Leadership) = (index, count, leadership);

    /// <summary>Gets the number of this shard, from 0 to <see cref="Count"/> minus 1.</summary>
    public int Index { get; }

    /// <summary>Gets the number of all shards of the service.</summary>
    public int Count { get; }

    /// <summary>Gets the leadership of this shard's election, for fenced writes. The service disposes it when the work has ended.</summary>
    public Leadership Leadership { get; }

    /// <summary>
    /// Returns the shard of a key: the first four bytes of the SHA-256 hash of its UTF-8 text, as an unsigned big-endian number, modulo the
    /// count. Unlike <see cref="string.GetHashCode()"/>, the result is the same in every process and release.
    /// </summary>
    /// <param name="key">The key, such as the id of a customer.</param>
    /// <param name="count">The number of all shards.</param>
    public static int IndexOf(string key, int count)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        return (int)(BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(key))) % (uint)count);
    }

    /// <summary>Returns whether a key belongs to this shard; see <see cref="IndexOf"/>.</summary>
    /// <param name="key">The key, such as the id of a customer.</param>
    public bool Contains(string key) => IndexOf(key, Count) == Index;
}
