using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Coordination.Api.Access;
using Coordination.StateMachine.Metadata;
using Coordination.Tokens;
using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Server.Trust;

/// <summary>
/// The rows of the cluster's metadata with the CA, the cluster's URL and the join tokens. Ranges, watches and the snapshots of clients
/// contain no such rows. Their keys and values are part of the disk format.
/// </summary>
internal static class TrustRows
{
    private const string TokensBegin = "trust/tokens/";
    private const string MembersBegin = "trust/members/";
    private const string ClusterUrlKey = "trust/url";

    public static Authority? FindAuthority(MetadataSnapshot known) =>
        known.Rows.TryGetValue(UserDirectory.AuthorityRow, out var row) ? Authority.Parse(row.Value.Span) : null;

    /// <summary>Returns the write of the CA, which fails if that has changed since <paramref name="basis"/>.</summary>
    public static MetadataWrite Write(MetadataSnapshot basis, Authority authority) => new(
        UserDirectory.AuthorityRow,
        basis.Rows.TryGetValue(UserDirectory.AuthorityRow, out var row)
            ? MetadataCondition.AtVersion(row.Version)
            : MetadataCondition.Absent,
        authority.Serialize());

    public static string? FindClusterUrl(MetadataSnapshot known) =>
        known.Rows.TryGetValue(ClusterUrlKey, out var row) ? Encoding.UTF8.GetString(row.Value.Span) : null;

    public static MetadataWrite WriteClusterUrl(string? url) => url is null
        ? new MetadataWrite(ClusterUrlKey, MetadataCondition.None, null)
        : new MetadataWrite(ClusterUrlKey, MetadataCondition.None, Encoding.UTF8.GetBytes(url));

    /// <summary>Returns the URLs for a token or a setting. The cluster's URL is first, because it outlasts the members.</summary>
    public static string[] GetClientUrls(MetadataSnapshot known, IEnumerable<ClusterMember> members) =>
        [.. members.SelectMany(static member => member.EndpointUrls).Prepend(FindClusterUrl(known)).OfType<string>().Distinct()];

    /// <summary>Returns the version of the CA that a member has stored and uses. Every member has at least the first.</summary>
    public static long GetVersion(MetadataSnapshot known, ulong member) =>
        known.Rows.TryGetValue(KeyOf(member), out var row) ? BinaryPrimitives.ReadInt64BigEndian(row.Value.Span) : 1;

    public static MetadataWrite WriteVersion(ulong member, long version) => new(KeyOf(member), MetadataCondition.None, BytesOf(version));

    public static IEnumerable<(string Id, DateTimeOffset Expires, bool IsForProxies)> GetTokens(MetadataSnapshot known) =>
        from row in known.Rows
        where row.Key.StartsWith(TokensBegin, StringComparison.Ordinal)
        select (row.Key[TokensBegin.Length..], ExpiryOf(row.Value), row.Value.Value.Length > sizeof(long) + SHA256.HashSizeInBytes);

    /// <summary>Returns when a token expires; null if it does not exist, has another secret, or is of the other kind.</summary>
    public static DateTimeOffset? FindExpiry(MetadataSnapshot known, string id, ReadOnlySpan<byte> secret, bool isForProxies) =>
        known.Rows.TryGetValue(TokensBegin + id, out var row)
        && CryptographicOperations.FixedTimeEquals(row.Value.Span[sizeof(long)..], HashOf(secret, isForProxies))
            ? ExpiryOf(row)
            : null;

    public static MetadataWrite Write(JoinToken token, DateTimeOffset expires) => new(
        TokensBegin + token.Id, MetadataCondition.Absent,
        (byte[])[.. BytesOf(expires.ToUnixTimeSeconds()), .. HashOf(token.Secret, token.IsForProxies)]);

    public static MetadataWrite DeleteToken(string id) => new(TokensBegin + id, MetadataCondition.None, null);

    /// <summary>The kind is compared with the hash, so a member that knows only one kind also rejects a proxy's token.</summary>
    private static byte[] HashOf(ReadOnlySpan<byte> secret, bool isForProxies) =>
        isForProxies ? [.. SHA256.HashData(secret), 1] : SHA256.HashData(secret);

    private static DateTimeOffset ExpiryOf(MetadataRow token) =>
        DateTimeOffset.FromUnixTimeSeconds(BinaryPrimitives.ReadInt64BigEndian(token.Value.Span));

    private static string KeyOf(ulong member) => MembersBegin + member.ToString("x16", CultureInfo.InvariantCulture);

    private static byte[] BytesOf(long number)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, number);
        return bytes;
    }
}
