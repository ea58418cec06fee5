using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.Server.Hosting;

namespace Coordination.Server.Elastic;

/// <summary>
/// The start of a member that can have moved, like its peers. It exchanges addresses with them until it has a leader, and then records its
/// own address. Members with the built-in CA and fixed embedded members use it. Not thread-safe.
/// </summary>
internal sealed partial class MemberMove(LocalMember member, MemberLocator locator, IReadOnlyList<Uri> seeds, ILogger<MemberMove> logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Null for a fixed member. It calls only its seeds, so a copy of its cluster never announces itself to the original. Other members
    /// also call the recorded addresses.
    /// </summary>
    private readonly CloneCheck? _clones =
        member.Options.Trust is null ? null : new(member.Identity.MemberId, UrlsOf(member), member.Reader.WithLongestTimeout());

    /// <summary>Returns null if an operator or <see cref="ElasticMember"/> changes the addresses of this member.</summary>
    public static MemberMove? Create(LocalMember member) => member.Options is { PeerSeeds: { } seeds, Locator: { } locator }
        ? new(member, locator, seeds, member.Loggers.CreateLogger<MemberMove>())
        : null;

    /// <summary>Checks the member's previous address, before the store opens.</summary>
    /// <exception cref="NodeStartException">The member still runs there.</exception>
    public Task CheckAsync(CancellationToken cancellationToken) => CheckAsync(member.Identity.Self.PeerUrls, cancellationToken);

    /// <summary>Completes when the cluster has the address of this member.</summary>
    /// <param name="home">The replica of partition 0.</param>
    /// <param name="awaitLeader">Waits for a linearizable read.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="NodeStartException">The member also runs at another address.</exception>
    public async Task RunAsync(PartitionReplica home, Func<CancellationToken, Task> awaitLeader, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var recording = RecordAsync(home, awaitLeader, stop.Token);
        Task[] steps = member.Directory.IsNew ? [recording] : [recording, LocateAsync(stop.Token)];
        var first = await Task.WhenAny(steps);
        await stop.CancelAsync();
        await Task.WhenAll(steps).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
        locator.Owner = member.Identity;
    }

    private static string[] UrlsOf(LocalMember member) =>
        [.. member.Options.InitialAdvertisePeerUrls.Select(static url => url.OriginalString)];

    private Task CheckAsync(IEnumerable<string> urls, CancellationToken stop) => _clones?.RunAsync(urls, stop) ?? Task.CompletedTask;

    private async Task LocateAsync(CancellationToken stop)
    {
        // A member at its recorded address usually starts within this time.
        await Task.Delay(Interval, member.Time, stop);
        using var peers = new RemoteMembers(_ => Task.FromResult<IEnumerable<Uri>>(seeds), member.Tls.Outgoing);
        peers.KeepTo(member.Identity.ClusterId);
        peers.KeepTo(member.Identity.Incarnation);
        while (true)
        {
            if (_clones is not null)
            {
                // The lists of running members have the moves that this member has missed.
                await peers.SearchAsync(stop);
                peers.Known = [.. peers.Known.Union(member.Members.All.SelectMany(static known => known.PeerUrls))];
                await CheckAsync(peers.Known, stop);
            }

            locator.Owner = member.Identity;
            await locator.LocateAsync(peers, member.Identity.MemberId, stop);
            await Task.Delay(Interval, member.Time, stop);
        }
    }

    private async Task RecordAsync(PartitionReplica home, Func<CancellationToken, Task> awaitLeader, CancellationToken stop)
    {
        await awaitLeader(stop);
        var (identity, urls) = (member.Identity, UrlsOf(member));
        while (member.Members.Find(identity.MemberId) is { } self && !self.PeerUrls.Intersect(urls).Any())
        {
            await CheckAsync(self.PeerUrls, stop);
            try
            {
                await new MemberEditor(home, member.Members).MoveAsync(self.Id, urls).WaitAsync(stop);
                LogMoved(self.Id, locator.Address);
            }
            catch (RefusedException refusal)
            {
                LogNotMoved(locator.Address, refusal.Message);
                await Task.Delay(Interval, member.Time, stop);
            }
        }

        if (_clones is not null && !identity.Self.PeerUrls.Intersect(urls).Any())
        {
            // The next start, and that of a clone, checks this address instead of the first one.
            var moved = identity.Members.Select(known => known.Id == identity.MemberId ? known with { PeerUrls = urls } : known);
            member.Directory.Store(identity with { Members = [.. moved] });
        }
    }

    [LoggerMessage(5309, LogLevel.Information, "this member ({Member:x}) has moved to {Address}")]
    private partial void LogMoved(ulong member, string address);

    [LoggerMessage(5310, LogLevel.Warning, "could not record the new address {Address} of this member ({Reason}); retrying")]
    private partial void LogNotMoved(string address, string reason);
}
