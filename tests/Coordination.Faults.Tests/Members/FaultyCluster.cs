using System.Net;
using Coordination.Faults.Tests.Load;
using Coordination.OrleansClients;
using Coordination.Processes.Links;
using Google.Protobuf;

namespace Coordination.Faults.Tests.Members;

/// <summary>
/// Members in separate processes, with a relay in front of each peer port. Faults must be applied by one thread at a time. Disposal ends
/// all processes and removes the data, unless <see cref="KeepsData"/> is set.
/// </summary>
public sealed class FaultyCluster : IAsyncDisposable
{
    /// <summary>The time limit for operations that must succeed after all faults are repaired.</summary>
    public static readonly TimeSpan RecoveryMax = TimeSpan.FromSeconds(90);

    /// <summary>The wait for a cluster that recovers. Its calls fail meanwhile.</summary>
    public static readonly WaitOptions Recovery =
        WaitOptions.Despite<RpcException>() with { Limit = RecoveryMax, Pause = TimeSpan.FromMilliseconds(50) };
    private static readonly TimeSpan StatusMax = TimeSpan.FromMilliseconds(500);

    private readonly PeerRelay[] _relays;
    private readonly TestMember[] _processes;
    private OrleansClient? _orleans;

    private FaultyCluster(ClusterSettings settings, DirectoryInfo folder, IReadOnlyList<WallClock> clocks)
    {
        Settings = settings;
        Folder = folder;
        Links = new LinkTable(clocks.Count);
        var command = settings.UsesGrains ? ServerCommand.WithSilo : ServerCommand.Coordinator;
        _processes =
        [
            .. clocks.Select((clock, number) => new TestMember(number, FolderOf(number), clock, FlagsOf)
            {
                Command = command,
                Site = settings.Network?.Sites[SiteOf(number)],
            }),
        ];
        Array.ForEach(_processes, static member => member.Site?.Publish(member.ClientUrl.Port));
        Members = _processes[..settings.Members];
        Partitions = new ClusterPartitions(Members, settings.Network is null ? ClusterPartitions.Replicas : 0u);
        _relays = [.. _processes.Select(member => PeerRelay.Open(
            member.Number, member.AdvertisedPeerPort, member.PeerPort, Links, port => FindDialer(port, member.AdvertisedPeerPort)))];
    }

    public ClusterSettings Settings { get; }

    /// <summary>Gets all members with data, including those that were removed or that are not added yet.</summary>
    public IReadOnlyList<TestMember> Members { get; }

    /// <summary>Gets the members that are part of the cluster now.</summary>
    public IReadOnlyList<TestMember> CurrentMembers => [.. Members.Where(member => member.IsMember)];

    public LinkTable Links { get; }

    /// <summary>
    /// Gets a value that indicates whether the cluster has more members than a partition has replicas, so that a replica can move.
    /// </summary>
    public bool HasRoomToMove => Members.Count > ClusterPartitions.Replicas;

    public ClusterPartitions Partitions { get; }

    /// <summary>Gets or sets a value that indicates whether the data and the history are kept, to investigate a failure.</summary>
    public bool KeepsData { get; set; }

    /// <summary>Gets the folder of the data and the history.</summary>
    public DirectoryInfo Folder { get; }

