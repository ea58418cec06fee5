using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;

namespace Coordination.Replication.Directories;

/// <summary>
/// The initial members of a cluster. Their ids are calculated from the configuration by etcd's formula, so all members get the same ids.
/// </summary>
public static class InitialCluster
{
    /// <summary>Returns the identity that the data directory of a member of a new cluster gets.</summary>
    /// <param name="name">The name of the member.</param>
    /// <param name="members">The names and peer URLs of all members.</param>
    /// <param name="token">Distinguishes clusters with the same members.</param>
    /// <param name="witness">The name of the witness; null for a cluster without a witness.</param>
    public static StoredIdentity IdentityOf(
        string name, IReadOnlyDictionary<string, IReadOnlyList<Uri>> members, string token, string? witness = null)
    {
        InitialMember[] all =
        [
            .. members.Select(member => MemberOf(member.Key, member.Value, token) with { IsWitness = member.Key == witness })
                .OrderBy(static member => member.Id),
        ];
        var ids = new byte[all.Length * sizeof(ulong)];
        for (var i = 0; i < all.Length; i++)
        {
            BinaryPrimitives.WriteUInt64BigEndian(ids.AsSpan(i * sizeof(ulong)), all[i].Id);
        }

        return new StoredIdentity(Digest(ids), all.Single(member => member.Name == name).Id, all);
    }

    /// <summary>Returns the reasons why a member cannot begin a cluster with these members, as sentences.</summary>
    /// <param name="name">The name of the member.</param>
    /// <param name="peerUrls">The URLs that the member advertises.</param>
    /// <param name="members">The names and peer URLs of all members.</param>
    /// <param name="setting">The setting with the members, as the user wrote it.</param>
    /// <param name="joins">Whether the member joins a running cluster instead, in which new members have no name yet.</param>
    public static IEnumerable<string> FindProblems(
        string name, IReadOnlyList<Uri> peerUrls, IReadOnlyDictionary<string, IReadOnlyList<Uri>> members, string setting,
        bool joins = false)
    {
        if (!joins && members.TryGetValue(string.Empty, out var nameless))
        {
            yield return $"{setting} has no name for {Text(nameless[0])}; each member of a new cluster needs one.";
        }

        var shared = members.Values.SelectMany(static urls => urls.Select(Text).Distinct())
            .GroupBy(static url => url).FirstOrDefault(static url => url.Count() > 1)?.Key;
        if (shared is not null)
        {
            yield return $"{setting} gives {shared} to two members; give each member URLs of its own.";
        }

        if (!members.TryGetValue(name, out var listed))
        {
            yield return $"{setting} does not name this member, '{name}'; add it, or set --name to one of its names.";
        }
        else if (!listed.Select(Text).Order().SequenceEqual(peerUrls.Select(Text).Order()))
        {
            yield return $"{setting} and --initial-advertise-peer-urls={string.Join(',', peerUrls.Select(Text))} name different URLs for "
                + $"this member, '{name}'; make them the same.";
        }
    }

    private static string Text(Uri url) => url.OriginalString;

    private static InitialMember MemberOf(string name, IReadOnlyList<Uri> urls, string token)
    {
        string[] peers = [.. urls.Select(Text).Order(StringComparer.Ordinal)];
        return new InitialMember(Digest(Encoding.UTF8.GetBytes(string.Concat(peers) + token)), name, peers);
    }

    [SuppressMessage(
        "Security", "CA5350:Do not use weak cryptographic algorithms", Justification = "Ids are defined by it, and protect nothing.")]
    private static ulong Digest(byte[] text) => BinaryPrimitives.ReadUInt64BigEndian(SHA1.HashData(text));
}
