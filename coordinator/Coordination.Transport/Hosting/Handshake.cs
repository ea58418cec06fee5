using System.Globalization;
using Coordination.Transport.Links;
using Grpc.Core;

namespace Coordination.Transport.Hosting;

/// <summary>
/// The metadata of every call between members: the calling member and the intended one. They prevent messages to a wrong member if an
/// address was reassigned to another member or cluster.
/// </summary>
internal static class Handshake
{
    /// <summary>The response header with the id of the called member. It is present only if the call was accepted.</summary>
    public const string AnsweredBy = "coordination-answered-by";

    /// <summary>
    /// The response header of members that accept direct connections. Its value is the highest <see cref="DirectPurpose"/> that they know.
    /// </summary>
    private const string DirectConnections = "coordination-message-connections";

    /// <summary>The response header of members that serve <c>ForwardUrgent</c>.</summary>
    private const string UrgentRequests = "coordination-urgent-requests";

    private const string ProtocolKey = "coordination-protocol";
    private const string ClusterKey = "coordination-cluster";
    private const string FromKey = "coordination-from";
    private const string ToKey = "coordination-to";
    private const uint Protocol = 1;

    /// <summary>Creates the metadata for a call to a member.</summary>
    public static Metadata Greet(PeerTransportOptions self, MemberId to) => new()
    {
        { ProtocolKey, Protocol.ToString(CultureInfo.InvariantCulture) },
        { ClusterKey, self.Cluster.ToString() },
        { FromKey, self.Member.ToString() },
        { ToKey, to.ToString() },
    };

    /// <summary>Checks the metadata of a call, and returns the calling member.</summary>
    /// <exception cref="RpcException">
    /// The call is meant for another member or cluster, or its protocol version is not supported.
    /// </exception>
    public static MemberId Check(PeerTransportOptions self, Metadata metadata)
    {
        var protocol = (uint)Read(metadata, ProtocolKey, NumberStyles.None);
        if (protocol != Protocol)
        {
            throw Refuse($"Member {self.Member} speaks version {Protocol} of the peer protocol, but the call is of version {protocol}.");
        }

        return Check(
            self,
            new ClusterId(Read(metadata, ClusterKey, NumberStyles.AllowHexSpecifier)),
            new MemberId(Read(metadata, FromKey, NumberStyles.AllowHexSpecifier)),
            new MemberId(Read(metadata, ToKey, NumberStyles.AllowHexSpecifier)));
    }

    /// <summary>Checks for whom a call or connection is, and returns the calling member.</summary>
    /// <exception cref="RpcException">It is meant for another member or cluster.</exception>
    public static MemberId Check(PeerTransportOptions self, ClusterId cluster, MemberId from, MemberId to)
    {
        if (cluster != self.Cluster)
        {
            throw self.FormerClusters.Contains(cluster) ? RefuseRemoved(from) : Refuse(
                self.MismatchReason
                ?? $"This is a member of cluster {self.Cluster}, but the call comes from a member of cluster {cluster}.");
        }

        if (to != self.Member)
        {
            throw Refuse($"This is member {self.Member}, but the call is meant for member {to}.");
        }

        return from.IsSome && from != self.Member
            ? from
            : throw Refuse($"This is member {self.Member}, but the call says that it comes from member {from}.");
    }

    /// <summary>Creates the rejection of a member that was removed from the cluster.</summary>
    public static RpcException RefuseRemoved(MemberId member) =>
        new(new Status(StatusCode.PermissionDenied, $"Member {member} was removed from the cluster."));

    /// <summary>Returns whether a call was rejected because the calling member was removed.</summary>
    public static bool IsRemoval(Exception failure) => failure is RpcException { StatusCode: StatusCode.PermissionDenied };

    /// <summary>Creates the response headers of an accepted call.</summary>
    public static Metadata Welcome(PeerTransportOptions self)
    {
        var headers = new Metadata { { AnsweredBy, self.Member.ToString() }, { UrgentRequests, "1" } };
        if (self.AcceptsDirectConnections)
        {
            headers.Add(DirectConnections, ((byte)DirectPurpose.Forwards).ToString(CultureInfo.InvariantCulture));
        }

        return headers;
    }

    /// <summary>Returns whether the member that sent these response headers accepts direct connections for this purpose.</summary>
    public static bool Accepts(Metadata welcome, DirectPurpose purpose) =>
        byte.TryParse(welcome.GetValue(DirectConnections), CultureInfo.InvariantCulture, out var highest) && highest >= (byte)purpose;

    /// <summary>Returns whether the member that sent these response headers has a separate stream for urgent requests.</summary>
    public static bool AcceptsUrgentRequests(Metadata welcome) => welcome.GetValue(UrgentRequests) is not null;

    private static ulong Read(Metadata metadata, string key, NumberStyles style) =>
        ulong.TryParse(metadata.GetValue(key), style, CultureInfo.InvariantCulture, out var value)
            ? value
            : throw Refuse($"The call has no metadata {key}, so its sender is not a member of a cluster.");

    private static RpcException Refuse(string reason) => new(new Status(StatusCode.FailedPrecondition, reason));
}
