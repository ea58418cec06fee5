using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Replication;

namespace Coordination.Server.Trust;

/// <summary>
/// Copies the CA and the cluster's URL from the metadata to this member's disk, and records that there. When all members have the new
/// root of a rotation, it ends the trust in the old one. Runs on every member from its creation until it is disposed.
/// </summary>
internal sealed class AuthorityKeeper : IAsyncDisposable
{
    private static readonly TimeSpan DiskPause = TimeSpan.FromSeconds(5);

    private readonly MemberCertificate _certificate;
    private readonly PartitionReplica _home;
    private readonly ClusterMembers _members;
    private readonly TimeProvider _time;
    private readonly BackgroundTask _task;

    public AuthorityKeeper(
        MemberCertificate certificate, PartitionReplica home, ClusterMembers members, TimeProvider time, ILogger<AuthorityKeeper> logger)
    {
        (_certificate, _home, _members, _time) = (certificate, home, members, time);
        _task = BackgroundTask.Start("following the CA", RunAsync, time, logger);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _task.DisposeAsync();

    private async Task RunAsync(CancellationToken stopping)
    {
        var known = _home.Metadata.Current;
        if (TrustRows.FindAuthority(known) is not { } stored)
        {
            await _home.Metadata.WaitForChangeAsync(known.Version, stopping);
        }
        else if (!_certificate.TryRenew((stored, TrustRows.FindClusterUrl(known))))
        {
            await Task.Delay(DiskPause, _time, stopping);
        }
        else if (TrustRows.GetVersion(known, _members.SelfId) < stored.Version)
        {
            await _home.Metadata.WriteAsync([TrustRows.WriteVersion(_members.SelfId, stored.Version)]).WaitAsync(stopping);
        }
        else if (stored.Previous is not null
            && _members.Read(known).All(member => TrustRows.GetVersion(known, member.Id) >= stored.Version))
        {
            await _home.Metadata.WriteAsync([TrustRows.Write(known, stored.EndRotation())]).WaitAsync(stopping);
        }
        else
        {
            await _home.Metadata.WaitForChangeAsync(known.Version, stopping);
        }
    }
}
