using System.Diagnostics;
using Coordination.Client;
using Grpc.Core;

namespace Coordination.Site.Tests;

/// <summary>Waits for states that the site reaches by itself.</summary>
internal static class Wait
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(TestSetting.Number("SITE_PATIENCE") ?? 90);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    /// <summary>Repeats a check until it finds nothing. Failed calls count as findings.</summary>
    /// <param name="findProblem">Returns what is still wrong, or null.</param>
    /// <exception cref="TimeoutException">The problem remains. The message is the last one.</exception>
    public static async Task While(Func<Task<string?>> findProblem)
    {
        var time = Stopwatch.StartNew();
        using var timer = new PeriodicTimer(Interval);
        while (await Try(findProblem) is { } problem)
        {
            if (time.Elapsed > Limit)
            {
                throw new TimeoutException($"After {Limit.TotalSeconds} s: {problem}");
            }

            await timer.WaitForNextTickAsync(TestContext.Current.CancellationToken);
        }
    }

    /// <inheritdoc cref="While(Func{Task{string}})"/>
    public static Task While(Func<string?> findProblem) => While(() => Task.FromResult(findProblem()));

    /// <summary>Repeats a call until it succeeds.</summary>
    public static async Task<T> For<T>(Func<Task<T>> call)
    {
        T result = default!;
        await While(async () =>
        {
            result = await call();
            return null;
        });
        return result;
    }

    /// <summary>Lets a fault last for a time.</summary>
    public static async Task Lasting(TimeSpan time)
    {
        using var timer = new PeriodicTimer(time);
        await timer.WaitForNextTickAsync(TestContext.Current.CancellationToken);
    }

    private static async Task<string?> Try(Func<Task<string?>> findProblem)
    {
        try
        {
            return await findProblem();
        }
        catch (Exception failure) when (failure is RpcException or CoordinationException)
        {
            return failure.Message;
        }
    }
}
