using Coordination.Client;
using Coordination.Server.Incarnations;

namespace Coordination.Server.Elastic;

/// <summary>
/// Lets an Orleans client follow its cluster through a restore, which can change the id. It applies the rule of all clients,
/// <see cref="ClusterPin"/>, to the responses of each search. Thread-safe.
/// </summary>
internal sealed class ClusterSuccession
{
    private readonly Lock _lock = new();
    private readonly ClusterPin _pin = new(endpointCount: 0);
    private readonly Dictionary<Uri, Response> _responses = [];

    /// <summary>Records a response of the current search. A member without a report counts as having a leader.</summary>
    public void Record(Uri server, ulong cluster, IncarnationReport? report)
    {
        var restored = report is { Incarnation.IsBootstrap: false } ? report.Incarnation.Term : 0;
        lock (_lock)
        {
            _responses[server] = new(server, cluster, report?.HasLeader ?? true, restored);
        }
    }

    /// <summary>Ends a search. Returns the cluster that has replaced the client's one, or null.</summary>
    public ulong? EndSearch(ulong own)
    {
        lock (_lock)
        {
            var isOwn = _responses.Values.OrderByDescending(static one => one.HasLeader).ToLookup(one => one.Cluster == own);
            if (_pin.Name is null && isOwn[true].FirstOrDefault() is { } first)
            {
                ObserveLocked(first with { HasLeader = true });
            }

            _pin.SetEndpointCount(_responses.Count);
            _responses.Clear();

            // The pin accepts a successor that responds again after all other servers have.
            var ordered = isOwn[false].Concat(isOwn[true]).Concat(isOwn[false]);
            return ordered.FirstOrDefault(one => ObserveLocked(one) && one.Cluster != own)?.Cluster;
        }
    }

    private bool ObserveLocked(Response response) =>
        _pin.Observe(response.Server, ClusterName.OfRestore(response.Cluster, response.Restored), response.HasLeader);

    private sealed record Response(Uri Server, ulong Cluster, bool HasLeader, ulong Restored);
}
