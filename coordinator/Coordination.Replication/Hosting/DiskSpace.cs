using System.Numerics;
using Coordination.Raft.Log;
using Coordination.Raft.Messages;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Hosting;

/// <summary>
/// Decides whether the disk has space for a write. The node stops when its state cannot be written, so a part of the disk stays free for
/// commits that are only in memory, for the deletion of all keys, and for its own entries. Reading the free space takes a system call, so
/// the value is at most <see cref="AgeMax"/> old, less the bytes accepted since. Thread-safe.
/// </summary>
/// <param name="readFree">Reads the free space in bytes.</param>
/// <param name="readUnflushed">Reads the size of the commits that are only in memory.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The logger.</param>
internal sealed partial class DiskSpace(Func<long> readFree, Func<long> readUnflushed, TimeProvider time, ILogger logger)
{
    /// <summary>The space that clients' writes leave free.</summary>
    private const long ReservedBytes = 8L << 20;

    /// <summary>The space that all entries of the log leave free, for terms and votes. Without these, the member cannot vote.</summary>
    private const long ReservedForVotesBytes = 4L << 20;

    /// <summary>The space that the removal of history leaves free. It must also work when the log has taken all that it may.</summary>
    private const long ReservedInRemovalBytes = 2L << 20;

    /// <summary>The free space below which the node writes its state to disk more often, since that shortens the log.</summary>
    private const long ScarceBytes = 256L << 20;

    /// <summary>The space that a flush needs beyond the size of its commits.</summary>
    private const long ReservedInFlushBytes = 1L << 20;

    /// <summary>The size limit for small deletions, such as lock releases. They are accepted until the log is full.</summary>
    private const long SmallDeletionBytes = 256L << 10;

    private static readonly TimeSpan AgeMax = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromSeconds(10);

    private readonly long _ageMax = (long)(AgeMax.TotalSeconds * time.TimestampFrequency);
    private long _nextReading = long.MinValue;
    private long _freeBytes;
    private long _spareBytes;
    private long _deletionBytes;
    private long _acceptedBytes;
    private long _nextWarning = long.MinValue;
    private int _state;
    private int _usableLevel = FindLevel(ScarceBytes);

    /// <summary>Gets the clock.</summary>
    public TimeProvider Time => time;

    /// <summary>Gets the function that returns whether the log waits for space.</summary>
    public Func<bool> IsLogWaiting { get; init; } = static () => false;

    /// <summary>Gets the function that reads the size of the tombstones for all existing keys.</summary>
    public Func<long> ReadDeletionBytes { get; init; } = static () => 0;

    /// <inheritdoc cref="Storage.State.StoreMemory.UnflushedBytesMax"/>
    public long UnflushedBytesMax { get; init; }

    /// <summary>Gets or sets the action for a new <see cref="State"/>, on any thread. It must not block.</summary>
    public Action? Changed { get; set; }

    /// <summary>Gets or sets the action for when scarce usable space has halved or doubled, on any thread. It must not block.</summary>
    public Action? UsableChanged { get; set; }

    /// <summary>Gets a value that indicates whether the node must save space.</summary>
    public bool IsScarce
    {
        get
        {
            ReadIfOld();
            return Volatile.Read(ref _freeBytes) < ScarceBytes;
        }
    }

    /// <summary>Gets the space that clients' writes can still take.</summary>
    public long UsableBytes
    {
        get
        {
            ReadIfOld();
            return LastUsableBytes;
        }
    }

    /// <summary>Gets the <see cref="UsableBytes"/> as they were read last.</summary>
    public long LastUsableBytes => Math.Max(0, SpareBytes - ClientsReserveBytes);

    /// <summary>Gets a value that indicates whether pending writes could take all of the <see cref="LastUsableBytes"/>.</summary>
    public bool IsUsableScarce => Volatile.Read(ref _usableLevel) < FindLevel(ScarceBytes);

    /// <summary>
    /// Gets a value that indicates whether more compacted history can be removed. The deletions take space until the store is rewritten.
    /// </summary>
    public bool CanRemoveHistory => !IsScarce || ReadSpareBytes() >= ReservedInRemovalBytes;

