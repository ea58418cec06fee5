namespace Coordination.Client;

/// <summary>Applies a <see cref="ClusterPin"/> to the headers of one endpoint's requests and responses. Thread-safe.</summary>
/// <param name="pin">The choice of the cluster.</param>
/// <param name="address">The endpoint.</param>
/// <param name="onPinned">Called when a response of the endpoint has changed that choice.</param>
internal sealed class ClusterCheck(ClusterPin pin, Uri address, Action<Uri>? onPinned)
{
    /// <summary>The beginning of the error for another cluster.</summary>
    public const string OtherCluster = "The server belongs to cluster";

    /// <summary>Gets the value of <see cref="ClusterGuard.Header"/> for the next request.</summary>
    public string Expected => pin.Name ?? ClusterGuard.Any;

    /// <summary>Records the result of a request. Returns the error if another cluster has responded.</summary>
    /// <param name="expected">The value in the request.</param>
    /// <param name="named">The value in the response; null if the request failed, or the server names no cluster.</param>
    public string? Observe(string expected, string? named)
    {
        var parts = named?.Replace(ClusterGuard.NoLeader, "", StringComparison.Ordinal).Split(ClusterGuard.Member);
        var cluster = parts is null ? default(ClusterName?) : new ClusterName(parts[0]);
        var hasLeader = named?.EndsWith(ClusterGuard.NoLeader, StringComparison.Ordinal) == false;
        if (pin.Observe(address, cluster, hasLeader, parts is [_, var member] ? member : ""))
        {
            onPinned?.Invoke(address);
        }

        var own = expected == ClusterGuard.Any ? pin.Name : expected;
        return cluster is not { } found || own is null || found.Matches(own)
            ? null
            : $"{OtherCluster} {cluster}, but this client uses cluster {own}. List the endpoints of one cluster only. "
                + "After a restore, stop all old members. If this server has replaced the cluster, restart this client.";
    }
}
