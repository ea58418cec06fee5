using System.Collections.Concurrent;

namespace Coordination.Testing;

/// <summary>
/// The lease sessions that clients in this process have open, or are opening. A session belongs to the cluster if its client has the port
/// of a member. The others may still reach it through a proxy, or be those of a member itself. Thread-safe.
/// </summary>
internal sealed class ProcessSessions : IDisposable
{
    private readonly HashSet<int> _ports;

    /// <summary>The value is true for the sessions of the cluster.</summary>
    private readonly ConcurrentDictionary<Task<LeaseSession>, bool> _sessions = new();

    public ProcessSessions(IEnumerable<Uri> members)
    {
        _ports = [.. members.Select(static member => member.Port)];
        LeaseClient.SessionOpening += OnOpening;
    }

    /// <summary>Returns the open sessions of the cluster.</summary>
    public LeaseSession[] GetOwn() => GetOpen(_sessions.Where(static session => session.Value));

    /// <summary>Waits for the sessions of the cluster that are being opened, and returns the leases of all open sessions.</summary>
    public async Task<HashSet<LeaseId>> GetRenewedAsync(CancellationToken cancellationToken)
    {
        Task opened = Task.WhenAll(_sessions.Where(static session => session.Value).Select(static session => session.Key));
        await opened.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return [.. GetOpen(_sessions).Select(static session => session.Id)];
    }

    public void Dispose() => LeaseClient.SessionOpening -= OnOpening;

#pragma warning disable VSTHRD002 // The tasks are complete.
    private static LeaseSession[] GetOpen(IEnumerable<KeyValuePair<Task<LeaseSession>, bool>> sessions) =>
    [
        .. sessions.Where(static session => session.Key.IsCompletedSuccessfully).Select(static session => session.Key.Result)
            .Where(static session => !session.IsLost),
    ];
#pragma warning restore VSTHRD002

    private void OnOpening(IEnumerable<Uri> servers, Task<LeaseSession> opening)
    {
        _sessions[opening] = servers.Any(server => server.IsLoopback && _ports.Contains(server.Port));
        _ = RemoveWhenEndedAsync(opening);
    }

    private async Task RemoveWhenEndedAsync(Task<LeaseSession> opening)
    {
        await ((Task)opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var ended = opening.IsCompletedSuccessfully ? (await opening.ConfigureAwait(false)).LostToken : new(canceled: true);
        ended.Register(() => _sessions.TryRemove(opening, out _));
    }
}
