using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using Coordination.Raft.Identity;
using Coordination.Raft.Messages;

namespace Coordination.Transport.Links;

/// <summary>A queued message for a peer.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Message">The message.</param>
/// <param name="SizeBytes">The size that counts against the queue's limit.</param>
internal readonly record struct QueuedMessage(PartitionId Partition, Message Message, long SizeBytes);

/// <summary>
/// The queue of messages for one peer, limited in bytes. Dequeued messages count until they are released, so that the limit includes
/// messages that are being sent. Any thread adds; only the link's loop takes.
/// </summary>
internal sealed class SendQueue(long bytesMax)
{
    /// <summary>The size of a message without entries, about what it takes in memory.</summary>
    private const int MessageBytes = 128;

    /// <summary>The size from which an append is not queued twice.</summary>
    private const int LargeBytesMin = 32 * 1024;

    /// <summary>
    /// The positions of the large appends in the queue. A leader repeats appends that are not acknowledged. On a slow link, the copies
    /// would take the place of new entries.
    /// </summary>
    private readonly ConcurrentDictionary<(uint Partition, ulong Term, ulong Previous), bool> _large = [];

    /// <summary>A waiting reader continues on the thread that adds a message, which saves changes between threads.</summary>
    private readonly Channel<QueuedMessage> _messages = Channel.CreateUnbounded<QueuedMessage>(
        new UnboundedChannelOptions { SingleReader = true, AllowSynchronousContinuations = true });

    private long _bytes;

    /// <summary>Gets the size of the messages that are not released yet.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Adds a message, or returns false if the queue is full. An empty queue accepts a message above the limit.</summary>
    public bool TryAdd(PartitionId partition, Message message)
    {
        var size = SizeOf(message);
        var queued = new QueuedMessage(partition, message, size);
        if (FindPosition(queued) is { } position && !_large.TryAdd(position, true))
        {
            return true;
        }

        var bytes = Interlocked.Add(ref _bytes, size);
        var isAdded = false;
        try
        {
            isAdded = (bytes <= bytesMax || bytes == size) && _messages.Writer.TryWrite(queued);
            return isAdded;
        }
        finally
        {
            if (!isAdded)
            {
                Release(size);
                Forget(queued);
            }
        }
    }

    /// <summary>Waits for a message.</summary>
    public ValueTask<bool> WaitAsync(CancellationToken cancellation) => _messages.Reader.WaitToReadAsync(cancellation);

    public bool TryTake([MaybeNullWhen(false)] out QueuedMessage message)
    {
        if (!_messages.Reader.TryRead(out message))
        {
            return false;
        }

        Forget(message);
        return true;
    }

    /// <summary>Releases the space of messages that were sent or lost.</summary>
    public void Release(long bytes) => Interlocked.Add(ref _bytes, -bytes);

    private void Forget(in QueuedMessage queued)
    {
        if (FindPosition(queued) is { } position)
        {
            _large.TryRemove(position, out _);
        }
    }

    private static (uint, ulong, ulong)? FindPosition(in QueuedMessage queued) =>
        queued is { SizeBytes: >= LargeBytesMin, Message: AppendRequest append }
            ? (queued.Partition.Value, append.Term.Value, append.PreviousIndex.Value)
            : null;

    private static long SizeOf(Message message)
    {
        long size = MessageBytes;
        if (message is AppendRequest append)
        {
            foreach (var entry in append.Entries.Span)
            {
                size += entry.SizeBytes;
            }
        }

        return size;
    }
}
