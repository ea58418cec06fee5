using Coordination.StateMachine.Access;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.Replication.Leases;

/// <summary>
/// Shows in the log why a lease ends. The marks use only fields that 0.3.0 reads, and change no result
/// (docs/adr/0060-timelines-beside-the-store.md). No client can write them, because their caller is the server.
/// </summary>
public static class LeaseEndMarks
{
    private static readonly KeyRange NoteKey = KeyRange.OfKey("\0lease-end"u8);

    /// <summary>Returns the revocation of a lease that has expired.</summary>
    public static LeaseRevokeCommand Expire(long lease) => new(lease) { Caller = CommandCaller.Server };

    /// <summary>Returns whether a revocation is from <see cref="Expire"/>.</summary>
    public static bool IsExpiry(LeaseRevokeCommand revocation) => revocation is { Caller.User.Length: 0 };

    /// <summary>Returns a transaction without operations, whose only comparison carries a note for the next revocation.</summary>
    public static TxnCommand WriteNote(ReadOnlyMemory<byte> note) =>
        new(new TxnOperation([new Comparison(NoteKey, CompareTarget.Value, CompareResult.Equal, 0, note)], [], []))
        {
            Caller = CommandCaller.Server,
        };

    /// <summary>Returns the note of a command from <see cref="WriteNote"/>; empty for all other commands.</summary>
    public static ReadOnlyMemory<byte> FindNote(Command command) =>
        command is TxnCommand { Caller.User.Length: 0, Txn: { Comparisons: [var note], Success.Count: 0, Failure.Count: 0 } }
        && note.Range.Start.AsSpan().SequenceEqual(NoteKey.Start)
            ? note.Value
            : default;
}
