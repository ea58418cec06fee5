using System.Text;
using Coordination.Api.Access;
using Coordination.Applications;
using Coordination.Formats;
using Coordination.Partitioning.Members;
using Coordination.Protocol.V1;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Metadata;
using Grpc.Core;

namespace Coordination.Server.Trust;

/// <summary>Creates the user of a proxy that has a valid token. The first join also creates their application. Thread-safe.</summary>
internal sealed class ProxyJoinService(UserDirectory directory, ClusterMembers members, TokenCheck tokens)
{
    private const int ProxiesMax = 1000;
    private const string Application = ProxyRole.JoinedApplication;
    private const string Role = ApplicationRole.NamePrefix + Application;

    private static readonly KeyPermission Grant = Permit(PermissionKind.Read, ApplicationRole.RecordPrefix + ProxyRole.Grant);
    private static readonly byte[] Evicted = Encoding.UTF8.GetBytes(ApplicationRole.EvictedKey);

    public async ValueTask<JoinProxyResponse> JoinAsync(JoinProxyRequest request, Caller caller)
    {
        var first = await directory.ReadAsync();
        tokens.Check(first, request.Id, request.Secret.Span, isForProxies: true);
        await directory.ChangeWithoutUserAsync(known => [.. AddApplication(known), .. AddProxy(known, request.User)]);
        return new JoinProxyResponse { ClientUrls = { TrustRows.GetClientUrls(first, members.Read(first)) } };
    }

    private static MetadataWrite[] AddApplication(MetadataSnapshot known)
    {
        var role = AccessRows.FindRole(known, Role);
        if (role?.Permissions.Any(static permission => permission.IsFor(Evicted, [])) == true)
        {
            throw Refuse(StatusCode.FailedPrecondition, $"all joined proxies are evicted. Admit them: coordctl app admit {Application}");
        }

        if (role is not null || AccessRows.FindUser(known, Application) is not null)
        {
            // An operator has removed the grant, or uses the name for something else.
            return role?.Permissions.Any(static permission => permission.IsFor(Grant.Key, [])) == true ? [] : throw Refuse(
                StatusCode.FailedPrecondition,
                $"'{Application}' exists without the grant '{ProxyRole.Grant}'. Add it: coordctl app grant {Application} role proxy");
        }

        KeyPermission[] permissions =
        [
            Grant, .. ProxyRole.Reads.Select(static keys => Permit(PermissionKind.Read, keys)),
            .. ProxyRole.Writes.Select(static keys => Permit(PermissionKind.ReadWrite, keys)),
        ];
        Array.Sort(permissions, static (left, right) => left.Key.AsSpan().SequenceCompareTo(right.Key));
        return [AccessRows.Write(new StoredRole(Role, permissions)), AddUser(known, Application)];
    }

    private static MetadataWrite[] AddProxy(MetadataSnapshot known, string user)
    {
        if (!ProxyCertificate.IsUser(user))
        {
            throw Refuse(StatusCode.InvalidArgument, "the user of a proxy must have a name of the form proxy.HOST.HASH");
        }

        // The user exists if the response to an earlier call was lost.
        return AccessRows.FindUser(known, user) is not null ? []
            : AccessRows.GetUserNames(known).Count(ProxyCertificate.IsUser) < ProxiesMax ? [AddUser(known, user)]
            : throw Refuse(
                StatusCode.FailedPrecondition, $"{ProxiesMax} proxies have joined. Delete the users of old ones: coordctl user delete");
    }

    private static MetadataWrite AddUser(MetadataSnapshot known, string name) =>
        AccessRows.Write(new StoredUser(name, PasswordHash: null, [Role], AccessRows.GetStatus(known).Changes + 1));

    private static KeyPermission Permit(PermissionKind kind, string pattern)
    {
        var key = Encoding.UTF8.GetBytes(pattern.TrimEnd('*'));
        return new KeyPermission(kind, key, pattern.EndsWith('*') ? StateMachine.Mvcc.Index.KeyRange.OfPrefix(key).End! : []);
    }

    private static RpcException Refuse(StatusCode code, string reason) => new(new Status(code, reason));
}
