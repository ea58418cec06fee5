namespace Coordination.ProxyScenarios;

/// <summary>A service whose instances are <see cref="LeaderHost"/>s, as the store shows it.</summary>
internal sealed class ElectedService(CoordinationClient client, string name, CancellationToken cancellationToken)
{
    private readonly WaitOptions _wait = new() { Cancellation = cancellationToken };

    public Election Election { get; } = new(client.Root, $"elections/{name}");

    /// <summary>Waits until the registry names an instance as the leader.</summary>
    public async Task<ServiceInstance> UntilLeader(string id) => (await Eventually.Returns(
        () => new ServiceRegistry(client.Root).FindLeaderAsync(name, cancellationToken), leader => leader?.Id == id, options: _wait))!;

    public Task UntilCandidates(int count) =>
        Eventually.Equal(count, async () => (await ReadCandidatesAsync()).Count, options: _wait);

    /// <summary>Ends the lease of the elected candidate, as its expiry does after a crash.</summary>
    public async Task ExpireLeaderAsync() => await client.Leases.RevokeAsync(
        (await ReadCandidatesAsync()).MinBy(static key => key.CreateRevision)!.Lease, cancellationToken);

    private async Task<IReadOnlyList<KeyValue>> ReadCandidatesAsync() =>
        (await client.KeyValues.GetRangeAsync(KeyRange.Prefix($"elections/{name}/"), cancellationToken: cancellationToken)).KeyValues;
}
