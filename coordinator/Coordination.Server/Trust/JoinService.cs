using Coordination.Api.Access;
using Coordination.Api.Etcd;
using Coordination.Partitioning.Members;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Coordination.StateMachine.Metadata;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Server.Trust;

/// <summary>
/// Adds a machine with a valid token as a learner, and gives it the CA. No user or certificate can take the place of the token. The
/// changes follow the rules of <c>member add</c> and <c>member remove</c>, which protect the quorum. Thread-safe.
/// </summary>
internal sealed class JoinService(
    UserDirectory directory, ClusterMembers members, ClusterService cluster, TokenCheck tokens, TimeProvider time)
{
    private const int UrlsMax = 8;
    private static readonly TimeSpan ClockDifferenceMax = TimeSpan.FromMinutes(5);

    public async ValueTask<JoinResponse> JoinAsync(JoinRequest request, Caller caller)
    {
        // A linearizable read, so that a revoked token fails on every member.
        var known = await directory.ReadAsync();
        CheckToken(request, known);
        CheckClock(request.Time);
        var atAddress = members.Read(known).ToLookup(member => member.PeerUrls.Intersect(request.PeerUrls).Any());
        if (atAddress[false].FirstOrDefault(member => member.Name == request.Name) is { } namesake)
        {
            throw Refuse(
                StatusCode.AlreadyExists,
                $"the member at {namesake.PeerUrls[0]} has the name {namesake.Name}. Give another --name, or remove that member if it is "
                + $"lost: coordctl member remove {namesake.Id:x}");
        }

        // The token can be revoked while the address is checked.
        await CheckAddressAsync(request);
        CheckToken(request, await directory.ReadAsync());

        // A member with this address has failed to join, or has lost its data. Remove it, so that its id is never reused.
        foreach (var former in atAddress[true])
        {
            await cluster.RemoveAsync(new MemberRemoveRequest { ID = former.Id });
        }

        var added = await cluster.AddAsync(new MemberAddRequest { PeerURLs = { request.PeerUrls }, IsLearner = true });

        // The CA is read after the addition. From then on, a rotation waits for the new member.
        known = await directory.ReadAsync();
        CheckToken(request, known);
        return new JoinResponse
        {
            Authority = ByteString.CopyFrom(TrustRows.FindAuthority(known)!.Serialize()),
            ClusterUrl = TrustRows.FindClusterUrl(known) ?? "",
            PeerUrls = { added.Members.Where(static member => member.ClientURLs.Count > 0).SelectMany(static member => member.PeerURLs) },
        };
    }

    private static RpcException Refuse(StatusCode code, string reason) => new(new Status(code, reason));

    private static async Task CheckAddressAsync(JoinRequest request)
    {
        if (request.PeerUrls.Count is 0 or > UrlsMax)
        {
            throw Refuse(StatusCode.InvalidArgument, $"a member needs 1 to {UrlsMax} peer URLs.");
        }

        foreach (var text in request.PeerUrls)
        {
            var problem = Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme == Uri.UriSchemeHttps
                ? await PeerProbe.FindProblemAsync(url, request.Proof.Memory)
                : "it is not an https URL";
            if (problem is not null)
            {
                throw Refuse(
                    StatusCode.InvalidArgument, $"the members cannot reach it at {text} ({problem}). Check --address and the firewall.");
            }
        }
    }

    private void CheckToken(JoinRequest request, MetadataSnapshot known) =>
        tokens.Check(known, request.Id, request.Secret.Span, isForProxies: false);

    /// <summary>Members reject each other's certificates if their clocks drift far apart.</summary>
    private void CheckClock(long seconds)
    {
        var now = time.GetUtcNow();
        if (Math.Abs((double)seconds - now.ToUnixTimeSeconds()) > ClockDifferenceMax.TotalSeconds)
        {
            var other = DateTimeOffset.FromUnixTimeSeconds(Math.Clamp(seconds, 0, DateTimeOffset.MaxValue.ToUnixTimeSeconds()));
            throw Refuse(StatusCode.InvalidArgument, $"its clock shows {other:u}, and that of the cluster {now:u}. Correct the wrong one.");
        }
    }
}
