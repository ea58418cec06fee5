namespace Coordination.Client;

/// <summary>
/// Decides which cluster a client belongs to. The client starts with the first cluster that responds with a leader. It moves only to a
/// cluster that responds in place of its members: one member for a later restore, and a majority for any other cluster.
/// The Node and Python clients have the same rule. It uses no clock or network. Thread-safe.
/// </summary>
/// <param name="endpointCount">The number of distinct endpoints.</param>
internal sealed class ClusterPin(int endpointCount)
{
    private readonly Lock _lock = new();

    /// <summary>The id of the member that has responded at an endpoint, or advertises it. Null marks another cluster.</summary>
    private readonly Dictionary<Uri, string?> _found = [];

    /// <summary>The members of the replaced cluster, until its successor has as many. A recovery can take several attempts.</summary>
    private readonly Dictionary<Uri, string?> _former = [];

    /// <summary>The cluster at each endpoint that was tried since a possible successor responded.</summary>
    private readonly Dictionary<Uri, ClusterName?> _tried = [];

    /// <summary>The ids of the current members; null until a member has listed them.</summary>
    private IReadOnlyList<string>? _members;
    private volatile string? _name;
    private volatile bool _isOn = true;
    private int _endpointCount = endpointCount;
    private ClusterName? _cluster;

    /// <summary>Gets the <see cref="ClusterName"/> of the client's cluster as text; null until it is known.</summary>
    public string? Name => _name;

    /// <summary>Gets a value that indicates whether requests name the cluster. A client with one endpoint has no choice.</summary>
    public bool IsOn { get => _isOn; init => _isOn = value; }

    /// <summary>Called when members were discovered, or have left.</summary>
    public void SetEndpointCount(int count)
    {
        lock (_lock)
        {
            (_endpointCount, _isOn) = (count, _isOn || count > 1);
            _tried.Clear();
        }
    }

    /// <summary>Chooses a cluster by its id, unless one is chosen. The next response completes the name.</summary>
    public void StartWith(string clusterId)
    {
        lock (_lock)
        {
            _name = (_cluster ??= new ClusterName(clusterId)).Text;
        }
    }

    /// <summary>Called with the ids of the current members. The endpoints of all other members no longer count.</summary>
    /// <returns>Whether an unknown member has joined, or a known one has left. The client then asks its endpoints again.</returns>
    public bool SetMembers(IReadOnlyList<string> members)
    {
        lock (_lock)
        {
            var before = _members ?? members;
            var isOutdated = !members.Except(before).All(_found.ContainsValue) || before.Except(members).Any(_found.ContainsValue);
            _members = members;
            if (members.Count >= _former.Values.Distinct().Count())
            {
                _former.Clear();
            }

            return isOutdated;
        }
    }

    /// <summary>Records the endpoint that a member advertises.</summary>
    public void Locate(string member, Uri endpoint)
    {
        lock (_lock)
        {
            _found[endpoint] = member;
        }
    }

    /// <summary>Records the result of a request, and returns whether <see cref="Name"/> has changed.</summary>
    /// <param name="endpoint">The endpoint.</param>
    /// <param name="cluster">The cluster that responded; null if the request failed, or the server names no cluster.</param>
    /// <param name="hasLeader">Whether the member has a leader. One that is left over from before a restore has none.</param>
    /// <param name="member">The id of the member that responded.</param>
    public bool Observe(Uri endpoint, ClusterName? cluster, bool hasLeader, string member = "")
    {
        lock (_lock)
        {
            if (cluster is not null && cluster == _cluster)
            {
                if (hasLeader && _tried.Count > 0)
                {
                    RejectOthersLocked();
                }

                _found[endpoint] = member;
                if (_tried.Count > 0)
                {
                    _tried[endpoint] = cluster;
                }

                return false;
            }

            var isCandidate = hasLeader && CanBeMemberLocked(endpoint);
            if (isCandidate || _tried.Count > 0)
            {
                _tried[endpoint] = cluster;
            }

            var isFirst = _cluster is null ? hasLeader : isCandidate && cluster?.Matches(_name) == true;
            if (!isFirst)
            {
                if (!isCandidate || !IsSuccessorLocked(endpoint, cluster))
                {
                    return false;
                }

                RetireMembersLocked();
            }

            _found[endpoint] = member;
            (_cluster, _name) = (cluster, cluster?.Text);
            _tried.Clear();
            return true;
        }
    }

    private bool IsSuccessorLocked(Uri endpoint, ClusterName? cluster)
    {
        // A client with mostly outdated endpoints cannot tell whether its cluster is down, so it does not switch.
        var found = _found.Keys.Count(IsMemberLocked);
        var size = _members is null ? found : Math.Min(_members.Count, _endpointCount);
        if (2 * found <= Math.Min(size, _found.Count))
        {
            return false;
        }

        // The counts distinguish an election in the client's cluster from a minority that was not restored.
        var count = CountLocked(cluster);
        var isPreferred = _tried.Count >= _endpointCount && count > CountLocked(_cluster);
        return IsRestoreLocked(cluster)
            ? isPreferred || cluster?.Id == _cluster?.Id
            : isPreferred && IsMemberLocked(endpoint) && 2 * count > size;
    }

    /// <summary>The client's cluster is alive. A restore in place of a member stays possible, because old members can stop late.</summary>
    private void RejectOthersLocked()
    {
        foreach (var (endpoint, cluster) in _tried)
        {
            if (cluster is not null && cluster != _cluster && !(IsRestoreLocked(cluster) && IsMemberLocked(endpoint)))
            {
                _found[endpoint] = null;
                _former.Remove(endpoint);
            }
        }

        _tried.Clear();
    }

    private void RetireMembersLocked()
    {
        foreach (var endpoint in _found.Keys.Where(IsMemberLocked).ToList())
        {
            _former[endpoint] = _found[endpoint];
        }

        foreach (var endpoint in _found.Keys.ToList())
        {
            _found[endpoint] = null;
        }

        _members = null;
    }

    private bool IsRestoreLocked(ClusterName? cluster) => cluster?.Restored > _cluster?.Restored;

    private bool IsMemberLocked(Uri endpoint) => _found.GetValueOrDefault(endpoint) is { } member && _members?.Contains(member) != false;

    /// <summary>Only a client without a list of members trusts an endpoint that has never responded. It holds no lock.</summary>
    private bool CanBeMemberLocked(Uri endpoint) =>
        IsMemberLocked(endpoint) || _former.ContainsKey(endpoint) || (_members is null && !_found.ContainsKey(endpoint));

    private int CountLocked(ClusterName? cluster) => _tried.Count(tried => tried.Value == cluster && CanBeMemberLocked(tried.Key));
}
