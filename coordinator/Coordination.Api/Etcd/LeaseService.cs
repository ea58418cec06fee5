using System.Buffers.Binary;
using System.Security.Cryptography;
using Coordination.Api.Access;
using Coordination.Api.Applications;
using Coordination.Api.Calls;
using Coordination.Api.Requests;
using Coordination.Api.Requests.Checks;
using Coordination.Api.Requests.Space;
using Coordination.Api.Requests.Translation;
using Coordination.Api.Timelines;
using Coordination.Partitioning.Leases;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Routing;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Capacity;
using Coordination.Replication.Leases;
using Coordination.StateMachine;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Partitions;
using Google.Protobuf;

namespace Coordination.Api.Etcd;

/// <summary>etcd's Lease service, but for the stream of renewals (<see cref="KeepAliveStream"/>). From any thread.</summary>
internal sealed class LeaseService(
    LocalPartition partition, LeaseAccess access, LeaseBudgets budgets, LeaseRevocations revocations, EtcdServiceOptions options,
    ServiceMetrics metrics, LongBypass bypass, LeaseEndNotes notes)
{
    private const int CandidatesMax = 1000;

    /// <summary>Gets or sets the grant with its limits and audit log, for sessions. It is set before the node serves clients.</summary>
    public Calls.BoundMethod<LeaseGrantRequest, LeaseGrantResponse>? BoundGrant { get; set; }

    /// <summary>Gets or sets the revocation in the same form.</summary>
    public Calls.BoundMethod<LeaseRevokeRequest, LeaseRevokeResponse>? BoundRevoke { get; set; }

    public async ValueTask<LeaseGrantResponse> GrantAsync(LeaseGrantRequest request, Caller caller)
    {
        await bypass.WaitForShortStallAsync().ConfigureAwait(false);
        try
        {
            return await GrantAsync(request, caller, SpaceUse.Data).ConfigureAwait(false);
        }
        catch (RefusedException refusal)
            when (refusal.Refusal == Refusals.NoSpace && partition.Uses.Classify(request, partition.Replica.View) == SpaceUse.Lease)
        {
            return await GrantAsync(request, caller, SpaceUse.Lease).ConfigureAwait(false);
        }
    }

    public async ValueTask<LeaseRevokeResponse> RevokeAsync(LeaseRevokeRequest request, Caller caller)
    {
        await bypass.WaitForShortStallAsync().ConfigureAwait(false);
        await access.CheckRevocationAsync(request.ID, caller).ConfigureAwait(false);
        notes.Propose(request, caller);
        var outcome = await partition.ExecuteAsync(new LeaseRevokeCommand(request.ID), caller).ConfigureAwait(false);
        await revocations.AwaitAsync(request.ID, options.RequestTimeout).ConfigureAwait(false);
        return new LeaseRevokeResponse { Header = partition.Header(outcome) };
    }

    /// <summary>One renewal. As in etcd, the header is that of the moment before.</summary>
    public async ValueTask<LeaseKeepAliveResponse> KeepAliveAsync(LeaseKeepAliveRequest request, Caller caller, bool canWait)
    {
        await access.CheckRenewalAsync(request.ID, caller).ConfigureAwait(false);
        var header = partition.Header(partition.Replica.View.Revision);
        var answer = await partition.Replica.Leases.RenewAsync(request.ID, canWait).ConfigureAwait(false);
        if (!answer.IsConfirmed)
        {
            throw EtcdErrors.Refuse(Refusals.Of(answer.End));
        }

        if (answer.RemainingSeconds > 0)
        {
            metrics.OnLeaseRenewed();
        }

        return new LeaseKeepAliveResponse { Header = header, ID = request.ID, TTL = answer.RemainingSeconds };
    }

    public async ValueTask<LeaseTimeToLiveResponse> TimeToLiveAsync(LeaseTimeToLiveRequest request, Caller caller)
    {
        caller.Identify();
        if (request.Candidates.Count > 0)
        {
            return await FindUnconfirmedAsync(request).ConfigureAwait(false);
        }

        var id = request.ID;
        var answer = await partition.Replica.Leases.FindRemainingAsync(id).ConfigureAwait(false);
        if (!answer.IsConfirmed)
        {
            throw EtcdErrors.Refuse(Refusals.Of(answer.End));
        }

        await partition.ReadAsync().ConfigureAwait(false);
        var found = await partition.ListAsync(
            state => request.Keys ? state.MeasureLeaseKeys(id) : default,
            state => (Keys: KeysOf(state, request), Elsewhere: state.FindLeasePartitions(id), state.View.Revision)).ConfigureAwait(false);
        var response = new LeaseTimeToLiveResponse { Header = partition.Header(found.Revision), ID = id, TTL = -1 };
        if (found.Keys is { } keys && answer.GrantedSeconds > 0)
        {
            // A negative value means an unknown lease. This one exists until its revocation is applied.
            response.TTL = Math.Max(0, answer.RemainingSeconds);
            response.GrantedTTL = answer.GrantedSeconds;
            foreach (var key in keys)
            {
                response.Keys.Add(Bytes.ToByteString(key));
            }

            if (request.Keys && found.Elsewhere is { IsEmpty: false } elsewhere)
            {
                ByteString[] all =
                [
                    .. response.Keys.Concat(await access.ReadElsewhereAsync(id, elsewhere).ConfigureAwait(false))
                        .Order(ByteStringComparer.Instance),
                ];
                response.Keys.Clear();
                response.Keys.AddRange(all);
            }
        }

        LeaseAccess.CheckRead(response.Keys, caller);
        return response;
    }

    public async ValueTask<LeaseLeasesResponse> LeasesAsync(LeaseLeasesRequest request, Caller caller)
    {
        caller.Identify();
        var (leases, revision) = await access.ListAsync(caller).ConfigureAwait(false);
        var response = new LeaseLeasesResponse { Header = partition.Header(revision) };
        foreach (var lease in leases)
        {
            response.Leases.Add(new LeaseStatus { ID = lease.Id });
        }

        return response;
    }

    private async ValueTask<LeaseGrantResponse> GrantAsync(LeaseGrantRequest request, Caller caller, SpaceUse use)
    {
        await partition.Space.UseAsync(SpaceCost.LeaseBytes, use).ConfigureAwait(false);
        if (request.TTL > LeaseTimers.TtlSecondsMax)
        {
            throw EtcdErrors.Refuse(EtcdErrors.LeaseTtlTooLarge);
        }

        if (request.ID != 0)
        {
            // The last lease with the id may still have keys in other partitions, and then the id is taken.
            await revocations.AwaitAsync(request.ID, options.RequestTimeout).ConfigureAwait(false);
        }

        var id = request.ID == 0 ? NewId() : request.ID;
        var ttl = Math.Max(request.TTL, partition.Replica.Leases.MinTtlSeconds);
        var grant = new LeaseGrantCommand(id, ttl) { IgnoresQuota = use != SpaceUse.Data };
        var outcome = await budgets.GrantAsync(grant, caller, request.ForSession).ConfigureAwait(false);
        metrics.OnLeaseGranted(ttl);
        return new LeaseGrantResponse { Header = partition.Header(outcome), ID = id, TTL = ttl };
    }

    private async Task<LeaseTimeToLiveResponse> FindUnconfirmedAsync(LeaseTimeToLiveRequest request)
    {
        if (request.Candidates.Count > CandidatesMax)
        {
            throw RequestField.Refuse("candidates", $"a request can have up to {CandidatesMax}");
        }

        var view = await partition.ReadAsync().ConfigureAwait(false);
        var unconfirmed = await partition.QueryAsync(
            state => request.Candidates.Where(id => state.FindLease(id) is not { IsUnconfirmed: false }).ToList()).ConfigureAwait(false);
        return new LeaseTimeToLiveResponse { Header = partition.Header(view.Revision), TTL = -1, Unconfirmed = { unconfirmed } };
    }

    /// <summary>Copies the keys if they are requested, because the state changes its own set.</summary>
    private static byte[][]? KeysOf(PartitionState state, LeaseTimeToLiveRequest request) =>
        state.FindLeaseKeys(request.ID) is { } keys ? [.. request.Keys ? keys : []] : null;

    /// <summary>A random positive number: the chance that it is taken is that of a broken disk.</summary>
    private static long NewId()
    {
        Span<byte> random = stackalloc byte[sizeof(long)];
        while (true)
        {
            RandomNumberGenerator.Fill(random);
            var id = BinaryPrimitives.ReadInt64LittleEndian(random) & long.MaxValue;
            if (id != 0)
            {
                return id;
            }
        }
    }
}
