namespace Coordination.Client;

/// <summary>
/// Decides which cluster a client belongs to. The client starts with the first cluster that responds with a leader. It changes clusters
/// only after a restore or a wipe; <c>docs/reference/client.md</c> lists the conditions.
/// The Node and Python clients have the same rule. It uses no clock or network. Thread-safe.
/// </summary>
/// <param name="endpointCount">The number of distinct endpoints.</param>
internal sealed class ClusterPin(int endpointCount)
{
    private readonly Lock _lock = new();

    /// <summary>The endpoints at which the client's cluster has responded.</summary>
    private readonly HashSet<Uri> _own = [];

    /// <summary>The addresses of removed members. Another cluster at one of them is no successor.</summary>
    private readonly HashSet<Uri> _left = [];

    /// <summary>The members of the replaced cluster, until its successor has as many. A recovery can take several attempts.</summary>
    private readonly HashSet<Uri> _former = [];

    /// <summary>The possible successors that have responded with a leader since, by endpoint.</summary>
    private readonly Dictionary<Uri, (ClusterName? Cluster, bool IsRestore)> _replaced = [];

    /// <summary>The clusters that have run beside the client's cluster, at other endpoints.</summary>
    private readonly HashSet<ClusterName?> _foreign = [];

    /// <summary>The cluster at each endpoint that was tried since the first replacement.</summary>
    private readonly Dictionary<Uri, ClusterName?> _tried = [];
    private IReadOnlyList<Uri> _members = [];
    private volatile string? _name;
    private volatile bool _isOn = true;
    private int _endpointCount = endpointCount;
    private ClusterName? _cluster;

    /// <summary>The cluster that a wipe has replaced. It returns at <see cref="_former"/> if the wipe was an accident.</summary>
    private ClusterName? _wiped;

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
            EndSearchLocked();
        }
    }

    /// <summary>Called with the addresses of the current members.</summary>
    public void SetMembers(IReadOnlyList<Uri> members)
    {
        lock (_lock)
        {
            _left.UnionWith(_members);
            _left.ExceptWith(_members = members);
            if (members.Count >= _former.Count)
            {
                _former.Clear();
            }
        }
    }

    /// <summary>Records the result of a request, and returns whether <see cref="Name"/> has changed.</summary>
    /// <param name="endpoint">The endpoint.</param>
    /// <param name="cluster">The cluster that responded; null if the request failed, or the server names no cluster.</param>
    /// <param name="hasLeader">Whether the member has a leader. One that is left over from before a restore has none.</param>
    public bool Observe(Uri endpoint, ClusterName? cluster, bool hasLeader)
    {
        lock (_lock)
        {
            var isRestore = cluster?.Restored > _cluster?.Restored;
            var returns = cluster == _wiped && _former.Contains(endpoint);
            var canSucceed = IsOwnLocked(endpoint) || returns || (isRestore && CanBeMemberLocked(endpoint));
            if (cluster is not null && cluster == _cluster)
            {
                if (hasLeader && _replaced.Count > 0)
                {
                    RejectSuccessorsLocked();
                    EndSearchLocked();
                }

                _own.Add(endpoint);
            }
            else if (hasLeader && canSucceed && (IsOwnLocked(endpoint) || !_foreign.Contains(cluster)))
            {
                _replaced[endpoint] = (cluster, isRestore);
            }

            if (_replaced.Count > 0)
            {
                _tried[endpoint] = cluster;
            }

            var keepsId = canSucceed && isRestore && cluster?.Id == _cluster?.Id;
            var completesName = cluster != _cluster && cluster?.Matches(_name) == true && CanBeMemberLocked(endpoint);
            if (!hasLeader || !(_cluster is null || keepsId || completesName || IsSuccessorLocked(endpoint, cluster)))
            {
                return false;
            }

            if (_cluster is not null && !completesName)
            {
                _former.UnionWith(_members);
                (_members, _wiped) = ([], isRestore || returns ? null : _cluster);
            }

            (_cluster, _name) = (cluster, cluster?.ToString());
            _own.Clear();
            _own.Add(endpoint);
            EndSearchLocked();
            return true;
        }
    }

    /// <summary>The client's cluster is alive. A restore at its addresses stays possible, because old members can stop late.</summary>
    private void RejectSuccessorsLocked()
    {
        foreach (var (endpoint, (cluster, isRestore)) in _replaced)
        {
            if (!IsOwnLocked(endpoint))
            {
                _foreign.Add(cluster);
            }
            else if (!isRestore)
            {
                _own.Remove(endpoint);
            }
        }
    }

    /// <summary>The counts distinguish an election in the client's cluster from a minority that was not restored.</summary>
    private bool IsSuccessorLocked(Uri endpoint, ClusterName? cluster) =>
        _replaced.ContainsKey(endpoint) && _tried.Count >= _endpointCount && CountLocked(cluster) > CountLocked(_cluster);

    private bool IsOwnLocked(Uri endpoint) => _own.Contains(endpoint) && !_left.Contains(endpoint);

    /// <summary>A restore at another address can be the test of a backup, for example on a retired machine.</summary>
    private bool CanBeMemberLocked(Uri endpoint) =>
        _members.Count + _former.Count == 0 || _members.Contains(endpoint) || _former.Contains(endpoint);

    private int CountLocked(ClusterName? cluster) => _tried.Values.Count(found => found == cluster);

    private void EndSearchLocked()
    {
        _replaced.Clear();
        _tried.Clear();
    }
}
