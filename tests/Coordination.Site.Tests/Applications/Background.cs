using Coordination.Client;

namespace Coordination.Site.Tests.Applications;

/// <summary>Runs the loops of the applications.</summary>
internal sealed class Background(Journal journal) : IAsyncDisposable
{
    private static readonly int Slowdown = TestSetting.Number("SITE_SLOWDOWN") ?? 1;

    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _loops = [];

    public static bool IsOutage(CoordinationError error, string message) =>
        error is CoordinationError.Unavailable or CoordinationError.OutcomeUnknown or CoordinationError.LeaseNotFound
        || message.Contains("disk is full", StringComparison.Ordinal);

    /// <summary>Repeats work until the site ends. Any failure that an outage does not explain is a violation, and ends the loop.</summary>
    public void Repeat(string name, TimeSpan interval, Func<CancellationToken, Task> work) =>
        _loops.Add(Task.Run(() => Loop(name, interval, work), CancellationToken.None));

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_loops);
        _loops.Clear();
    }

    private async Task Loop(string name, TimeSpan interval, Func<CancellationToken, Task> work)
    {
        using var timer = new PeriodicTimer(interval * Slowdown);
        try
        {
            do
            {
                try
                {
                    await work(_stop.Token);
                }
                catch (CoordinationException outage) when (IsOutage(outage.Error, outage.Message))
                {
                    journal.Note($"{name}: {outage.Message}");
                }
            }
            while (await timer.WaitForNextTickAsync(_stop.Token));
        }
        catch (Exception failure)
        {
            // The test reads the journal after each step. When the site ends, its members may be gone.
            if (!_stop.IsCancellationRequested)
            {
                journal.Violated($"{name} failed: {failure}");
            }
        }
    }
}
