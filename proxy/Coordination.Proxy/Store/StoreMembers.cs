using System.Net;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>
/// The members of the store's cluster. It selects the member for each new connection. Members from the settings are used until the
/// cluster's own list is known. Any thread selects; one loop updates the members.
/// </summary>
internal sealed partial class StoreMembers : ITargetSource, IDisposable
{
    private readonly ILogger<StoreMembers> _logger;
    private readonly StoreMember[] _seeds;
    private volatile StoreMember[] _listed = [];
    private uint _turn;

    public StoreMembers(IOptions<CoordinationProxyOptions> options, ILogger<StoreMembers> logger)
    {
        _logger = logger;
        _seeds = [.. options.Value.Coordinators.Distinct().Select(url => new StoreMember(url, isListed: false))];
    }

    /// <summary>Gets all members: those of the cluster's list, and those of the settings that the list does not contain.</summary>
    public IReadOnlyList<StoreMember> All
    {
        get
        {
            var listed = _listed;
            return [.. listed, .. _seeds.Where(seed => listed.All(member => member.Name != seed.Name))];
        }
    }

    /// <summary>
    /// Selects a member. Healthy members come first; then those of the cluster's list, since a member from the settings may be the same one
    /// under another name; then those with the fewest connections, in rotation. Unhealthy members are the last resort.
    /// </summary>
    public IRelayTarget? Choose(IPAddress client, IReadOnlyList<IRelayTarget> tried)
    {
        StoreMember[] left = [.. All.Where(member => !tried.Contains(member) && member.Problem != StoreProbe.OtherCluster)];
        var start = left.Length == 0 ? 0 : (int)(Interlocked.Increment(ref _turn) % (uint)left.Length);
        return left.Select((member, place) => (Member: member, Turn: (place + left.Length - start) % left.Length))
            .OrderByDescending(candidate => candidate.Member.IsHealthy)
            .ThenByDescending(candidate => candidate.Member.IsListed)
            .ThenBy(candidate => candidate.Member.Connections.Value)
            .ThenBy(candidate => candidate.Turn)
            .Select(candidate => candidate.Member)
            .FirstOrDefault();
    }

    /// <summary>Updates the member list and closes the connections to removed members.</summary>
    public void UpdateList(IReadOnlyList<Uri> urls)
    {
        var before = _listed;
        StoreMember[] after =
        [
            .. urls.Distinct().Select(url => before.FirstOrDefault(member => member.Url == url) ?? new StoreMember(url, isListed: true)),
        ];
        if (after.SequenceEqual(before))
        {
            return;
        }

        _listed = after;
        var names = string.Join(", ", after.Select(member => member.Name));
        Log.MembersChanged(_logger, names);
        foreach (var member in before.Except(after))
        {
            member.CloseConnections();
        }
    }

    /// <summary>Records the result of a member's probe.</summary>
    public void RecordProbe(StoreMember member, string? problem)
    {
        if (member.RecordProbe(problem))
        {
            Log.Changed(_logger, member.Name, problem ?? "healthy again");
        }
    }

    /// <summary>
    /// Closes the connections to unhealthy members if there are healthy ones. Clients only know the proxy's address, so they cannot switch
    /// to another member themselves.
    /// </summary>
    public void CloseUnhealthy()
    {
        var all = All;
        if (!all.Any(member => member.IsHealthy))
        {
            return;
        }

        foreach (var member in all.Where(member => !member.IsHealthy && member.Connections.Value > 0))
        {
            Log.Closed(_logger, member.Connections.Value, member.Name);
            member.CloseConnections();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var member in All)
        {
            member.Dispose();
        }
    }

    private static partial class Log
    {
        [LoggerMessage(EventId = 7110, Level = LogLevel.Information, Message = "the members of the store's cluster are {Members}")]
        public static partial void MembersChanged(ILogger logger, string members);

        [LoggerMessage(EventId = 7111, Level = LogLevel.Warning, Message = "member {Member} of the store: {State}")]
        public static partial void Changed(ILogger logger, string member, string state);

        [LoggerMessage(
            EventId = 7112, Level = LogLevel.Warning,
            Message = "closed {Connections} connections to member {Member} of the store, so that clients reconnect to another one")]
        public static partial void Closed(ILogger logger, int connections, string member);
    }
}
