namespace Coordination.Consul.Tests;

/// <summary>Waits for what other processes do.</summary>
internal static class Waiting
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    public static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    /// <summary>Repeats a question until the answer is true. A program that does not listen yet counts as false.</summary>
    public static async Task UntilAsync(Func<Task<bool>> question)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        limit.CancelAfter(Patience);
        using var timer = new PeriodicTimer(Pause);
        do
        {
            try
            {
                if (await question())
                {
                    return;
                }
            }
            catch (HttpRequestException)
            {
                // The next round asks again.
            }
        }
        while (await timer.WaitForNextTickAsync(limit.Token));
    }
}
