using Coordination.Recipes;

namespace Coordination.Ctl.Running;

/// <summary>The leaderships under which a program runs. They share one session, so the loss of either one ends both.</summary>
/// <param name="Main">The one whose key and fencing token the program gets.</param>
/// <param name="Other">The one of the other <see cref="ElectionName"/>; null for none.</param>
internal sealed record ProgramLeadership(Leadership Main, Leadership? Other = null) : IAsyncDisposable
{
    /// <summary>Returns a source that is cancelled when an operator hands either leadership over.</summary>
    public CancellationTokenSource WatchHandover() =>
        CancellationTokenSource.CreateLinkedTokenSource(Main.HandoverToken, Other?.HandoverToken ?? CancellationToken.None);

    public async ValueTask DisposeAsync()
    {
        await Main.DisposeAsync();
        if (Other is not null)
        {
            await Other.DisposeAsync();
        }
    }
}
