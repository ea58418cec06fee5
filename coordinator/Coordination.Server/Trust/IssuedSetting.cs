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
/// <param name="StrandedAt">Since when none of them leads to the cluster; otherwise null.</param>
internal sealed record IssuedSetting(string User, long Generation, IReadOnlyList<string> Urls, DateTimeOffset? StrandedAt = null)
{
    /// <summary>For this time a stranded setting is reported, and its members can return. Then it is assumed to be updated.</summary>
    public static readonly TimeSpan StrandedMax = TimeSpan.FromDays(1);

    private const string RowsBegin = "trust/settings/";

    /// <summary>Returns the settings of all users, including those without a row. Joined proxies update their own.</summary>
    public static IEnumerable<IssuedSetting> GetAll(
        MetadataSnapshot known, Authority authority, IReadOnlyList<ClusterMember> members, DateTimeOffset now)
    {
        var current = TrustRows.GetClientUrls(known, members.Where(static member => !member.IsLearner));
        var reachable = TrustRows.GetClientUrls(known, members);
        var clusterUrl = TrustRows.FindClusterUrl(known);

        // The row of root is written last. Until then, users without a row are from 0.3.0 or a backup, and can have any setting.
        var isTracked = known.Rows.ContainsKey(RowsBegin + StoredRole.Root);
        return AccessRows.GetUserNames(known).Where(static user => user != ProxyRole.JoinedApplication && !ProxyCertificate.IsUser(user))
            .OrderBy(static user => user == StoredRole.Root).Select(Get);

        IssuedSetting Get(string user) => Find(known, user) switch
        {
            // A setting whose CA has ended was named by coordctl, and is assumed to be updated as advised.
            { } stored => Locate(stored) with
            {
                Generation = stored.Generation < authority.OldestGeneration ? authority.Generation - 1 : stored.Generation,
            },
            null when isTracked => new(user, authority.Generation, current),
            null => new(user, authority.OldestGeneration, [.. current.Where(url => user == StoredRole.Root || url != clusterUrl)]),
        };

        IssuedSetting Locate(IssuedSetting stored) =>
            stored.Urls.Intersect(reachable).Any() ? stored with { StrandedAt = null }
            : stored.Urls.Count == 0 || now - stored.StrandedAt >= StrandedMax ? stored with { Urls = current, StrandedAt = null }
            : stored with { StrandedAt = stored.StrandedAt ?? now };
    }

    /// <summary>Returns the users whose settings have become stranded since their rows were written.</summary>
    public static IEnumerable<string> FindNewlyStranded(MetadataSnapshot known, IEnumerable<IssuedSetting> settings) =>
        from setting in settings
        where setting.StrandedAt is not null && Find(known, setting.User) is { StrandedAt: null }
        select setting.User;

    /// <summary>Returns the writes that make the rows match the settings. Each fails if its row has changed.</summary>
    public static IEnumerable<MetadataWrite> GetWrites(MetadataSnapshot known, IEnumerable<IssuedSetting> settings)
    {
        var rows = known.Rows.Where(static row => row.Key.StartsWith(RowsBegin, StringComparison.Ordinal)).ToDictionary();
        foreach (var setting in settings)
        {
            var (key, value) = (RowsBegin + setting.User, Encoding.UTF8.GetBytes(setting.Format()));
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

    /// <summary>Returns the writes of the settings in a backup. A restore gives root a new setting, so its saved one is left out.</summary>
    public static IEnumerable<MetadataWrite> GetRestoringWrites(IEnumerable<KeyValuePair<string, string>> saved) =>
        from setting in saved
        where setting.Key != StoredRole.Root
        select new MetadataWrite(RowsBegin + setting.Key, MetadataCondition.None, Encoding.UTF8.GetBytes(setting.Value));

    /// <summary>Returns the text of the row.</summary>
    public string Format() => string.Join(
        '\n', Urls.Prepend(string.Create(CultureInfo.InvariantCulture, $"{Generation} {StrandedAt?.ToUnixTimeSeconds()}").TrimEnd()));

    private static IssuedSetting? Find(MetadataSnapshot known, string user)
    {
        if (!known.Rows.TryGetValue(RowsBegin + user, out var row))
        {
            return null;
        }

        var lines = Encoding.UTF8.GetString(row.Value.Span).Split('\n');
        var numbers = Array.ConvertAll(lines[0].Split(' '), static word => long.Parse(word, CultureInfo.InvariantCulture));
        return new IssuedSetting(user, numbers[0], lines[1..], numbers is [_, var at] ? DateTimeOffset.FromUnixTimeSeconds(at) : null);
    }
}
