using Coordination.Partitioning.Members;
using Coordination.Replication.Directories;

namespace Coordination.Server.Elastic;

/// <summary>
/// Manages the membership of a process with a data directory. The process is a standby until the leader adds it, and then runs a node.
/// After its removal, it deletes its data and is a standby again. One background loop does the work. Thread-safe.
/// </summary>
internal sealed partial class ElasticMember : IAsyncDisposable
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(1);

    /// <summary>The interval of reports while the process waits for an answer: as a standby, and while it leaves.</summary>
    private static readonly TimeSpan WaitInterval = TimeSpan.FromMilliseconds(300);

    /// <summary>The time without a leader after which a leaving process stops. An election takes less.</summary>
    private static readonly TimeSpan LeaderWaitMax = TimeSpan.FromSeconds(3);

    /// <summary>The pause after a failed start of the node, in which the leader can choose another standby.</summary>
    private static readonly TimeSpan FailurePause = TimeSpan.FromSeconds(10);

    private readonly ElasticOptions _options;
    private readonly NodeOptions _node;
    private readonly RemoteCluster _cluster;
    private readonly Action<CoordinatorNode?> _attach;
    private readonly ILoggerFactory _loggers;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly string _address;
    private readonly MemberFolder _folder;
    private readonly ProcessReporter _reporter;
    private readonly ProcessReports _reports;
    private readonly ElasticEndpoints _endpoints;
    private readonly MemberLocator _locator;
    private readonly CancellationTokenSource _leaving = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Starts the loop.</summary>
    /// <param name="options">The options of the cluster.</param>
    /// <param name="node">The options of the node. Its initial cluster is replaced.</param>
    /// <param name="cluster">The access to the members.</param>
    /// <param name="attach">Receives each node after its start, and null before its stop.</param>
    /// <param name="loggers">The factory of loggers.</param>
    public ElasticMember(
        ElasticOptions options, NodeOptions node, RemoteCluster cluster, Action<CoordinatorNode?> attach, ILoggerFactory loggers)
    {
        (_options, _cluster, _attach, _loggers, _time) = (options, cluster, attach, loggers, node.TimeProvider);
        _logger = loggers.CreateLogger<ElasticMember>();
        _address = node.InitialAdvertisePeerUrls[0].OriginalString;
        _folder = new MemberFolder(node.DataDirectory);
        _reports = new ProcessReports(_time);
        _endpoints = new ElasticEndpoints(_reports);
        _locator = new MemberLocator(_address, _time);
        var place = new ProcessPlace(node.Zone ?? string.Empty, options.Machine);
        _reporter = new ProcessReporter(cluster.Members, _address, place);
        _node = node with { Elastic = _endpoints, Locator = _locator };
        Ended = Task.Run(RunAsync);
    }

    /// <summary>Gets a task that completes when this process knows its role: its node has started, or it has no member.</summary>
    public Task Ready => _ready.Task;

    /// <summary>Gets the loop. It fails if the node cannot continue.</summary>
    public Task Ended { get; }

    /// <summary>Waits until the cluster does not need this process. The node can run until the disposal.</summary>
    public async Task LeaveAsync(CancellationToken cancellationToken)
    {
        await _leaving.CancelAsync();
        await Task.WhenAny(_released.Task, Ended).WaitAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _leaving.CancelAsync();
        await _stopping.CancelAsync();
        await Ended.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _leaving.Dispose();
        _stopping.Dispose();
    }

    /// <summary>
    /// Transfers the leaderships of partitions before the removal disconnects this member. Partition 0 does that by itself.
    /// </summary>
    private static async Task HandOverPartitionsAsync(CoordinatorNode node)
    {
        try
        {
            await Task.WhenAll(node.Foundation.Store.Partitions.Where(static replica => replica.Partition != 0)
                .Select(static replica => replica.HandOverLeadershipAsync()));
        }
        catch (InvalidOperationException)
        {
            // A replica has just moved to another member.
        }
    }

    private async Task RunAsync()
    {
        try
        {
            while (!_leaving.IsCancellationRequested)
            {
                _locator.Owner = _folder.FindOwner();
                await (_locator.Owner is { } owner ? ResumeAsync(owner) : StandByAsync());
            }
        }
        catch (OperationCanceledException) when (_leaving.IsCancellationRequested)
        {
            // The process stops.
        }

        await _reporter.SendAsync(ProcessState.Stopped, CancellationToken.None);
    }

    private async Task ResumeAsync(StoredIdentity owner)
    {
        _cluster.Members.KeepTo(owner.ClusterId);
        _cluster.Members.KeepTo(owner.Incarnation);
        _cluster.Members.Known = [.. owner.Members.SelectMany(static member => member.PeerUrls.Take(1)).Append(_address).Distinct()];
        await _locator.CheckNotRunningAsync(_cluster.Members, owner, _leaving.Token);
        CoordinatorNode? node = null;
        try
        {
            node = await StartAsync(OptionsOf(InitialClusterState.Existing, []), owner.MemberId);
        }
        catch (NodeStartException)
        {
            // A full or damaged directory does not matter after its member was replaced.
            await _cluster.Members.SearchAsync(_leaving.Token);
            if (await _cluster.FindMembersAsync(_leaving.Token) is not { } members || members.Any(other => other.ID == owner.MemberId))
            {
                throw;
            }
        }

        await ServeAsync(node, owner.MemberId);
    }

    private async Task StandByAsync()
    {
        while (_cluster.Members.ClusterId == 0)
        {
            // Only a process that has never seen a cluster reaches this point.
            if (_folder.HasPermit && !await _cluster.Members.SearchAsync(_leaving.Token))
            {
                await CreateClusterAsync();
                return;
            }

            await _reporter.SendAsync(ProcessState.Standby, _leaving.Token);
            await Task.Delay(_cluster.Members.ClusterId == 0 ? WaitInterval : TimeSpan.Zero, _time, _leaving.Token);
        }

        _folder.DeletePermit();
        _ready.TrySetResult();
        while (await _reporter.SendAsync(ProcessState.Standby, _leaving.Token) is not { IsAdded: true })
        {
            await Task.Delay(WaitInterval, _time, _leaving.Token);
        }

        await JoinAsync();
    }

    private async Task CreateClusterAsync()
    {
        // The token makes the id of the cluster unique.
        var options = OptionsOf(InitialClusterState.New, []) with { InitialClusterToken = $"{Guid.NewGuid()}" };
        var node = await CoordinatorNode.StartEmbeddedAsync(_ => options, _loggers, _leaving.Token);
        _cluster.Members.KeepTo(node.ClusterId);
        LogCreated(node.ClusterId, _folder.PermitPath);
        await ServeAsync(node, node.MemberId);
    }

    private async Task JoinAsync()
    {
        CoordinatorNode? node;
        try
        {
            node = await StartAsync(OptionsOf(InitialClusterState.Existing, _cluster.Members.Known), member: null)
                ?? throw new NodeStartException("the leader has removed it before it had the data; check that the members can reach it");
        }
        catch (Exception failure) when (failure is NodeStartException or IOException or UnauthorizedAccessException)
        {
            LogNotJoined(failure.Message, FailurePause);
            await _reporter.SendAsync(ProcessState.Stopped, _leaving.Token);
            await Task.Delay(FailurePause, _time, _leaving.Token);
            node = null;
        }

        await ServeAsync(node, _folder.FindOwner()?.MemberId);
    }

    private NodeOptions OptionsOf(InitialClusterState state, IEnumerable<string> members) => _node with
    {
        InitialClusterState = state,
        InitialCluster = members.Where(url => url != _address).Select(static url => (Name: url, Url: url))
            .Append((_node.Name, Url: _address))
            .ToDictionary(static member => member.Name, static IReadOnlyList<Uri> (member) => [new Uri(member.Url)]),
    };

    /// <returns>Null if the member was removed.</returns>
    private async Task<CoordinatorNode?> StartAsync(NodeOptions options, ulong? member)
    {
        using var starting = CancellationTokenSource.CreateLinkedTokenSource(_leaving.Token);
        var watch = WatchStartAsync(member, starting);
        try
        {
            return await CoordinatorNode.StartEmbeddedAsync(_ => options, _loggers, starting.Token);
        }
        catch (Exception failure) when (
            failure is MemberRemovedException || (failure is OperationCanceledException && !_leaving.IsCancellationRequested))
        {
            return null;
        }
        finally
        {
            await starting.CancelAsync();
            await watch.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>
    /// Checks the membership while the node starts. Finds members that have moved, updates this member's address if it has changed, and
    /// cancels the start if the member was removed. In all these cases, the node would otherwise never find a leader.
    /// </summary>
    private async Task WatchStartAsync(ulong? member, CancellationTokenSource starting)
    {
        while (true)
        {
            await _reporter.SendAsync(ProcessState.Starting, starting.Token);
            await (member is { } id ? _locator.LocateAsync(_cluster.Members, id, starting.Token) : Task.CompletedTask);
            if (await _cluster.FindMembersAsync(starting.Token) is { } members)
            {
                var self = members.FirstOrDefault(other => member is null ? other.PeerURLs.Contains(_address) : other.ID == member);
                if (self is null)
                {
                    await starting.CancelAsync();
                }
                else if (!self.PeerURLs.Contains(_address))
                {
                    await _cluster.MoveAsync(self.ID, _address, starting.Token);
                }
            }

            await Task.Delay(ReportInterval, _time, starting.Token);
        }
    }

    /// <summary>Runs a node until its member is removed. Deletes the data only when a majority without this member confirms that.</summary>
    private async Task ServeAsync(CoordinatorNode? node, ulong? member)
    {
        if (node is not null)
        {
            await RunNodeAsync(node);
        }

        if (member is null)
        {
            return;
        }

        // A leaving process has no next round, and the others can change their leader right after a removal.
        var members = await _cluster.FindMembersAsync(_stopping.Token);
        while (members is null && node is not null && _leaving.IsCancellationRequested)
        {
            await Task.Delay(WaitInterval, _time, _stopping.Token);
            members = await _cluster.FindMembersAsync(_stopping.Token);
        }

        if (members is not null && members.All(other => other.ID != member))
        {
            _folder.Clear();
            LogCleared(member.Value);
            return;
        }

        await Task.Delay(ReportInterval, _time, _leaving.Token);
    }

    private async Task RunNodeAsync(CoordinatorNode node)
    {
        await using var running = node;
        _cluster.Members.KeepTo(node.Foundation.Directory.Identity.Incarnation);
        _folder.DeletePermit();
        node.Services.GetRequiredService<ClusterDirector>()
            .AddHostRule(new VoterDirector(node, _reports, _locator.Locations, _options, _stopping.Token));
        _locator.Owner = node.Foundation.Directory.Identity;
        _endpoints.Attach(node);
        _attach(node);
        _ready.TrySetResult();
        try
        {
            await ReportAsMemberAsync(node);
            await HandOverAsync(node);
            if (await node.Failed.WaitAsync(_stopping.Token) is not MemberRemovedException and var failure)
            {
                throw new NodeStartException(failure.Message, failure);
            }
        }
        finally
        {
            _attach(null);
            _endpoints.Attach(null);
        }
    }

    private async Task ReportAsMemberAsync(CoordinatorNode node)
    {
        while (!_leaving.IsCancellationRequested && !node.Failed.IsCompleted)
        {
            var members = node.Foundation.Members;
            _cluster.Members.Known = [.. members.All.Select(member => member.Id == node.MemberId ? _address : member.PeerUrls[0])];
            var hasMoved = members.Find(node.MemberId) is { } self && !self.PeerUrls.Contains(_address);
            if (await _reporter.SendAsync(ProcessState.Member, _stopping.Token) is null || hasMoved)
            {
                await _locator.LocateAsync(_cluster.Members, node.MemberId, _stopping.Token);
            }

            if (hasMoved)
            {
                // A leader of an earlier release does not record locations itself.
                await _cluster.MoveAsync(node.MemberId, _address, _stopping.Token);
            }

            await Task.WhenAny(node.Failed, Task.Delay(ReportInterval, _time, _leaving.Token));
        }
    }

    /// <summary>Waits until the leader has removed this member or allowed it to stop. Returns early if there is no leader.</summary>
    private async Task HandOverAsync(CoordinatorNode node)
    {
        var answered = _time.GetTimestamp();
        while (!node.Failed.IsCompleted)
        {
            await HandOverPartitionsAsync(node);
            var answer = await _reporter.SendAsync(ProcessState.Leaving, _stopping.Token);
            answered = answer is null ? answered : _time.GetTimestamp();

            // A busy leader answers reports late, but continues the handover.
            if (answer?.State == ProcessState.Stopped
                || (_time.GetElapsedTime(answered) > LeaderWaitMax && await _cluster.FindMembersAsync(_stopping.Token) is null))
            {
                await _reporter.SendAsync(ProcessState.Stopped, _stopping.Token);
                _released.TrySetResult();
                return;
            }

            await Task.WhenAny(node.Failed, Task.Delay(WaitInterval, _time, _stopping.Token));
        }
    }

    [LoggerMessage(5305, LogLevel.Information, "created the cluster {Cluster:x}, as {Permit} asked for")]
    private partial void LogCreated(ulong cluster, string permit);

    [LoggerMessage(5306, LogLevel.Warning, "this process could not become a member, and stands by again in {Delay}: {Reason}")]
    private partial void LogNotJoined(string reason, TimeSpan delay);

    [LoggerMessage(5307, LogLevel.Information, "member {Member:x} of this process was removed; its copy of the data is deleted")]
    private partial void LogCleared(ulong member);
}