    /// <summary>Starts a cluster, and waits until every member serves.</summary>
    public static async Task<FaultyCluster> Start(ClusterSettings? settings = null)
    {
        var folder = Directory.CreateTempSubdirectory("faults-");
        List<WallClock> clocks = [];
        settings ??= new ClusterSettings();
        foreach (var number in Enumerable.Range(1, settings.Members + (settings.HasWitness ? 1 : 0)))
        {
            FileInfo offset = new(Path.Combine(folder.FullName, FormattableString.Invariant($"clock-{number}")));
            clocks.Add(await WallClock.Open(offset, TestContext.Current.CancellationToken));
        }

        var cluster = new FaultyCluster(settings, folder, clocks);
        try
        {
            foreach (var later in cluster.Members.Skip(settings.Founders ?? settings.Members))
            {
                later.IsMember = false;
            }

            cluster.Restore();
            await cluster.AwaitServing(cluster.CurrentMembers);
            if (settings.UsesGrains)
            {
                cluster._orleans = await OrleansClient.Start([.. cluster.Members.Select(static member => member.ClientUrl)]);
                var calls = new MemberCalls(cluster._orleans.CreateCalls(pingTimeout: TimeSpan.FromSeconds(2)));
                Array.ForEach(cluster._processes, member => member.GrainCalls = calls);
            }

            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits until a member leads in the latest term that any member reports, and returns it.</summary>
    public async Task<TestMember> FindLeader() => (await FindLeaderStatus()).Leader;

    /// <summary>Waits for a leader and returns it with its status.</summary>
    public async Task<(TestMember Leader, Etcd.StatusResponse Status)> FindLeaderStatus()
    {
        var statuses = await Eventually.Returns(
            () => Task.WhenAll(Members.Select(FindStatus)), static answers => FindLeader(answers) >= 0, DescribeOutput, Recovery);
        var leader = FindLeader(statuses);
        return (Members[leader], statuses[leader]!);

        static int FindLeader(Etcd.StatusResponse?[] answers)
        {
            var latest = answers.Max(static status => status?.RaftTerm);
            return Array.FindIndex(
                answers, status => status is not null && status.Leader == status.Header.MemberId && status.RaftTerm == latest);
        }
    }

    /// <summary>Makes a member the leader.</summary>
    public async Task MoveLeadership(TestMember target)
    {
        var id = (await Insist(target, "report its status", static calls => calls.Status(MemberCalls.CallMax))).Header.MemberId;
        for (var leader = await FindLeader(); leader != target; leader = await FindLeader())
        {
            await leader.Calls.MoveLeader(id);
        }
    }

    /// <summary>Returns the status of a member, or null if it does not respond.</summary>
    public static async Task<Etcd.StatusResponse?> FindStatus(TestMember member)
    {
        try
        {
            return await member.Calls.Status(StatusMax);
        }
        catch (RpcException)
        {
            return null;
        }
    }

    /// <summary>Waits until each of the members serves linearizable reads in all key spaces.</summary>
    /// <exception cref="TimeoutException">A member did not serve in time. The message contains the members' output.</exception>
    public async Task AwaitServing(IEnumerable<TestMember> members)
    {
        foreach (var (member, space) in members.SelectMany(_ => KeySpace.All, (member, space) => (member, space)))
        {
            Etcd.RangeRequest read = new() { Key = ByteString.CopyFromUtf8(space.Key("!ready?")) };
            await Insist(member, "serve", calls => calls.Range(read));
        }
    }

    /// <summary>
    /// Retries a call until it succeeds and meets an optional condition. On a busy machine, calls can time out without any fault.
    /// </summary>
    /// <exception cref="TimeoutException">The member has ended, or the time is over. The message contains the members' output.</exception>
    public Task<T> Insist<T>(TestMember member, string what, Func<MemberCalls, Task<T>> call, Predicate<T>? until = null) =>
        Eventually.Returns(
            async () =>
            {
                try
                {
                    return await call(member.Calls);
                }
                catch (RpcException error) when (!member.IsRunning)
                {
                    // Its last lines come first, because the summary of a run shows only the start of a message.
                    var last = string.Join('\n', member.Output.Split('\n').TakeLast(5));
                    throw new TimeoutException($"{member.Name} has ended, and does not {what}: {error.Status}\n{last}\n{DescribeOutput()}");
                }
            },
            response => until?.Invoke(response) ?? true, () => $"{member.Name} does not {what}.\n{DescribeOutput()}", Recovery);

    /// <summary>Waits until every member has applied the revision, and asserts that all members have the same hash up to it.</summary>
    public async Task AssertAgreement(long revision)
    {
        List<Etcd.HashKVResponse> hashes = [];
        foreach (var member in CurrentMembers)
        {
            hashes.Add(await Insist(member, $"reach revision {revision}", calls => calls.HashKV(revision)));
        }

        var kinds = hashes.Select(hash => (hash.Hash, hash.CompactRevision)).Distinct().Count();
        Assert.True(kinds == 1, $"The members do not agree on revision {revision}: {string.Join("; ", hashes)}");
    }

    /// <summary>Returns the members that a client uses: all, or those of one site. Clients alternate between the sites.</summary>
    public IReadOnlyList<TestMember> FindMembersNear(int client) =>
        [.. Members.Where(member => member.Site == Members[client % Members.Count].Site)];

    /// <summary>Resets all connections between two members.</summary>
    public void ResetConnections(int one, int other)
    {
        _relays[one].Reset(other);
        _relays[other].Reset(one);
    }

    /// <summary>Ends every fault: opens all links, resumes or restarts all members, and corrects all clocks.</summary>
    public void Restore()
    {
        Links.Heal();
        Settings.Network?.Heal();
        foreach (var member in _processes)
        {
            member.Restore();
        }
    }

    /// <summary>Returns the last output of all members.</summary>
    public string DescribeOutput() => string.Join('\n', _processes.Select(member => $"--- {member.Name}:\n{member.Output}"));

    public async ValueTask DisposeAsync()
    {
        await (_orleans?.DisposeAsync() ?? ValueTask.CompletedTask);
        foreach (var relay in _relays)
        {
            await relay.DisposeAsync();
        }

        foreach (var member in _processes)
        {
            await member.DisposeAsync();
        }

        WallClock.RemoveLeftovers();
        if (!KeepsData)
        {
            Folder.Delete(recursive: true);
        }
    }

    private int SiteOf(int number) => number < Settings.Members ? number % 2 : 2;

    private DirectoryInfo FolderOf(int number) =>
        Settings.Folders.TryGetValue(number, out var folder) ? folder : Folder.CreateSubdirectory($"m{number + 1}");

    private IEnumerable<string> FlagsOf(TestMember self) =>
    [
        $"--initial-advertise-peer-urls={UrlOf(self)}",
        .. self.JoinedCluster is { } joined
            ? [$"--initial-cluster={joined}", "--initial-cluster-state=existing"]
            : new[] { $"--initial-cluster={string.Join(',', _processes.Take(Settings.Founders ?? _processes.Length).Select(Describe))}" },
        .. Settings.HasWitness ? [$"--witness={_processes[^1].Name}"] : Array.Empty<string>(),
        .. self.Site is null
            ? Array.Empty<string>()
            : [$"--listen-peer-urls={UrlOf(self)}", $"--zone=site-{SiteOf(self.Number) + 1}"],
        .. Settings.Flags,
    ];

    /// <summary>Returns the member's entry in a list of initial members: NAME=URL.</summary>
    public static string Describe(TestMember member) => $"{member.Name}={UrlOf(member)}";

    /// <summary>Returns the URL at which the other members find a member.</summary>
    public static string UrlOf(TestMember member) =>
        FormattableString.Invariant($"http://{member.Site?.Address ?? IPAddress.Loopback}:{member.AdvertisedPeerPort}");

    private int? FindDialer(int port, int dialed)
    {
        int?[] processes = [.. _processes.Select(member => member.ProcessId)];
        var dialer = ConnectionOwner.Find(port, dialed, processes.OfType<int>());
        return dialer is null ? null : Array.IndexOf(processes, dialer);
    }
}
