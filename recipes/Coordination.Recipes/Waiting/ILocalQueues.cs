using Coordination.Client;

namespace Coordination.Recipes;

/// <summary>The waiter table of the server that runs a recipe for its client.</summary>
internal interface ILocalQueues
{
    /// <summary>
    /// Waits until no waiter is ahead of a key. Returns false if the table cannot serve the queue, or the key has left it. Reads and
    /// watches then continue the wait.
    /// </summary>
    Task<bool> WaitForTurnAsync(OwnedKey waiter, Key queue, bool countsAllKeys, CancellationToken cancellationToken);
}
