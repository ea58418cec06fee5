namespace Coordination.Recipes.Tests.Locks.Torture;

/// <summary>
/// A resource outside of the store that a lock protects. It checks only the token of each request, and rejects those smaller than the
/// greatest so far. Used by one loop.
/// </summary>
internal sealed class FencedResource
{
    private readonly Dictionary<long, int> _holders = [];
    private long _largest;

    /// <summary>Gets the number of rejected requests.</summary>
    public int Refused { get; private set; }

    /// <summary>Gets the number of holders.</summary>
    public int Holders => _holders.Count;

    /// <summary>Gets the worker of each token.</summary>
    public IReadOnlyDictionary<long, int> Holds => _holders;

    /// <summary>Records a new holder.</summary>
    public void Hold(WorkerLine line) =>
        Assert.True(_holders.TryAdd(line.Token, line.Worker), $"Token {line.Token} was given to {_holders[line.Token]} and {line.Worker}.");

    /// <summary>Handles a request. Returns whether it is accepted.</summary>
    public bool Use(WorkerLine line)
    {
        Assert.Equal(line.Worker, _holders[line.Token]);
        if (line.Token < _largest)
        {
            Refused++;
            return false;
        }

        _largest = line.Token;
        return true;
    }
}
