using Coordination.Formats;

namespace Coordination.ProxyScenarios;

/// <summary>A service with one instance of each version, and its rollout from version 1 to 2.</summary>
internal sealed record TestRollout(CoordinationClient Client, string Service)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public Task RegisterAsync(string version, int port, string metadata = "") => Client.KeyValues.PutAsync(
        $"services/{Service}/v{version}",
        $$"""{"metadata":{ {{metadata}} },"address":"127.0.0.1","port":{{port}},"version":"{{version}}"}""",
        cancellationToken: Token);

    public Task StartAsync(RolloutSettings settings) => Client.KeyValues.PutAsync(
        RolloutKeys.Default.Prefix + Service, Rollout.Start("1", "2", settings, DateTimeOffset.UtcNow).Write(), cancellationToken: Token);

    public async Task<Rollout> ReadAsync() => Rollout.Find(
        (await Client.KeyValues.GetAsync(RolloutKeys.Default.Prefix + Service, cancellationToken: Token)).KeyValue!.Value.Bytes.Span)!;

    public async Task<StepCounts[]> ReadCountsAsync() =>
    [
        .. (await Client.KeyValues.GetRangeAsync(KeyRange.Prefix(RolloutKeys.Default.CountsOf(Service)), cancellationToken: Token))
            .KeyValues.Select(static key => StepCounts.Find(key.Value.Bytes.Span)!),
    ];

    /// <summary>Sends requests until the rollout has a property.</summary>
    public Task<Rollout> SendUntil(Func<Task> send, Func<Rollout, bool> isWanted) => Eventually.Returns(
        async () =>
        {
            await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => send()));
            return await ReadAsync();
        },
        isWanted);
}
