using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>
/// The keys of the states of one service. A state has its <i>plain</i> key, or a key in one of the <i>shards</i>. No escaped name of a
/// grain type begins with <c>%s</c> or <c>%w</c>, so the keys cannot collide.
/// </summary>
/// <param name="Prefix">The beginning of all these keys, with a slash at the end.</param>
internal sealed record StateKeys(string Prefix)
{
    /// <summary>The greatest number of shards.</summary>
    public const int ShardsMax = 64;

    /// <summary>Gets the key whose value is the number of shards. It is missing until shards are used, and then never changes.</summary>
    public Key ShardCount { get; } = $"{Prefix}%shards";

    /// <summary>Gets the beginning of all keys that are not plain keys.</summary>
    public string Reserved => $"{Prefix}%shard";

    /// <summary>Returns the shard of a grain. Stored states depend on this function, so it must never change.</summary>
    public static int ShardOf(GrainId grain, int shards)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(Encoding.UTF8.GetBytes(ProviderStore.NameOf(grain)), hash);
        return (int)(BinaryPrimitives.ReadUInt32BigEndian(hash) % shards);
    }

    /// <summary>Returns the key of a state in a shard, or its plain key if the shard is null.</summary>
    public Key KeyOf(GrainId grain, string stateName, int? shard) =>
        $"{(shard is { } number ? PrefixOf(number) : Prefix)}{ProviderStore.NameOf(grain)}/{EscapedName.Escape(stateName)}";

    public string PrefixOf(int shard) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}%shard{shard}/");

    /// <summary>
    /// Returns the marker of <see cref="StateTransactions"/>. That of a shard must be in its partition. That of the plain keys is beside
    /// them, because scripts expect only states below their prefix.
    /// </summary>
    public Key MarkerOf(int? shard) =>
        shard is { } number ? $"{PrefixOf(number)}%writes" : $"{Prefix[..^(ProviderStore.States.Length + 1)]}writes";

    /// <summary>Returns the key with which a running process announces that it supports shards.</summary>
    public Key AnnouncementOf(string member) => $"{Prefix}%shards-known/{EscapedName.Escape(member)}";

    /// <summary>Reads the number of shards; 0 if none are used.</summary>
    /// <exception cref="OrleansException">The key has an invalid value.</exception>
    public async Task<int> ReadShardCountAsync(KeyValueClient store, CancellationToken cancellationToken)
    {
        if ((await store.GetAsync(ShardCount, cancellationToken: cancellationToken).ConfigureAwait(false)).KeyValue is not { } found)
        {
            return 0;
        }

        return int.TryParse(found.Value.Bytes.Span, NumberStyles.None, CultureInfo.InvariantCulture, out var shards)
            && shards is > 0 and <= ShardsMax
            ? shards
            : throw new OrleansException($"The key {ShardCount} must have the number of shards, from 1 to {ShardsMax}. Restore its value.");
    }
}
