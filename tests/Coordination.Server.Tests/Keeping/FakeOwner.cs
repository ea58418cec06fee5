using System.Collections.Concurrent;
using Coordination.Silo.Partitions;

namespace Coordination.Server.Tests.Keeping;

/// <summary>A grain whose scheduler runs turns when the test says so, or at once.</summary>
internal sealed class FakeOwner(bool runsAtOnce = false) : IReplicaOwner
{
    private readonly ConcurrentQueue<Action> _queued = new();
    private int _posts;

    public int Posts => Volatile.Read(ref _posts);

    public bool IsReleased { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    public void Post(Action turn)
    {
        Interlocked.Increment(ref _posts);
        if (runsAtOnce)
        {
            _ = Task.Run(turn);
        }
        else
        {
            _queued.Enqueue(turn);
        }
    }

    public void Release() => IsReleased = true;

    public void RunQueued()
    {
        while (_queued.TryDequeue(out var turn))
        {
            turn();
        }
    }
}
