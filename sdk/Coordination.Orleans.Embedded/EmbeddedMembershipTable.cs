using Orleans;
using Orleans.Runtime;

namespace Coordination.Orleans.Embedded;

/// <summary>
/// The membership table of a silo whose own process stores it. When all processes stop together, the last ones have no majority, and
/// Orleans would repeat the final status of their silos for minutes. Therefore, while the application stops, the first call without a
/// response disconnects the table: reads then return the last known membership, and writes are discarded. Thread-safe.
/// </summary>
/// <param name="table">The table in the store.</param>
/// <param name="stopping">Cancelled when the application begins to stop.</param>
internal sealed class EmbeddedMembershipTable(IMembershipTable table, CancellationToken stopping) : MembershipTableBase
{
    /// <summary>The time for a response while the application stops. It covers an election, or leaving a frozen member.</summary>
    private static readonly TimeSpan ResponseMax = TimeSpan.FromSeconds(5);

    /// <summary>Delays each response of a disconnected table, since Orleans can call it in a loop.</summary>
    private static readonly TimeSpan DisconnectedDelay = TimeSpan.FromMilliseconds(50);

    private MembershipTableData _last = new([], new TableVersion(0, "0"));
    private volatile bool _isDisconnected;

    /// <summary>Gets a value that indicates whether the store did not respond while the application stopped.</summary>
    public bool IsDisconnected => _isDisconnected;

    /// <summary>Disconnects the table. After a failed start, the host disposes the node before the silo.</summary>
    public void Disconnect() => _isDisconnected = true;

    /// <inheritdoc/>
    public override Task InitializeMembershipTableAsync(bool tryInitTableVersion, CancellationToken cancellationToken = default) =>
        table.InitializeMembershipTableAsync(tryInitTableVersion, cancellationToken);

    /// <inheritdoc/>
    public override Task<MembershipTableData> ReadAllAsync(CancellationToken cancellationToken = default) => CallAsync(
        async token =>
        {
            var read = await table.ReadAllAsync(token).ConfigureAwait(false);
            Volatile.Write(ref _last, read);
            return read;
        },
        () => Volatile.Read(ref _last),
        cancellationToken);

    /// <inheritdoc/>
    public override Task<MembershipTableData> ReadRowAsync(SiloAddress key, CancellationToken cancellationToken = default) =>
        CallAsync(token => table.ReadRowAsync(key, token), () => Volatile.Read(ref _last), cancellationToken);

    /// <inheritdoc/>
    public override Task<bool> InsertRowAsync(
        MembershipEntry entry, TableVersion tableVersion, CancellationToken cancellationToken = default) =>
        CallAsync(token => table.InsertRowAsync(entry, tableVersion, token), static () => true, cancellationToken);

    /// <inheritdoc/>
    public override Task<bool> UpdateRowAsync(
        MembershipEntry entry, string etag, TableVersion tableVersion, CancellationToken cancellationToken = default) =>
        CallAsync(token => table.UpdateRowAsync(entry, etag, tableVersion, token), static () => true, cancellationToken);

    /// <inheritdoc/>
    public override Task UpdateIAmAliveAsync(MembershipEntry entry, CancellationToken cancellationToken = default) =>
        table.UpdateIAmAliveAsync(entry, cancellationToken);

    /// <inheritdoc/>
    public override Task CleanupDefunctSiloEntriesAsync(DateTimeOffset beforeDate, CancellationToken cancellationToken = default) =>
        table.CleanupDefunctSiloEntriesAsync(beforeDate, cancellationToken);

    /// <inheritdoc/>
    public override Task DeleteMembershipTableEntriesAsync(string clusterId, CancellationToken cancellationToken = default) =>
        table.DeleteMembershipTableEntriesAsync(clusterId, cancellationToken);

    private async Task<T> CallAsync<T>(
        Func<CancellationToken, Task<T>> call, Func<T> resultWhenDisconnected, CancellationToken cancellationToken)
    {
        if (!_isDisconnected)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            await using var stop = stopping.Register(() => limit.CancelAfter(ResponseMax)).ConfigureAwait(false);
            try
            {
                return await call(limit.Token).ConfigureAwait(false);
            }
            catch (Exception failure) when (stopping.IsCancellationRequested && !cancellationToken.IsCancellationRequested
                && failure is CoordinationException or OperationCanceledException)
            {
                _isDisconnected = true;
            }
        }

        await Task.Delay(DisconnectedDelay, cancellationToken).ConfigureAwait(false);
        return resultWhenDisconnected();
    }
}
