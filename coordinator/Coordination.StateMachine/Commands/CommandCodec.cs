using System.Buffers;
using System.Text;
using Coordination.Serialization;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Leases;
using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Partitions;

namespace Coordination.StateMachine.Commands;

/// <summary>
/// Encodes commands for the replicated log: a version byte, the caller in version 2, a kind byte, and the fields. This is part of the disk
/// format, so a change needs a new version, and old versions stay readable. Decoding rejects malformed bytes.
/// </summary>
public static class CommandCodec
{
    private const byte Version = 1;
    private const byte VersionWithCaller = 2;
    private const int NestingMax = 64;

    /// <summary>Appends the command to <paramref name="output"/>.</summary>
    public static void Encode(Command command, IBufferWriter<byte> output)
    {
        ArgumentNullException.ThrowIfNull(command);
        ArgumentNullException.ThrowIfNull(output);
        var writer = new FieldWriter(output);
        Write(ref writer, command.Caller);
        switch (command)
        {
            case PutCommand put:
                Write(ref writer, put.Put);
                break;
            case DeleteRangeCommand delete:
                Write(ref writer, delete.Delete);
                break;
            case TxnCommand txn:
                Write(ref writer, txn.Txn, txn.IgnoresQuota ? CommandKind.TxnIgnoringQuota : CommandKind.Txn);
                break;
            case CompactCommand compact:
                writer.WriteByte((byte)CommandKind.Compact);
                writer.WriteInt64(compact.Revision);
                break;
            case LeaseGrantCommand grant:
                Write(ref writer, grant);
                break;
            case LeaseRevokeCommand revoke:
                writer.WriteByte((byte)CommandKind.LeaseRevoke);
                writer.WriteFixed64((ulong)revoke.Id);
                break;
            case LeaseCheckpointCommand checkpoint:
                Write(ref writer, checkpoint);
                break;
            case AlarmCommand alarm:
                writer.WriteByte((byte)CommandKind.Alarm);
                writer.WriteByte((byte)alarm.Action);
                writer.WriteFixed64(alarm.Member);
                writer.WriteByte((byte)alarm.Kind);
                break;
            case MetadataWriteCommand metadata:
                writer.WriteByte((byte)CommandKind.MetadataWrite);
                MetadataWriteCodec.Write(ref writer, metadata);
                break;
            case PartitionCommand partition:
                PartitionCommandCodec.Write(ref writer, partition);
                break;
            case SharedLeaseCommand lease:
                SharedLeaseCodec.Write(ref writer, lease);
                break;
            default:
                throw new ArgumentException($"{command.GetType().Name} has no encoding.", nameof(command));
        }

        writer.Flush();
    }

    /// <summary>Reads a command. Values are slices of <paramref name="source"/>, which must not change afterwards.</summary>
    /// <exception cref="FormatException">The bytes are not a command of a known version.</exception>
    public static Command Decode(ReadOnlyMemory<byte> source)
    {
        var reader = new FieldReader(source);
        var caller = reader.ReadByte() switch
        {
            Version => null,
            VersionWithCaller => ReadCaller(ref reader),
            var other => throw new FormatException(
                $"The command has version {other}; this program knows the versions {Version} and {VersionWithCaller}."),
        };
        var kind = (CommandKind)reader.ReadByte();
        Command command = kind switch
        {
            CommandKind.Put => new PutCommand(ReadPut(ref reader)),
            CommandKind.DeleteRange => new DeleteRangeCommand(ReadDelete(ref reader)),
            CommandKind.Txn => new TxnCommand(ReadTxn(ref reader, 0)),
            CommandKind.TxnIgnoringQuota => new TxnCommand(ReadTxn(ref reader, 0)) { IgnoresQuota = true },
            CommandKind.Compact => new CompactCommand(reader.ReadInt64()),
            CommandKind.LeaseGrant => ReadGrant(ref reader, hasOwner: false),
            CommandKind.OwnedLeaseGrant => ReadGrant(ref reader, hasOwner: true),
            CommandKind.LeaseGrantIgnoringQuota => ReadGrant(ref reader, hasOwner: false) with { IgnoresQuota = true },
            CommandKind.OwnedLeaseGrantIgnoringQuota => ReadGrant(ref reader, hasOwner: true) with { IgnoresQuota = true },
            CommandKind.LeaseRevoke => new LeaseRevokeCommand((long)reader.ReadFixed64()),
            CommandKind.LeaseCheckpoint => ReadCheckpoint(ref reader),
            CommandKind.Alarm => new AlarmCommand((AlarmAction)reader.ReadByte(), reader.ReadFixed64(), (AlarmKind)reader.ReadByte()),
            CommandKind.MetadataWrite => MetadataWriteCodec.Read(ref reader),
            >= CommandKind.DelegatePrefix and <= CommandKind.AdoptPrefix => PartitionCommandCodec.Read(kind, ref reader),
            (>= CommandKind.RetireWithKeys and <= CommandKind.RaiseRevision) or CommandKind.JoinPart =>
                PartitionCommandCodec.Read(kind, ref reader),
            >= CommandKind.LeaseAttach and <= CommandKind.RevocationsFinished => SharedLeaseCodec.Read(kind, ref reader),
            _ => throw new FormatException($"There is no command of kind {(byte)kind}."),
        };
        if (reader.Remaining > 0)
        {
            throw new FormatException($"Bytes follow after the end of the {kind} command.");
        }

        return caller is null ? command : command with { Caller = caller };
    }

