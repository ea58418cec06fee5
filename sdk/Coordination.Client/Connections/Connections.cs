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
        UnaryCaller = new UnaryCaller(Endpoints, Authenticator, Leaders, options, Telemetry);
        Keeper = new LeaseKeeper(Endpoints, Authenticator, options, Telemetry);
        Spares = new SpareLeases(Keeper.Time);
    }

    public CoordinationClientOptions Options { get; }

    public Telemetry Telemetry { get; }

    public EndpointPool Endpoints { get; }

    public Authenticator Authenticator { get; }

    /// <summary>Gets the leader tracker; null unless writes prefer the leader.</summary>
    public LeaderTracker? Leaders { get; }

    public UnaryCaller UnaryCaller { get; }

    public LeaseKeeper Keeper { get; }

    public SpareLeases Spares { get; }

    public async ValueTask DisposeAsync()
    {
        await Spares.DisposeAsync().ConfigureAwait(false);
        await Keeper.DisposeAsync().ConfigureAwait(false);
        if (Leaders is not null)
        {
            await Leaders.DisposeAsync().ConfigureAwait(false);
        }

        Endpoints.Dispose();
    }
}
