using System.Globalization;
using Orleans;
using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>
/// Orleans' membership table. Each change replaces a silo's entry and the version in one transaction, and the ETags are revisions. If the
/// store does not respond, calls fail, and silos keep the membership that they know. Thread-safe.
/// </summary>
/// <param name="store">The keys of the cluster.</param>
/// <param name="ownClusterId">The id of the cluster.</param>
internal sealed class CoordinationMembershipTable(ProviderStore store, string ownClusterId) : MembershipTableBase
{
    /// <inheritdoc/>
    /// <remarks>Only checks that the store responds. A membership without keys is empty and has version 0.</remarks>
    public override Task InitializeMembershipTableAsync(bool tryInitTableVersion, CancellationToken cancellationToken = default) =>
        store.ReadMembershipAsync(cancellationToken);

    /// <inheritdoc/>
    public override async Task<MembershipTableData> ReadAllAsync(CancellationToken cancellationToken = default)
    {
        var snapshot = await store.ReadMembershipAsync(cancellationToken).ConfigureAwait(false);
        return new MembershipTableData([.. snapshot.Entries], snapshot.Version);
    }

    /// <inheritdoc/>
    public override async Task<MembershipTableData> ReadRowAsync(SiloAddress key, CancellationToken cancellationToken = default)
    {
        var snapshot = await store.ReadMembershipAsync(cancellationToken).ConfigureAwait(false);
        return new MembershipTableData([.. snapshot.Entries.Where(entry => entry.Item1.SiloAddress.Equals(key))], snapshot.Version);
    }

    /// <inheritdoc/>
    public override Task<bool> InsertRowAsync(
        MembershipEntry entry, TableVersion tableVersion, CancellationToken cancellationToken = default) =>
        TryWriteAsync(entry, revision: 0, tableVersion, cancellationToken);

    /// <inheritdoc/>
    public override async Task<bool> UpdateRowAsync(
        MembershipEntry entry, string etag, TableVersion tableVersion, CancellationToken cancellationToken = default) =>
        TryReadETag(etag, out var revision) && revision > 0
        && await TryWriteAsync(entry, revision, tableVersion, cancellationToken).ConfigureAwait(false);

    /// <inheritdoc/>
    /// <remarks>Does nothing if the silo was removed from the membership.</remarks>
    public override Task UpdateIAmAliveAsync(MembershipEntry entry, CancellationToken cancellationToken = default) =>
        store.KeyValues.When(Condition.Exists(MembershipSnapshot.SiloKey(store.Prefix, entry.SiloAddress)))
            .Then(Operation.Put(
                MembershipSnapshot.AliveKey(store.Prefix, entry.SiloAddress), MembershipSnapshot.Write(entry.IAmAliveTime)))
            .CommitAsync(cancellationToken);

    /// <inheritdoc/>
    /// <remarks>Does not change the version, since all silos already know that these are dead.</remarks>
    public override async Task CleanupDefunctSiloEntriesAsync(DateTimeOffset beforeDate, CancellationToken cancellationToken = default)
    {
        var snapshot = await store.ReadMembershipAsync(cancellationToken).ConfigureAwait(false);
        foreach (var (entry, etag) in snapshot.Entries)
        {
            if (entry.Status == SiloStatus.Dead && TryReadETag(etag, out var revision) && LastSeen(entry) < beforeDate)
            {
                // An entry that has changed since stays until the next cleanup.
                var silo = MembershipSnapshot.SiloKey(store.Prefix, entry.SiloAddress);
                await store.KeyValues.When(Condition.ModRevision(silo, Comparison.Equal, revision))
                    .Then(
                        Operation.Delete(silo), Operation.Delete(MembershipSnapshot.AliveKey(store.Prefix, entry.SiloAddress)),
                        Operation.Delete(MembershipSnapshot.QuestionKey(store.Prefix, entry.SiloAddress)))
                    .CommitAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <inheritdoc/>
    public override Task DeleteMembershipTableEntriesAsync(string clusterId, CancellationToken cancellationToken = default) =>
        clusterId == ownClusterId
            ? store.KeyValues.DeleteRangeAsync(KeyRange.Prefix(store.Prefix), cancellationToken: cancellationToken)
            : Task.CompletedTask;

    private static bool TryReadETag(string? etag, out long revision) =>
        long.TryParse(etag, NumberStyles.None, CultureInfo.InvariantCulture, out revision);

    private static DateTime LastSeen(MembershipEntry entry) =>
        (entry.SuspectTimes ?? []).Select(static vote => vote.Item2).Append(entry.StartTime).Append(entry.IAmAliveTime).Max();

    /// <param name="entry">The new entry.</param>
    /// <param name="revision">The revision of the present entry; 0 if there must be none.</param>
    /// <param name="version">The new version, with the ETag of the present one.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    private async Task<bool> TryWriteAsync(
        MembershipEntry entry, long revision, TableVersion version, CancellationToken cancellationToken)
    {
        if (!TryReadETag(version.VersionEtag, out var versionRevision))
        {
            return false;
        }

        var versionText = version.Version.ToString(CultureInfo.InvariantCulture);
        return await store.TryPutAsync(
            [
                new(MembershipSnapshot.SiloKey(store.Prefix, entry.SiloAddress), MembershipSnapshot.Write(entry), revision),
                new(MembershipSnapshot.VersionKey(store.Prefix), versionText, versionRevision),
            ],
            cancellationToken).ConfigureAwait(false) is not null;
    }
}
