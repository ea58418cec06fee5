using Coordination.Api.Requests;
using Coordination.Client;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.V1;
using Google.Protobuf.WellKnownTypes;

namespace Coordination.Api.Recipes;

/// <summary>The service <c>coordination.v1.Sessions</c>. A session is a lease that only its client renews. Thread-safe.</summary>
internal sealed class SessionService(CoordinationClient client, LocalPartition home)
{
    private static readonly TimeSpan TtlDefault = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan TtlMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TtlMax = TimeSpan.FromDays(30);

    public async ValueTask<SessionResponse> OpenAsync(OpenSessionRequest request)
    {
        var ttl = RequestField.FindTime(request.Ttl, "ttl", TtlMin, TtlMax) ?? TtlDefault;
        RefuseIfLagging();
        var lease = await RecipeErrors.RunAsync(() => client.Leases.GrantReservedAsync(ttl)).ConfigureAwait(false);
        return new SessionResponse { LeaseId = lease.Id.Value, Ttl = Duration.FromTimeSpan(lease.TimeToLive) };
    }

    public async ValueTask<SessionResponse> RenewAsync(SessionRequest request)
    {
        var lease = RequestField.Session(request.LeaseId);
        var ttl = await RecipeErrors.RunAsync(() => client.Leases.RenewAsync(lease)).ConfigureAwait(false);
        return new SessionResponse { LeaseId = lease.Value, Ttl = Duration.FromTimeSpan(ttl) };
    }

    public async ValueTask<EndSessionResponse> EndAsync(SessionRequest request)
    {
        var lease = RequestField.Session(request.LeaseId);
        RefuseIfLagging();
        return new EndSessionResponse { Ended = await RecipeErrors.RunAsync(() => TryRevokeAsync(lease)).ConfigureAwait(false) };
    }

    /// <summary>The client in this process would repeat the call until its timeout, while the caller could use another member.</summary>
    private void RefuseIfLagging()
    {
        if (home.Replica.LacksEntries)
        {
            throw new RefusedException(Refusals.OfLagging(home.Replica));
        }
    }

    private async Task<bool> TryRevokeAsync(LeaseId lease)
    {
        try
        {
            await client.Leases.RevokeAsync(lease).ConfigureAwait(false);
            return true;
        }
        catch (LeaseNotFoundException)
        {
            return false;
        }
    }
}