    /// <summary>Gets a value that indicates whether an entry may not fit, so that <see cref="FindMissingToApply"/> must decide.</summary>
    public bool IsTight => IsScarce || LastState != DiskState.Free;

    /// <summary>Gets the state of the disk.</summary>
    public DiskState State
    {
        get
        {
            ReadIfOld();
            return LastState;
        }
    }

    /// <summary>Gets the <see cref="State"/> as it was read last, which may be long ago.</summary>
    public DiskState LastState => (DiskState)Volatile.Read(ref _state);

    /// <summary>Gets the space for tombstones as it was read last.</summary>
    public long DeletionRoomBytes => Math.Max(0, SpareBytes - ReservedForVotesBytes);

    private long SpareBytes => Volatile.Read(ref _spareBytes);

    /// <summary>Gets the space that clients' writes leave free. The end of a lease cannot be refused, and can delete all keys.</summary>
    private long ClientsReserveBytes => ReservedBytes + Volatile.Read(ref _deletionBytes);

    /// <summary>
    /// Returns whether the disk has space for a client's write. A write of 0 bytes fits as long as the log can grow: deletions make space.
    /// </summary>
    public bool TryUse(long bytes) => bytes == 0 ? !IsLogWaiting() : TryUse(bytes, isOfClient: true);

    /// <summary>
    /// Returns whether the log has space for the entries of a message, if it has some. Otherwise the replica must drop the message, as if
    /// the network had lost it. So it acknowledges nothing, and the entries do not pile up in memory. The leader sends them again.
    /// </summary>
    /// <param name="message">The message.</param>
    /// <param name="isApplyPaused">Whether earlier entries of the replica wait for space already.</param>
    public bool CanStore(Message message, bool isApplyPaused = false)
    {
        if (message is not AppendRequest { Entries.Length: > 0 } append || !(IsScarce || isApplyPaused))
        {
            return true;
        }

        long bytes = 0;
        var isAllEmpty = true;
        foreach (var entry in append.Entries.Span)
        {
            bytes += entry.SizeBytes;
            isAllEmpty &= entry.Kind == EntryKind.Empty;
        }

        // The empty entry of a new leader belongs to its election, like the votes. It serves no reads until a majority has stored it.
        return !IsLogWaiting() && (isAllEmpty || (!isApplyPaused && TryUse(bytes, isOfClient: false)));
    }

    /// <summary>Returns whether the disk has space for more data without using its reserve.</summary>
    public bool HasSpaceFor(long bytes) => bytes <= ReadSpareBytes() - ClientsReserveBytes;

    /// <summary>Returns <see cref="UsableBytes"/> from a new reading.</summary>
    public long ReadUsableBytes() => Math.Max(0, ReadSpareBytes() - ClientsReserveBytes);

    /// <summary>
    /// Returns whether tombstones of this size leave space for the compaction that removes them. They do, unless something else than
    /// clients' writes has taken the reserve.
    /// </summary>
    /// <param name="bytes">The size of the tombstones.</param>
    /// <param name="majorityRoomBytes">The <see cref="DeletionRoomBytes"/> that a majority of the members has.</param>
    public bool CanDelete(long bytes, long majorityRoomBytes = long.MaxValue)
    {
        if (bytes <= SmallDeletionBytes)
        {
            return true;
        }

        Read();
        var room = Math.Min(DeletionRoomBytes, majorityRoomBytes);
        if (bytes <= room)
        {
            return true;
        }

        if (time.GetTimestamp() is var now && now >= Volatile.Read(ref _nextWarning))
        {
            Volatile.Write(ref _nextWarning, now + (long)(WarningInterval.TotalSeconds * time.TimestampFrequency));
            LogNoDeletion(logger, (bytes >> 20) + 1, room >> 20);
        }

        return false;
    }

    /// <summary>Waits before the retry of an operation that has run out of disk space.</summary>
    public Task DelayRetryAsync() => Task.Delay(RetryDelay, time);

    /// <summary>Returns the space that is missing to receive a snapshot; 0 if it fits.</summary>
    public long FindMissingToReceive(long bytes) => Math.Max(0, bytes + ReservedForVotesBytes - ReadSpareBytes());

