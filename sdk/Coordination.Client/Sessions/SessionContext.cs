using Grpc.Core;

namespace Coordination.Client;

/// <summary>
/// Connects a session to the endpoints and the token that the other calls of its client use. Guarded by the lock of the
/// <see cref="ClientSession"/>, except for <see cref="NoteFailure"/>.
/// </summary>
internal sealed class SessionContext(Connections connections) : ISessionContext
{
    private const int BusyAcquisitionsPerTick = 25;

    private readonly LockStreamPlacement<Endpoint> _placement = new(
        key => connections.Endpoints.All.Count > 1 ? connections.LockLeaders?.Find(key) : null,
        connections.Options.PreferLeader ? 1 : BusyAcquisitionsPerTick);

    public CallHeaders? Headers => connections.Authenticator.Current;

    public bool TryForget(CallHeaders? rejected) => connections.Authenticator.TryForget(rejected);

    public CallHeaders? Accept(string token) => connections.Authenticator.Accept(token);

    public IReadOnlyList<Uri> RankEndpoints() => connections.Endpoints.Rank(_placement.Preferred ?? connections.Leaders?.Find());

    public Uri? FindBetterEndpoint(Uri current)
    {
        _placement.OnTick();
        var better = _placement.Preferred ?? connections.Endpoints.FindNearer(current);
        return better is not null && better.Address != current && connections.Endpoints.Choose(better) == better ? better.Address : null;
    }

    public void OnTicket(LockTicket ticket)
    {
        if (ticket.Acquisition is { } acquisition)
        {
            _placement.OnAcquisition(acquisition.Key.Memory);
        }
    }

    /// <inheritdoc cref="EndpointPool.NoteFailure"/>
    public Action? NoteFailure(Uri address, Status status)
    {
        connections.LockLeaders?.Forget(connections.Endpoints.Get(address));
        _placement.OnFailure();
        var waited = status.StatusCode == StatusCode.DeadlineExceeded ? connections.Options.AttemptTimeout : default;
        return connections.Endpoints.NoteFailure(address, CallFailure.ReasonOf(new RpcException(status)), waited);
    }
}
