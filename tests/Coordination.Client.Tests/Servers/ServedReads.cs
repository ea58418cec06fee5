namespace Coordination.Client.Tests.Servers;

/// <summary>Reads for clients with a short request timeout.</summary>
internal static class ServedReads
{
    /// <summary>Reads until a server responds. After slow failures, a client rejects calls for some seconds without sending them.</summary>
    public static async Task ReadUntilServed(this KeyValueClient keys)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (true)
        {
            try
            {
                await keys.GetAsync("k", cancellationToken: TestLimits.Token);
                return;
            }
            catch (UnavailableException)
            {
                await timer.WaitForNextTickAsync(TestLimits.Token);
            }
        }
    }
}
