using System.Collections.Concurrent;
using Coordination.Raft.Identity;
using Coordination.Transport.Hosting;

namespace Coordination.Transport.Snapshots;

/// <summary>
/// Allows one incoming transfer for each peer and partition. On a slow or broken link, the sender resumes a transfer before the earlier
/// connection has ended here. The new transfer ends the earlier one and waits for it, so that it can keep its bytes. Thread-safe.
/// </summary>
internal sealed class SnapshotTurns
{
    private readonly ConcurrentDictionary<(MemberId, PartitionId), Turn> _turns = [];

    /// <summary>Runs a transfer until it ends or is replaced.</summary>
    public async Task RunAsync(MemberId sender, PartitionId partition, Func<CancellationToken, Task> run, CancellationToken cancellation)
    {
        using var stream = new InboundStream(cancellation);
        var turn = new Turn(stream, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        try
        {
            while (_turns.GetOrAdd((sender, partition), turn) is var earlier && earlier != turn)
            {
                await earlier.Stream.EndAsync().ConfigureAwait(false);
                await earlier.Ended.Task.WaitAsync(cancellation).ConfigureAwait(false);
            }

            await run(stream.Ending).ConfigureAwait(false);
        }
        finally
        {
            _turns.TryRemove(KeyValuePair.Create((sender, partition), turn));
            turn.Ended.SetResult();
        }
    }

    private sealed record Turn(InboundStream Stream, TaskCompletionSource Ended);
}
