using System.Globalization;
using System.Text;
using Coordination.Formats;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Metadata;
using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Server.Trust;

/// <summary>
/// The CA and the URLs in a user's connection setting. Clients do not report them, so they are those of the time when the user was added.
/// Their rows are part of the disk format. Immutable.
/// </summary>
/// <param name="User">The user.</param>
/// <param name="Generation">The <see cref="Authority.Generation"/> of its CA.</param>
/// <param name="Urls">Its URLs.</param>
internal sealed record IssuedSetting(string User, long Generation, IReadOnlyList<string> Urls)
{
    private const string RowsBegin = "trust/settings/";

    /// <summary>Returns the settings of all users, including those without a row. Joined proxies update their own.</summary>
    public static IEnumerable<IssuedSetting> GetAll(MetadataSnapshot known, Authority authority, IReadOnlyList<ClusterMember> members)
    {
        var current = TrustRows.GetClientUrls(known, members.Where(static member => !member.IsLearner));
        var reachable = TrustRows.GetClientUrls(known, members);
        var clusterUrl = TrustRows.FindClusterUrl(known);

        // The row of root is written last. Without it, the users are from an earlier release or a backup, and can have any setting.
        var isTracked = known.Rows.ContainsKey(RowsBegin + StoredRole.Root);
        return AccessRows.GetUserNames(known).Where(static user => user != ProxyRole.JoinedApplication && !ProxyCertificate.IsUser(user))
            .OrderBy(static user => user == StoredRole.Root).Select(Get);

        IssuedSetting Get(string user) => Find(known, user) switch
        {
            // A setting that has stopped working was named by coordctl or in the log, and is assumed to be updated as advised.
            { } stored => new(
                user, stored.Generation < authority.OldestGeneration ? authority.Generation - 1 : stored.Generation,
                stored.Urls.Intersect(reachable).Any() ? stored.Urls : current),
            null when isTracked => new(user, authority.Generation, current),
            null => new(user, authority.OldestGeneration, [.. current.Where(url => user == StoredRole.Root || url != clusterUrl)]),
        };
    }

    /// <summary>Returns the users whose stored URLs are replaced, because none of them leads to the cluster any more.</summary>
    public static IEnumerable<string> FindStranded(MetadataSnapshot known, IEnumerable<IssuedSetting> settings) =>
        from setting in settings
        where Find(known, setting.User) is { Urls.Count: > 0 } stored && !stored.Urls.SequenceEqual(setting.Urls)
        select setting.User;

    /// <summary>Returns the writes that make the rows match the settings. Each fails if its row has changed.</summary>
    public static IEnumerable<MetadataWrite> GetWrites(MetadataSnapshot known, IEnumerable<IssuedSetting> settings)
    {
        var rows = known.Rows.Where(static row => row.Key.StartsWith(RowsBegin, StringComparison.Ordinal)).ToDictionary();
        foreach (var setting in settings)
        {
            var key = RowsBegin + setting.User;
            var value = Encoding.UTF8.GetBytes(
                string.Join('\n', setting.Urls.Prepend(setting.Generation.ToString(CultureInfo.InvariantCulture))));
            if (!rows.Remove(key, out var row))
            {
                yield return new MetadataWrite(key, MetadataCondition.Absent, value);
            }
            else if (!row.Value.Span.SequenceEqual(value))
            {
                yield return new MetadataWrite(key, MetadataCondition.AtVersion(row.Version), value);
            }
        }

        foreach (var (key, row) in rows)
        {
            yield return new MetadataWrite(key, MetadataCondition.AtVersion(row.Version), null);
        }
    }

    private static IssuedSetting? Find(MetadataSnapshot known, string user) =>
        known.Rows.TryGetValue(RowsBegin + user, out var row) && Encoding.UTF8.GetString(row.Value.Span).Split('\n') is var lines
            ? new IssuedSetting(user, long.Parse(lines[0], CultureInfo.InvariantCulture), lines[1..])
            : null;
}
