using System.Threading.Channels;
using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>The mod revision and the lease of a key; the default if it does not exist.</summary>
internal readonly record struct KeyState(long Revision, LeaseId Lease)
{
    public bool Exists => Revision != 0;
}

/// <summary>A write or an observation of a registration's key on the lock stream. Thread-safe.</summary>
internal sealed class StreamedKey(V1.LockOperation operation) : LockTicket(operation)
{
    private readonly Channel<KeyState> _states = Channel.CreateUnbounded<KeyState>();
    private readonly TaskCompletionSource<LockOutcome> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Gets the reported states of the key. They end with the ticket.</summary>
    public ChannelReader<KeyState> States => _states.Reader;

    /// <summary>Gets the outcome that ends the ticket. A ticket that was forgotten has none.</summary>
    public Task<LockOutcome> Ended => _ended.Task;

    /// <summary>Returns a write, or a deletion for null, of a key that has a revision. The key includes its namespace.</summary>
    public static StreamedKey Register(Key key, Value? value, LeaseId lease, long revision)
    {
        var write = new V1.RegisterOperation { Key = key.ToByteString(), LeaseId = lease.Value, ModRevision = revision };
        if (value is { } content)
        {
            write.Value = content.ToByteString();
        }

        return new(new() { Register = write });
    }

    public static StreamedKey Observe(Key key, TimeSpan timeToLive) =>
        new(new() { Observe = new() { Key = key.ToByteString() } }) { TimeToLive = timeToLive };

    public override void OnKey(V1.LockEvent state) => _states.Writer.TryWrite(new(state.Revision, new LeaseId(state.LeaseId)));

    public override void Report(LockOutcome outcome)
    {
        _states.Writer.TryComplete();
        _ended.TrySetResult(outcome);
    }
}
