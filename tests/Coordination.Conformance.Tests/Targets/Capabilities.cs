namespace Coordination.Conformance.Tests.Targets;

/// <summary>
/// The differences between etcd releases, for the release that a target follows. A test queries a difference by name and asserts exactly
/// the behaviour of that release. It never accepts both.
/// </summary>
public sealed record Capabilities(Version Release)
{
    /// <summary>Gets a value that indicates whether alarm responses have a header.</summary>
    public bool AlarmResponseHasHeader => Since(3, 5);

    /// <summary>Gets a value that indicates whether the AuthStatus call exists.</summary>
    public bool HasAuthStatus => Since(3, 5);

    /// <summary>Gets a value that indicates whether HashKV accepts the compacted revision.</summary>
    public bool HashesCompactedRevision => Since(3, 5);

    /// <summary>Gets a value that indicates whether the HashKV response contains the hashed revision.</summary>
    public bool HashTellsRevision => Since(3, 6);

    /// <summary>
    /// Gets a value that indicates whether a negative start revision is rejected. Older releases start at the current revision.
    /// </summary>
    public bool RefusesNegativeWatchStart => Since(3, 5);

    /// <summary>
    /// Gets a value that indicates whether a progress request is answered only after all watchers of the stream have caught up. Older
    /// releases answer it immediately.
    /// </summary>
    public bool ProgressWaitsForWatchers => Since(3, 5);

    /// <summary>Gets a value that indicates whether an unknown sort order or target is rejected. Older releases crash.</summary>
    public bool RefusesUnknownSort => Since(3, 6);

    /// <summary>Gets a value that indicates whether a status response contains the storage version and the space quota.</summary>
    public bool StatusTellsStorageAndQuota => Since(3, 6);

    /// <summary>Gets a value that indicates whether snapshot messages contain the storage version.</summary>
    public bool SnapshotTellsVersion => Since(3, 6);

    /// <summary>Gets a value that indicates whether the flag for the watch progress interval has no "experimental" prefix.</summary>
    public bool HasStableProgressIntervalFlag => Since(3, 6);

    /// <summary>
    /// Gets a value that indicates whether a lock request fails if its lease ended while it waited. Older releases return a key that no
    /// longer exists.
    /// </summary>
    public bool ChecksLeaseAfterLockWait => Since(3, 5);

    /// <summary>Gets a value that indicates whether the HTTP health response contains a reason.</summary>
    public bool HealthTellsReason => Since(3, 5);

    /// <summary>
    /// Gets a value that indicates whether the HTTP gateway has a separate status code for failed preconditions. Newer releases return the
    /// code for a bad request.
    /// </summary>
    public bool GatewayTellsFailedPreconditions => !Since(3, 5);

    /// <summary>
    /// Gets a value that indicates whether the server reports a problem with its disk, directory or files in one sentence and exits, and
    /// never serves damaged data. etcd panics instead, and reads parts of its database without verifying a checksum.
    /// </summary>
    public bool GuardsItsFiles { get; init; }

    /// <summary>
    /// Gets a value that indicates whether a crash after a compaction of the current revision preserves it, even if it was a deletion.
    /// </summary>
    public bool KeepsCompactedRevision => Since(3, 6);

    /// <summary>
    /// Gets a value that indicates whether tokens are ignored while access control is disabled. Older releases reject them.
    /// </summary>
    public bool IgnoresTokensWhileDisabled => Since(3, 5);

    /// <summary>Gets a value that indicates whether empty and inverted ranges of permissions are rejected.</summary>
    public bool ChecksPermissionRanges => Since(3, 5);

    /// <summary>Gets a value that indicates whether the role root has a permission for all keys in responses.</summary>
    public bool ShowsRootPermission => Since(3, 5);

    /// <summary>Gets a value that indicates whether permissions are checked inside nested transactions.</summary>
    public bool ChecksNestedTransactions => Since(3, 5);

    /// <summary>Gets a value that indicates whether every method but Authenticate needs a user while access control is enabled.</summary>
    public bool ChecksUsersOfAllMethods => Since(3, 5);

    /// <summary>Gets a value that indicates whether the keys of a lease are shown only to users who may read them.</summary>
    public bool HidesKeysOfLeases => Since(3, 5);

    /// <summary>
    /// Gets a value that indicates whether a put in a transaction needs the same permissions as one alone: to read the previous value that
    /// it requests, and to write all keys of its lease. etcd checks that since CVE-2026-44283 was fixed, in newer patches than Debian's.
    /// </summary>
    public bool ChecksAllOfPutsInTransactions { get; init; }

    /// <summary>
    /// Gets a value that indicates whether refusals of maintenance calls have a code. Older releases return internal texts.
    /// </summary>
    public bool HasCodesForMaintenance => Since(3, 5);

    /// <summary>Gets a value that indicates whether a watch ends with its permission. In etcd, it continues.</summary>
    public bool EndsWatchesWithPermissions { get; init; }

    private bool Since(int major, int minor) => Release >= new Version(major, minor);
}