    private static void Write(ref FieldWriter writer, CommandCaller? caller)
    {
        if (caller is null)
        {
            writer.WriteByte(Version);
            return;
        }

        writer.WriteByte(VersionWithCaller);
        writer.WriteBytes(Encoding.UTF8.GetBytes(caller.User));
        writer.WriteUInt64(caller.Changes);
    }

    private static CommandCaller ReadCaller(ref FieldReader reader) =>
        new(Encoding.UTF8.GetString(reader.ReadBytes().Span), reader.ReadUInt64());

    private static void Write(ref FieldWriter writer, Operation operation)
    {
        switch (operation)
        {
            case PutOperation put:
                writer.WriteByte((byte)CommandKind.Put);
                writer.WriteBytes(put.Key);
                writer.WriteBytes(put.Value.Span);
                writer.WriteFixed64((ulong)put.Lease);
                writer.WriteByte((byte)((put.ReturnPrevious ? 1 : 0) | (put.IgnoreValue ? 2 : 0) | (put.IgnoreLease ? 4 : 0)));
                break;
            case DeleteRangeOperation delete:
                writer.WriteByte((byte)CommandKind.DeleteRange);
                writer.WriteRange(delete.Range);
                writer.WriteBool(delete.ReturnPrevious);
                break;
            case RangeOperation range:
                Write(ref writer, range);
                break;
            case TxnOperation txn:
                Write(ref writer, txn, CommandKind.Txn);
                break;
            default:
                throw new ArgumentException($"{operation.GetType().Name} has no encoding.", nameof(operation));
        }
    }

    private static void Write(ref FieldWriter writer, RangeOperation range)
    {
        writer.WriteByte((byte)CommandKind.Range);
        writer.WriteRange(range.Range);
        writer.WriteInt64(range.Revision);
        writer.WriteInt64(range.Limit);
        writer.WriteByte((byte)range.Order);
        writer.WriteByte((byte)range.Target);
        writer.WriteBool(range.KeysOnly);
        writer.WriteBool(range.CountOnly);
        writer.WriteInt64(range.MinModRevision);
        writer.WriteInt64(range.MaxModRevision);
        writer.WriteInt64(range.MinCreateRevision);
        writer.WriteInt64(range.MaxCreateRevision);
    }

    private static void Write(ref FieldWriter writer, TxnOperation txn, CommandKind kind)
    {
        writer.WriteByte((byte)kind);
        writer.WriteCount(txn.Comparisons.Count);
        for (var i = 0; i < txn.Comparisons.Count; i++)
        {
            var comparison = txn.Comparisons[i];
            writer.WriteRange(comparison.Range);
            writer.WriteInt64((long)comparison.Target);
            writer.WriteInt64((long)comparison.Result);
            writer.WriteInt64(comparison.Number);
            writer.WriteBytes(comparison.Value.Span);
        }

        Write(ref writer, txn.Success);
        Write(ref writer, txn.Failure);
    }

    private static void Write(ref FieldWriter writer, IReadOnlyList<Operation> operations)
    {
        if (operations is KeyWrites compact)
        {
            KeyWritesCodec.Write(ref writer, compact);
            return;
        }

        writer.WriteCount(operations.Count);
        for (var i = 0; i < operations.Count; i++)
        {
            Write(ref writer, operations[i]);
        }
    }

    private static void Write(ref FieldWriter writer, LeaseGrantCommand grant)
    {
        writer.WriteByte((byte)(grant switch
        {
            { Owner: null, IgnoresQuota: false } => CommandKind.LeaseGrant,
            { Owner: null } => CommandKind.LeaseGrantIgnoringQuota,
            { IgnoresQuota: false } => CommandKind.OwnedLeaseGrant,
            _ => CommandKind.OwnedLeaseGrantIgnoringQuota,
        }));
        writer.WriteFixed64((ulong)grant.Id);
        writer.WriteInt64(grant.TtlSeconds);
        if (grant.Owner is { } owner)
        {
            writer.WriteBytes(Encoding.UTF8.GetBytes(owner.Application));
            writer.WriteInt64(owner.LeasesMax);
        }
    }

