using System.Buffers.Binary;

namespace Coordination.Replication.Health;

/// <summary>What a member reports to the others while any member has a problem. Its format is a part of the peer protocol.</summary>
/// <param name="HasProblem">Whether the member asks the others for their reports.</param>
/// <param name="HasLeader">Whether it knows the leader of partition 0.</param>
/// <param name="WasBypassed">Whether its disk or its links were much slower than those of the others a short time ago.</param>
/// <param name="DiskLatency">The duration of its latest disk operations, including one that has not ended.</param>
/// <param name="Peers">The members that it is connected to, and receives reports from.</param>
public sealed record HealthReport(bool HasProblem, bool HasLeader, bool WasBypassed, TimeSpan DiskLatency, IReadOnlyList<ulong> Peers)
{
    private const int CountOffset = 1 + sizeof(uint);

    /// <summary>Gets a value that indicates whether it asks for reports in the name of a member that has a problem.</summary>
    public bool RelaysProblem { get; init; }

    /// <summary>Gets a value that indicates whether messages of another member have recently arrived slowly.</summary>
    public bool IsCongested { get; init; }

    /// <summary>Gets a value that indicates whether it leads a partition whose entries wait long for a majority.</summary>
    public bool IsSlowLeader { get; init; }

    /// <summary>Gets a value that indicates whether the data of another member have been arriving slowly for some time.</summary>
    public bool HasSlowSenders { get; init; }

    /// <summary>Gets its peers with a full or stalled disk, for members that lack a link to them. Earlier releases name none.</summary>
    public IReadOnlyList<ulong> BadDisks { get; init; } = [];

    /// <summary>Decodes a report; null if it is invalid. Further flags and bytes are left to later releases.</summary>
    internal static HealthReport? Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < CountOffset || ReadList(bytes[CountOffset..]) is not { } peers)
        {
            return null;
        }

        var latency = TimeSpan.FromMilliseconds(BinaryPrimitives.ReadUInt32LittleEndian(bytes[1..]));
        return new HealthReport((bytes[0] & 1) != 0, (bytes[0] & 2) != 0, (bytes[0] & 4) != 0, latency, peers)
        {
            RelaysProblem = (bytes[0] & 8) != 0,
            IsCongested = (bytes[0] & 16) != 0,
            IsSlowLeader = (bytes[0] & 32) != 0,
            HasSlowSenders = (bytes[0] & 64) != 0,
            BadDisks = ReadList(bytes[(CountOffset + SizeOf(peers.Length))..]) ?? [],
        };
    }

    internal byte[] Encode()
    {
        var disksOffset = CountOffset + SizeOf(Peers.Count);
        var bytes = new byte[disksOffset + (BadDisks.Count == 0 ? 0 : SizeOf(BadDisks.Count))];
        bytes[0] = (byte)((HasProblem ? 1 : 0) | (HasLeader ? 2 : 0) | (WasBypassed ? 4 : 0)
            | (RelaysProblem ? 8 : 0) | (IsCongested ? 16 : 0) | (IsSlowLeader ? 32 : 0) | (HasSlowSenders ? 64 : 0));
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(1), uint.CreateSaturating(DiskLatency.TotalMilliseconds));
        WriteList(bytes.AsSpan(CountOffset), Peers);
        if (BadDisks.Count > 0)
        {
            WriteList(bytes.AsSpan(disksOffset), BadDisks);
        }

        return bytes;
    }

    private static int SizeOf(int members) => sizeof(ushort) + (members * sizeof(ulong));

    private static ulong[]? ReadList(ReadOnlySpan<byte> bytes)
    {
        if (!BinaryPrimitives.TryReadUInt16LittleEndian(bytes, out var count) || bytes.Length < SizeOf(count))
        {
            return null;
        }

        var members = new ulong[count];
        for (var i = 0; i < count; i++)
        {
            members[i] = BinaryPrimitives.ReadUInt64LittleEndian(bytes[SizeOf(i)..]);
        }

        return members;
    }

    private static void WriteList(Span<byte> bytes, IReadOnlyList<ulong> members)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(bytes, (ushort)members.Count);
        for (var i = 0; i < members.Count; i++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(bytes[SizeOf(i)..], members[i]);
        }
    }
}
