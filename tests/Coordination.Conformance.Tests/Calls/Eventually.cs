namespace Coordination.Conformance.Tests.Calls;

/// <summary>
/// Polls until the server has done something on its own schedule. Use it only if the server sends no event that a case can await.
/// </summary>
public static class Eventually
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>Enough for several attempts, each of which can take 7 seconds to time out during an election.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(60);

    /// <summary>Repeats the call until it fails with the expected error. A different error fails the test.</summary>
    public static Task Refused(Refusal expected, Func<Task> call) => Holds(async () => !await Succeeds(expected, call));

    /// <summary>Repeats the call while it fails with <see cref="StatusCode.Unavailable"/>.</summary>
    public static Task Answered(Func<Task> call) => Holds(async () =>
    {
        try
        {
            await call();
            return true;
        }
        catch (RpcException error) when (error.StatusCode == StatusCode.Unavailable)
        {
            return false;
        }
    });

    /// <summary>Repeats steps while they fail with the given error, because a short lease or token expired between them.</summary>
    public static Task InTime(Refusal expired, Func<Task> steps) => Holds(() => Succeeds(expired, steps));

    /// <summary>Repeats the query until it returns true.</summary>
    public static async Task Holds(Func<Task<bool>> question)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(WaitMax);
        using var timer = new PeriodicTimer(Interval);
        while (!await question())
        {
            await timer.WaitForNextTickAsync(limit.Token);
        }
    }

    private static async Task<bool> Succeeds(Refusal expected, Func<Task> call)
    {
        try
        {
            await call();
            return true;
        }
        catch (RpcException error)
        {
            Assert.Equal(expected, new Refusal(error.StatusCode, error.Status.Detail));
            return false;
        }
    }
}
