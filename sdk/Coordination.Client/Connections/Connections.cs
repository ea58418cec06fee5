namespace Coordination.Client;

/// <summary>The components that a client shares with its namespaces.</summary>
internal sealed class Connections : IAsyncDisposable
{
    public Connections(CoordinationClientOptions options)
    {
        Options = options;
        Telemetry = new Telemetry(options);
        Endpoints = new EndpointPool(options, Telemetry);
        Authenticator = new Authenticator(options, Telemetry);
        Leaders = options.PreferLeader ? new LeaderTracker(Endpoints, Authenticator, options, Telemetry) : null;
        Zone = string.IsNullOrWhiteSpace(options.Zone) ? null : options.Zone.Trim();
        Members = options is { DiscoverMembers: true, CallInvokers: null } ? new MemberDiscovery(this) : null;
        var hasChoice = Endpoints.All.Count > 1 || Members is not null;
        Zones = Zone is not null && hasChoice ? new ZoneLocator(Endpoints, Authenticator, Zone, options) : null;
        LockLeaders = Leaders ?? (Zone is null && hasChoice ? new LeaderTracker(Endpoints, Authenticator, options, telemetry: null) : null);
        UnaryCaller = new UnaryCaller(Endpoints, Authenticator, Leaders, Zones, options, Telemetry);
        Keeper = new LeaseKeeper(this, SuspendAwareTime.For(options.TimeProvider));
        Session = new ClientSession(this, Keeper.Time);
        Locks = new LockStream(this);
        Spares = new SpareLeases(Keeper.Time);
    }

    public CoordinationClientOptions Options { get; }

    public Telemetry Telemetry { get; }

    public EndpointPool Endpoints { get; }

    public Authenticator Authenticator { get; }

    /// <summary>Gets the leader tracker; null unless writes prefer the leader.</summary>
    public LeaderTracker? Leaders { get; }

    /// <summary>Gets the leader tracker for the lock stream; null if a zone has precedence, or there is no choice.</summary>
    public LeaderTracker? LockLeaders { get; }

    /// <summary>Gets the client's zone; null for none.</summary>
    public string? Zone { get; }

    /// <summary>Gets the search for endpoints in the client's zone; null without a zone or a choice.</summary>
    public ZoneLocator? Zones { get; }

    /// <summary>Gets the discovery of further endpoints; null if it is off.</summary>
    public MemberDiscovery? Members { get; }

    public UnaryCaller UnaryCaller { get; }

    public ClientSession Session { get; }

    public LeaseKeeper Keeper { get; }

    public SpareLeases Spares { get; }

    public LockStream Locks { get; }

    /// <summary>Called with the members that an endpoint has listed. Returns the log entry for a change, or null.</summary>
    public Action? LearnMembers(Uri source, ulong clusterId, IReadOnlyList<Protocol.V1.SessionMember> members)
    {
        var change = Members?.Learn(source, clusterId, members);
        if (members.Count > 0)
        {
            Endpoints.SetMemberIds([.. members.Select(static member => member.Id)]);
        }

        return change;
    }

    public async ValueTask DisposeAsync()
    {
        await Spares.DisposeAsync().ConfigureAwait(false);
        await Keeper.DisposeAsync().ConfigureAwait(false);
        if (Members is not null)
        {
            await Members.DisposeAsync().ConfigureAwait(false);
        }

        if (LockLeaders is not null)
        {
            await LockLeaders.DisposeAsync().ConfigureAwait(false);
        }

        if (Zones is not null)
        {
            await Zones.DisposeAsync().ConfigureAwait(false);
        }

        Endpoints.Dispose();
    }
}
