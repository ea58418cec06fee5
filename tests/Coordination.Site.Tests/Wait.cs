using Coordination.Client;
using Grpc.Core;

namespace Coordination.Site.Tests;

/// <summary>Waits for states that the site reaches by itself.</summary>
internal static class Wait
{
    private static readonly WaitOptions Options = new()
    {
        Limit = TimeSpan.FromSeconds(TestSetting.Number("SITE_PATIENCE") ?? 90),
        Pause = TimeSpan.FromMilliseconds(200),
        IsTransient = static failure => failure is RpcException or CoordinationException,
    };

    /// <summary>Repeats a check until it finds nothing. Failed calls count as findings.</summary>
    /// <param name="findProblem">Returns what is still wrong, or null.</param>
    /// <exception cref="TimeoutException">The problem remains. The message is the last one.</exception>
    public static Task While(Func<Task<string?>> findProblem) => Eventually.FindsNoProblem(findProblem, options: Options);

    /// <inheritdoc cref="While(Func{Task{string}})"/>
    public static Task While(Func<string?> findProblem) => While(() => Task.FromResult(findProblem()));

    /// <summary>Repeats a call until it succeeds.</summary>
    public static Task<T> For<T>(Func<Task<T>> call) => Eventually.Returns(call, static _ => true, options: Options);

    /// <summary>Lets a fault last for a time.</summary>
    public static Task Lasting(TimeSpan time) => Pace.Take(time, TestContext.Current.CancellationToken);
}
