using System.Collections.Concurrent;
using Coordination.Server.Cluster;

namespace Coordination.Server.Elastic;

/// <summary>Refuses the clone of a machine, which looks like a move. It would vote in the name of its original. Thread-safe.</summary>
/// <param name="member">The member of the data directory.</param>
/// <param name="ownUrls">The peer URLs of this process.</param>
/// <param name="reader">Calls other members.</param>
internal sealed class CloneCheck(ulong member, IReadOnlyList<string> ownUrls, MemberListReader reader)
{
    /// <summary>Each URL is called once, because an abandoned address uses up the whole timeout.</summary>
    private readonly ConcurrentDictionary<string, Task<MemberList>> _lists = new();

    public static NodeStartException Refuse(ulong member, string original) => new(
        $"The data directory is a copy of that of the member {member:x}, which runs at {original}. Start this process with an empty "
        + "directory.");

    /// <summary>Looks for the original at some URLs, and at the URLs that the members there have recorded for it.</summary>
    /// <exception cref="NodeStartException">The member runs at another address.</exception>
    public async Task RunAsync(IEnumerable<string> urls, CancellationToken cancellationToken)
    {
        var recorded = await CheckAllAsync(urls);
        await CheckAllAsync(recorded.SelectMany(static found => found));

        Task<string[][]> CheckAllAsync(IEnumerable<string> all) =>
            Task.WhenAll(all.Except(ownUrls).Select(url => CheckAsync(url, cancellationToken)));
    }

    private async Task<string[]> CheckAsync(string url, CancellationToken cancellationToken)
    {
        var list = await _lists.GetOrAdd(url, asked => reader.ReadAsync(asked, cancellationToken));
        string[] recorded = [.. list.Members.Where(known => known.Id == member).SelectMany(static known => known.PeerUrls)];

        // The URL can lead to another member that has moved there, or to this process. 0.3.0 does not identify itself.
        var isOriginal = list.Responder is { } found ? found.Member == member && !ownUrls.Contains(found.Address) : recorded.Contains(url);
        return isOriginal ? throw Refuse(member, url) : recorded;
    }
}
