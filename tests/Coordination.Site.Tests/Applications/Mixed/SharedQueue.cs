using System.Collections.Concurrent;

namespace Coordination.Site.Tests.Applications.Mixed;

/// <summary>A lock or an election in which all kinds of clients take turns. Thread-safe.</summary>
/// <param name="name">The name.</param>
/// <param name="keeper">The client that holds it during each step, while all other clients wait. With null, all turns are short.</param>
/// <param name="journal">The journal.</param>
internal sealed class SharedQueue(QueueName name, ClientKind? keeper, Journal journal)
{
    private static readonly TimeSpan ShortTurn = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<ClientKind, int> _turns = [];
    private TaskCompletionSource? _kept;
    private int _losses;

    public FencedResource Resource { get; } = new(name.FullName, journal);

    /// <summary>Gets the number of losses of this release's clients.</summary>
    public int Losses => Volatile.Read(ref _losses);

    public int TurnsOf(ClientKind kind) => _turns.GetValueOrDefault(kind);

    public async Task TakeTurn(ClientKind kind, IContender contender, CancellationToken stop)
    {
        if (await contender.Acquire(name, stop) is not { } grant)
        {
            return;
        }

        try
        {
            if (await Resource.Enter(grant.Token, grant.IsLost))
            {
                _turns.AddOrUpdate(kind, 1, static (_, turns) => turns + 1);
                await (kind == keeper ? Keep(grant, stop) : Pace.Take(ShortTurn, stop));
            }

            if (await grant.IsLost())
            {
                journal.Note($"the holder {grant.Token} ({kind}) has lost {name.FullName}");
                Interlocked.Add(ref _losses, kind is ClientKind.PreviousSdk or ClientKind.Etcdctl ? 0 : 1);
            }
        }
        finally
        {
            Resource.Leave(grant.Token);
            await grant.Release();
        }
    }

    /// <summary>Waits until each client has had a new turn, and the keeper holds the lock again.</summary>
    public async Task Check(ClientKind[] kinds)
    {
        var before = kinds.ToDictionary(static kind => kind, TurnsOf);
        await Wait.While(() =>
        {
            List<ClientKind> waiting = [.. kinds.Where(kind => TurnsOf(kind) == before[kind])];
            if (waiting.Count > 0)
            {
                Volatile.Read(ref _kept)?.TrySetResult();
                return $"{name.FullName} is not granted to {string.Join(", ", waiting)}";
            }

            return keeper is { } kind && kinds.Contains(kind) && Volatile.Read(ref _kept) is not { Task.IsCompleted: false }
                ? $"{name.FullName} does not return to {kind}"
                : null;
        });
    }

    private async Task Keep(Grant grant, CancellationToken stop)
    {
        TaskCompletionSource kept = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Volatile.Write(ref _kept, kept);
        try
        {
            await Task.WhenAny(kept.Task, grant.Lost).WaitAsync(stop);
        }
        finally
        {
            kept.TrySetResult();
        }
    }
}