    private static void Write(ref FieldWriter writer, LeaseCheckpointCommand checkpoint)
    {
        writer.WriteByte((byte)CommandKind.LeaseCheckpoint);
        writer.WriteCount(checkpoint.Remaining.Count);
        foreach (var lease in checkpoint.Remaining)
        {
            writer.WriteFixed64((ulong)lease.Id);
            writer.WriteInt64(lease.Seconds);
        }
    }

    private static PutOperation ReadPut(ref FieldReader reader, KeyRange compared = default)
    {
        var key = reader.ReadKey(compared.Start);
        var value = reader.ReadBytes();
        var lease = (long)reader.ReadFixed64();
        var flags = reader.ReadByte();
        return flags < 8
            ? new PutOperation(key, value, lease, (flags & 1) != 0, (flags & 2) != 0, (flags & 4) != 0)
            : throw new FormatException($"A put has no flags {flags}.");
    }

    private static DeleteRangeOperation ReadDelete(ref FieldReader reader, KeyRange compared = default) =>
        new(reader.ReadRange(compared), reader.ReadBool());

    private static RangeOperation ReadRange(ref FieldReader reader) => new(reader.ReadRange())
    {
        Revision = reader.ReadInt64(),
        Limit = reader.ReadInt64(),
        Order = (SortOrder)reader.ReadByte(),
        Target = (SortTarget)reader.ReadByte(),
        KeysOnly = reader.ReadBool(),
        CountOnly = reader.ReadBool(),
        MinModRevision = reader.ReadInt64(),
        MaxModRevision = reader.ReadInt64(),
        MinCreateRevision = reader.ReadInt64(),
        MaxCreateRevision = reader.ReadInt64(),
    };

    private static TxnOperation ReadTxn(ref FieldReader reader, int depth)
    {
        if (depth > NestingMax)
        {
            throw new FormatException($"Transactions are nested more than {NestingMax} deep.");
        }

        var comparisons = reader.ReadCount() is > 0 and var count ? new Comparison[count] : [];
        for (var i = 0; i < comparisons.Length; i++)
        {
            comparisons[i] = new Comparison(
                reader.ReadRange(), (CompareTarget)reader.ReadInt64(), (CompareResult)reader.ReadInt64(), reader.ReadInt64(),
                reader.ReadBytes());
        }

        // Most transactions write the key that they compare, and can share its array.
        var compared = comparisons.Length > 0 ? comparisons[0].Range : default;
        var success = (IReadOnlyList<Operation>?)(depth == 0 && comparisons.Length == 0 ? KeyWritesCodec.TryRead(ref reader) : null)
            ?? ReadOperations(ref reader, depth, compared);
        return new TxnOperation(comparisons, success, ReadOperations(ref reader, depth, compared));
    }

    private static Operation[] ReadOperations(ref FieldReader reader, int depth, KeyRange compared)
    {
        var operations = reader.ReadCount() is > 0 and var count ? new Operation[count] : [];
        for (var i = 0; i < operations.Length; i++)
        {
            var kind = (CommandKind)reader.ReadByte();
            operations[i] = kind switch
            {
                CommandKind.Put => ReadPut(ref reader, compared),
                CommandKind.DeleteRange => ReadDelete(ref reader, compared),
                CommandKind.Range => ReadRange(ref reader),
                CommandKind.Txn => ReadTxn(ref reader, depth + 1),
                _ => throw new FormatException($"There is no operation of kind {(byte)kind}."),
            };
        }

        return operations;
    }

    private static LeaseGrantCommand ReadGrant(ref FieldReader reader, bool hasOwner) => new((long)reader.ReadFixed64(), reader.ReadInt64())
    {
        Owner = hasOwner ? new LeaseOwner(Encoding.UTF8.GetString(reader.ReadBytes().Span), reader.ReadInt64()) : null,
    };

    private static LeaseCheckpointCommand ReadCheckpoint(ref FieldReader reader)
    {
        var remaining = new LeaseRemaining[reader.ReadCount()];
        for (var i = 0; i < remaining.Length; i++)
        {
            remaining[i] = new LeaseRemaining((long)reader.ReadFixed64(), reader.ReadInt64());
        }

        return new LeaseCheckpointCommand(remaining);
    }
}
