using Coordination.Serialization;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Store;

namespace Coordination.StateMachine.Partitions;

/// <summary>Encodes and decodes the kind and the fields of a <see cref="PartitionCommand"/> for <see cref="CommandCodec"/>.</summary>
internal static class PartitionCommandCodec
{
    public static void Write(ref FieldWriter writer, PartitionCommand command)
    {
        switch (command)
        {
            case DelegatePrefixCommand given:
                writer.WriteByte((byte)CommandKind.DelegatePrefix);
                writer.WriteBytes(given.Prefix);
                writer.WriteUInt64(given.Target);
                writer.WriteInt64(given.Adoptions);
                break;
            case DelegationFinishedCommand finished:
                writer.WriteByte((byte)CommandKind.DelegationFinished);
                writer.WriteBytes(finished.Prefix);
                writer.WriteUInt64(finished.Target);
                break;
            case ReceiveCommand receive:
                writer.WriteByte((byte)CommandKind.Receive);
                writer.WriteInt64(receive.Chunk);
                Write(ref writer, receive.Keys);
                break;
            case ServeCommand serve:
                writer.WriteByte((byte)CommandKind.Serve);
                writer.WriteInt64(serve.Revision);
                DelegationCodec.Write(ref writer, serve.Inner);
                break;
            case RetireCommand:
                writer.WriteByte((byte)CommandKind.Retire);
                break;
            case AdoptPrefixCommand adopt:
                writer.WriteByte((byte)CommandKind.AdoptPrefix);
                writer.WriteBytes(adopt.Prefix);
                writer.WriteUInt64(adopt.From);
                writer.WriteInt64(adopt.Revision);
                DelegationCodec.Write(ref writer, adopt.Inner);
                break;
            case RetireWithKeysCommand retire:
                writer.WriteByte((byte)CommandKind.RetireWithKeys);
                writer.WriteInt64(retire.BytesMax);
                break;
            case JoinCommand join:
                writer.WriteByte((byte)CommandKind.Join);
                WriteFields(ref writer, join);
                break;
            case JoinPartCommand part:
                writer.WriteByte((byte)CommandKind.JoinPart);
                WriteFields(ref writer, part);
                break;
            case RaiseRevisionCommand raise:
                writer.WriteByte((byte)CommandKind.RaiseRevision);
                writer.WriteInt64(raise.From);
                writer.WriteInt64(raise.Revision);
                break;
            default:
                throw new ArgumentException($"{command.GetType().Name} has no encoding.", nameof(command));
        }
    }

    public static PartitionCommand Read(CommandKind kind, ref FieldReader reader) => kind switch
    {
        CommandKind.DelegatePrefix => new DelegatePrefixCommand(reader.ReadBytes().ToArray(), reader.ReadUInt32(), reader.ReadInt64()),
        CommandKind.DelegationFinished => new DelegationFinishedCommand(reader.ReadBytes().ToArray(), reader.ReadUInt32()),
        CommandKind.Receive => new ReceiveCommand(reader.ReadInt64(), ReadKeys(ref reader)),
        CommandKind.Serve => new ServeCommand(reader.ReadInt64(), DelegationCodec.Read(ref reader)),
        CommandKind.Retire => new RetireCommand(),
        CommandKind.AdoptPrefix => new AdoptPrefixCommand(
            reader.ReadBytes().ToArray(), reader.ReadUInt32(), reader.ReadInt64(), DelegationCodec.Read(ref reader)),
        CommandKind.RetireWithKeys => new RetireWithKeysCommand(reader.ReadInt64()),
        CommandKind.Join => ReadJoin(ref reader),
        CommandKind.JoinPart => ReadJoinPart(ref reader),
        CommandKind.RaiseRevision => new RaiseRevisionCommand(reader.ReadInt64(), reader.ReadInt64()),
        _ => throw new FormatException($"There is no command of kind {(byte)kind} about partitions."),
    };

    public static void WriteFields(ref FieldWriter writer, JoinPartCommand part)
    {
        WriteFields(ref writer, part.Part);
        writer.WriteInt64(part.First);
        writer.WriteInt64(part.Total);
    }

    public static JoinPartCommand ReadJoinPart(ref FieldReader reader)
    {
        var part = ReadJoin(ref reader);
        var first = reader.ReadInt64();
        var total = reader.ReadInt64();
        return total is > 0 and <= int.MaxValue && first >= 0 && first <= total - part.Keys.Count
            ? new JoinPartCommand(part, (int)first, (int)total)
            : throw new FormatException("A part of a join has more keys than the whole join.");
    }

    private static void WriteFields(ref FieldWriter writer, JoinCommand join)
    {
        writer.WriteBytes(join.Prefix);
        writer.WriteUInt64(join.From);
        writer.WriteInt64(join.Revision);
        Write(ref writer, join.Keys);
    }

    private static JoinCommand ReadJoin(ref FieldReader reader) =>
        new(reader.ReadBytes().ToArray(), reader.ReadUInt32(), reader.ReadInt64(), ReadKeys(ref reader));

    private static void Write(ref FieldWriter writer, IReadOnlyList<StoredVersion> keys)
    {
        writer.WriteCount(keys.Count);
        foreach (var key in keys)
        {
            writer.WriteInt64(key.Revision.Main);
            writer.WriteUInt64((ulong)key.Revision.Sub);
            writer.WriteBytes(key.Key.Span);
            writer.WriteBytes(key.Value.Span);
            writer.WriteInt64(key.CreateRevision);
            writer.WriteInt64(key.Version);
            writer.WriteFixed64((ulong)key.Lease);
        }
    }

    private static StoredVersion[] ReadKeys(ref FieldReader reader)
    {
        var keys = new StoredVersion[reader.ReadCount()];
        for (var i = 0; i < keys.Length; i++)
        {
            keys[i] = ReadKey(ref reader);
        }

        return keys;
    }

    /// <summary>Checks the fields, because they are stored unchanged: the key exists, and was not created after its last change.</summary>
    private static StoredVersion ReadKey(ref FieldReader reader)
    {
        var main = reader.ReadInt64();
        var sub = reader.ReadUInt64();
        var key = reader.ReadBytes();
        var value = reader.ReadBytes();
        var create = reader.ReadInt64();
        var version = reader.ReadInt64();
        return sub <= int.MaxValue && key.Length > 0 && version > 0 && create > 0 && create <= main
            ? new StoredVersion(new Revision(main, (int)sub), key, value, create, version, (long)reader.ReadFixed64())
            : throw new FormatException("The fields of a received key contradict each other.");
    }
}
