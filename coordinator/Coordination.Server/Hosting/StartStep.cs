using Coordination.Partitioning.Members;

namespace Coordination.Server.Hosting;

/// <summary>
/// Runs the steps of a node's start that need the store. They are cancelled if the store fails or the member was removed from the cluster,
/// since they would never complete.
/// </summary>
internal static class StartStep
{
    /// <summary>Runs a step until it completes. If the node cannot continue, cancels the step and waits for its end.</summary>
    /// <param name="step">The step. It must check its token before each retry: <c>WaitAsync</c> does not if a call has ended.</param>
    /// <param name="ended">Completes with the reason when the node cannot continue.</param>
    /// <param name="cancellationToken">Cancels the step.</param>
    /// <exception cref="NodeStartException">The store failed; the message says why.</exception>
    /// <exception cref="MemberRemovedException">The member was removed from the cluster.</exception>
    public static async Task RunAsync(Func<CancellationToken, Task> step, Task<Exception> ended, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);

        // A stopped replica can respond on the caller's thread, so a step that repeats its call would never return here.
        var running = Task.Run(() => step(stop.Token), CancellationToken.None);
        await Task.WhenAny(running, ended);
        if (ended.IsCompleted)
        {
            await stop.CancelAsync();
            await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var failure = await ended;
            throw failure is MemberRemovedException or NodeStartException
                ? failure
                : new NodeStartException($"The store failed while the node started: {failure.Message.TrimEnd('.')}.", failure);
        }

        await running;
    }
}
