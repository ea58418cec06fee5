using System.Buffers.Binary;

namespace Coordination.Replication.Space;

/// <summary>The disk space for which a replica waits.</summary>
/// <param name="Partition">The replica's partition.</param>
/// <param name="IsForSnapshot">Whether it is for a snapshot of the leader. Otherwise it is for the changes of a committed entry.</param>
/// <param name="MissingBytes">The additional free space that the replica needs.</param>
public sealed record DiskShortage(uint Partition, bool IsForSnapshot, long MissingBytes)
{
    private const int PayloadBytes = 1 + sizeof(long);

    /// <summary>Decodes the report of another member; null if it is malformed.</summary>
    internal static DiskShortage? Decode(uint partition, ReadOnlySpan<byte> payload) =>
        payload.Length >= PayloadBytes ? new(partition, payload[0] != 0, BinaryPrimitives.ReadInt64LittleEndian(payload[1..])) : null;

    /// <summary>Encodes a report for the peer protocol, without the partition.</summary>
    internal byte[] Encode()
    {
        var payload = new byte[PayloadBytes];
        payload[0] = IsForSnapshot ? (byte)1 : (byte)0;
        BinaryPrimitives.WriteInt64LittleEndian(payload.AsSpan(1), MissingBytes);
        return payload;
    }
}
