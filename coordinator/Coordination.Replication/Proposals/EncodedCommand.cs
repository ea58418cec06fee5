using System.Buffers;
using Coordination.Raft.Identity;
using Coordination.StateMachine.Commands;

namespace Coordination.Replication.Proposals;

/// <summary>
/// An encoded command that every replica can decode. Only such commands enter the log: a replica that cannot decode an entry stops, and so
/// does every other member of the group.
/// </summary>
internal readonly struct EncodedCommand
{
    /// <summary>A larger buffer is not kept, because each thread of the pool would have one.</summary>
    private const int KeptBytesMax = 256 << 10;

    [ThreadStatic]
    private static ArrayBufferWriter<byte>? _buffer;

    private EncodedCommand(ReadOnlyMemory<byte> bytes, Command command) => (Bytes, Command) = (bytes, command);

    /// <summary>Gets the bytes, which never change.</summary>
    public ReadOnlyMemory<byte> Bytes { get; }

    /// <summary>Gets what the bytes say, so that they need not be decoded again to apply them. Its values are slices of them.</summary>
    public Command Command { get; }

    /// <summary>Encodes a command for the log of <paramref name="partition"/>.</summary>
    public static EncodedCommand From(PartitionId partition, Command command)
    {
        // An exception can end an encoding at any byte, so the buffer is emptied before each use, not after it.
        var buffer = _buffer ??= new ArrayBufferWriter<byte>(1024);
        buffer.ResetWrittenCount();
        CommandCodec.Encode(command, buffer);
        _buffer = buffer.Capacity <= KeptBytesMax ? buffer : null;
        return From(CommandMemory.Copy(partition, buffer.WrittenSpan));
    }

    /// <summary>Checks an encoded command, whose bytes must not change any more.</summary>
    /// <exception cref="FormatException">The bytes are not a command.</exception>
    public static EncodedCommand From(ReadOnlyMemory<byte> bytes) => new(bytes, CommandCodec.Decode(bytes));
}