    /// <summary>
    /// Returns the space that is missing to commit changes of this size; 0 if the store can write them, or can keep them in memory.
    /// </summary>
    public long FindMissingToApply(long bytes)
    {
        var unflushed = readUnflushed() + bytes;
        return unflushed <= UnflushedBytesMax ? 0 : Math.Max(0, unflushed + (unflushed / 8) + ReservedInFlushBytes - readFree());
    }

    /// <summary>
    /// Called with the size of applied entries. The member that accepts writes knows this disk only from its reports, and fast writes
    /// could take the reserve between two regular readings.
    /// </summary>
    public void OnApplied(long bytes)
    {
        // The log has a copy, and so have the state and the reserve for deletions, each with a quarter more.
        if (LastState == DiskState.Free && Interlocked.Add(ref _acceptedBytes, 4 * bytes) > LastUsableBytes / 4)
        {
            Read();
        }
    }

    /// <summary>Called when files were deleted, so that the free space is read again.</summary>
    public void OnFreed() => Volatile.Write(ref _nextReading, long.MinValue);

    private static int FindLevel(long usableBytes) => BitOperations.Log2((ulong)Math.Min(usableBytes, ScarceBytes) >> 20);

    private bool TryUse(long bytes, bool isOfClient)
    {
        // The log has a copy, and so has the state.
        ReadIfOld();
        if (Interlocked.Add(ref _acceptedBytes, 2 * bytes) <= SpareBytes - FindReserve())
        {
            return true;
        }

        return 2 * bytes <= ReadSpareBytes() - FindReserve();

        long FindReserve() => isOfClient ? ClientsReserveBytes : ReservedForVotesBytes;
    }

    private long ReadSpareBytes()
    {
        Read();
        return SpareBytes;
    }

    private void ReadIfOld()
    {
        if (time.GetTimestamp() >= Volatile.Read(ref _nextReading))
        {
            Read();
        }
    }

    private void Read()
    {
        var free = readFree();
        var (unflushed, deletions) = (readUnflushed(), ReadDeletionBytes());

        // A new segment of the log takes an eighth of the free space.
        var spare = free - unflushed - (unflushed / 4);
        deletions += deletions / 4;
        Volatile.Write(ref _deletionBytes, deletions);
        Volatile.Write(ref _nextReading, time.GetTimestamp() + _ageMax);
        Volatile.Write(ref _freeBytes, free);
        Volatile.Write(ref _spareBytes, spare);
        Interlocked.Exchange(ref _acceptedBytes, 0);
        var state = spare <= ReservedForVotesBytes || IsLogWaiting() ? DiskState.Exhausted
            : spare <= ReservedBytes + deletions ? DiskState.Full
            : DiskState.Free;
        var level = FindLevel(LastUsableBytes);
        if (Interlocked.Exchange(ref _usableLevel, level) != level)
        {
            UsableChanged?.Invoke();
        }

        var before = (DiskState)Interlocked.Exchange(ref _state, (int)state);
        if (state == before)
        {
            return;
        }

        if (before == DiskState.Free)
        {
            LogFull(logger, free >> 20, unflushed >> 20, deletions >> 20);
        }
        else if (state == DiskState.Free)
        {
            LogFree(logger, free >> 20);
        }

        Changed?.Invoke();
    }

    [LoggerMessage(
        2014, LogLevel.Error,
        "the disk is full: of its {FreeMiB} MiB of free space, the state needs {UnflushedMiB} MiB, and {DeletionMiB} MiB are reserved for"
        + " deleting the keys. Reads go on. Writes are refused until there is more space, unless a majority of the members has it")]
    private static partial void LogFull(ILogger logger, long freeMiB, long unflushedMiB, long deletionMiB);

    [LoggerMessage(
        2024, LogLevel.Error,
        "a deletion needs {NeededMiB} MiB for the names of its keys, and this member or a majority has only {FreeMiB} MiB for them."
        + " Such deletions are refused, and leases with such keys do not end. Make the full disks larger, or delete smaller ranges and"
        + " compact after each")]
    private static partial void LogNoDeletion(ILogger logger, long neededMiB, long freeMiB);

    [LoggerMessage(2015, LogLevel.Information, "the disk has space again: {FreeMiB} MiB are free")]
    private static partial void LogFree(ILogger logger, long freeMiB);
}
