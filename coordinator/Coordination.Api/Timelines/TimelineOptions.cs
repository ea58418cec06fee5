namespace Coordination.Api.Timelines;

/// <summary>The limits of a member's timelines.</summary>
/// <param name="Bytes">The memory of the records. The limits of the inbox, the open holds and the file follow from it.</param>
/// <param name="Retention">The age at which records are dropped.</param>
internal sealed record TimelineOptions(long Bytes, TimeSpan Retention)
{
    /// <summary>Gets the memory for applied writes that wait for the recorder.</summary>
    public long InboxBytes => Bytes / 2;

    /// <summary>Gets the number of holders, waiters and instances that are followed at a time.</summary>
    public int OpenKeysMax => (int)(Bytes / 512);

    /// <summary>Gets the number of appended bytes after which the file is rewritten.</summary>
    public long AppendedBytesMax => Bytes / 2;

    /// <summary>Gets the usable disk space below which the file is not written, so that the store has that space.</summary>
    public long SpareDiskBytes => 4 * Bytes;
}
