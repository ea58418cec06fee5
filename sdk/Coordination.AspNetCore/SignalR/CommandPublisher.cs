using System.Threading.Channels;
using Coordination.Caching;

namespace Coordination.AspNetCore;

/// <summary>
/// Writes the commands of this instance to its key, in order and at most once. Commands that wait during a write share the next one. Each
/// sender waits for its command, which limits the queue. Thread-safe.
/// </summary>
internal sealed class CommandPublisher
{
    /// <summary>A third of the store's default limit. A larger command is written alone.</summary>
    private const int BatchBytesMax = 512 * 1024;

    /// <summary>The number of attempts to write a batch whose response is lost.</summary>
    private const int AttemptsMax = 3;

    /// <summary>The key must outlive the attempts, which read it to learn whether a write was applied.</summary>
    private static readonly TimeSpan KeyLifetimeMin = TimeSpan.FromMinutes(1);

    private readonly Channel<Pending> _queue = Channel.CreateUnbounded<Pending>(new UnboundedChannelOptions { SingleReader = true });
    private readonly ExpiringKeys _keys;
    private readonly Key _key;
    private long _batches;
    private long _revision;

    public CommandPublisher(CoordinationNamespace store, Key key, SizeLimit limit)
    {
        _keys = new ExpiringKeys(store, KeyLifetimeMin, limit);
        _key = key;
        _ = RunAsync();
    }

    /// <summary>Queues a command immediately, and completes when the store has it.</summary>
    public Task PublishAsync(HubCommand command, CancellationToken cancellationToken)
    {
        var pending = new Pending(command.Write());
        ObjectDisposedException.ThrowIf(!_queue.Writer.TryWrite(pending), this);
        return pending.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Rejects further commands.</summary>
    public void Close() => _queue.Writer.TryComplete();

    private async Task RunAsync()
    {
        while (await _queue.Reader.WaitToReadAsync().ConfigureAwait(false))
        {
            var batch = TakeBatch();
            try
            {
                await WriteAsync(HubCommand.WriteBatch(++_batches, batch.Select(static pending => pending.Command))).ConfigureAwait(false);
                batch.ForEach(static pending => pending.SetResult());
            }
            catch (Exception failure)
            {
                // The senders get the exception.
                batch.ForEach(pending => pending.SetException(failure));
            }
        }
    }

    private List<Pending> TakeBatch()
    {
        List<Pending> batch = [];
        var bytes = 0L;
        while (_queue.Reader.TryPeek(out var next) && ((bytes += next.Command.Length) <= BatchBytesMax || batch.Count == 0))
        {
            batch.Add(next);
            _queue.Reader.TryRead(out _);
        }

        return batch;
    }

    /// <summary>
    /// Writes a batch under the condition that the key has not changed, so that a repeated write has no second effect. The condition also
    /// fails once after the key has expired.
    /// </summary>
    private async Task WriteAsync(Value batch)
    {
        OutcomeUnknownException? lost = null;
        for (var losses = 0; ;)
        {
            try
            {
                (_, var stored, _revision) = await _keys.TryPutAsync(_key, batch, _revision, CancellationToken.None).ConfigureAwait(false);
                if (stored == batch)
                {
                    return;
                }
            }
            catch (OutcomeUnknownException failure) when (++losses < AttemptsMax)
            {
                lost = failure;
            }
            catch (Exception failure) when (failure is UnavailableException or SizeLimitException && lost is not null)
            {
                throw lost;
            }
        }
    }

    private sealed class Pending(byte[] command) : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public byte[] Command => command;
    }
}
