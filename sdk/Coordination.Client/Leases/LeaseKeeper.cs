using System.Collections.Concurrent;

namespace Coordination.Client;

/// <summary>What the lease sessions of a client share: their clock, the record for crashes, and the session that renews them.</summary>
internal sealed class LeaseKeeper(Connections connections, TimeProvider time) : IAsyncDisposable
{
    /// <summary>The source has no timer. It is not disposed, because a client can be disposed twice.</summary>
    private readonly CancellationTokenSource _stop = new();

    private readonly ConcurrentDictionary<Task, bool> _revocations = new();

    /// <summary>Gets the clock of the leases, which includes the time for which the machine was suspended.</summary>
    public TimeProvider Time => time;

    public Telemetry Telemetry => connections.Telemetry;

    public CrashRecovery Crashes { get; } = new(connections.Options.SessionDirectory, connections.Telemetry.Logger);

    /// <summary>Gets a token that is cancelled when the client is disposed.</summary>
    public CancellationToken Stopping => _stop.Token;

    /// <summary>Gets the addresses of the servers.</summary>
    public IEnumerable<Uri> Addresses => connections.Endpoints.Seeds;

    /// <exception cref="ObjectDisposedException">The client was disposed.</exception>
    public void Add(KeptLease lease) => connections.Session.Keep(lease);

    public void Remove(KeptLease lease)
    {
        connections.Session.Drop(lease);
        Crashes.Remove(lease.Id);
    }

    /// <summary>Remembers a revocation that its caller no longer waits for.</summary>
    public void AddLateRevocation(Task revocation)
    {
        _revocations[revocation] = true;
        _ = revocation.ContinueWith(ended => _revocations.TryRemove(ended, out _), TaskScheduler.Default);
    }

    /// <summary>Waits for the late revocations, which disposal would end.</summary>
    public Task AwaitLateRevocationsAsync() => Task.WhenAll(_revocations.Keys);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        foreach (var lease in connections.Session.Stop())
        {
            lease.OnEnded?.Invoke(lease.Cause);
        }

        Crashes.Close();
    }
}
