using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Net.Client;

namespace Coordination.Recipes.Tests.Servers;

/// <summary>Users of a <see cref="ServerCluster"/>.</summary>
public static class ClusterUsers
{
    public const string Name = "user";
    public const string Password = "a password";

    /// <summary>Enables access control, and returns a client whose user can only use the keys of a prefix.</summary>
    public static async Task<CoordinationClient> ConnectUser(
        this ServerCluster cluster, string prefix, TestCertificateAuthority authority, bool hasNamespace = true, TimeProvider? time = null)
    {
        var cancelled = TestContext.Current.CancellationToken;
        using var channel = OpenChannel(cluster, authority);
        var auth = new Auth.AuthClient(channel);
        foreach (var user in new[] { "root", Name })
        {
            await auth.UserAddAsync(new AuthUserAddRequest { Name = user, Password = Password }, cancellationToken: cancelled);
            await auth.RoleAddAsync(new AuthRoleAddRequest { Name = user }, cancellationToken: cancelled);
            await auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = user, Role = user }, cancellationToken: cancelled);
        }

        var permission = new Permission
        {
            PermType = Permission.Types.Type.Readwrite,
            Key = ByteString.CopyFromUtf8(prefix),
            RangeEnd = ByteString.CopyFromUtf8(prefix[..^1] + (char)(prefix[^1] + 1)),
        };
        await auth.RoleGrantPermissionAsync(
            new AuthRoleGrantPermissionRequest { Name = Name, Perm = permission }, cancellationToken: cancelled);
        await auth.AuthEnableAsync(new AuthEnableRequest(), cancellationToken: cancelled);
        return cluster.ConnectWith(new CoordinationClientOptions
        {
            Namespace = hasNamespace ? prefix : "",
            UserName = Name,
            Password = Password,
            TimeProvider = time ?? TimeProvider.System,
        });
    }

    /// <summary>Returns a client of the administrator that <see cref="ConnectUser"/> has created.</summary>
    public static CoordinationClient ConnectRoot(this ServerCluster cluster) =>
        cluster.ConnectWith(new CoordinationClientOptions { UserName = "root", Password = Password });

    /// <summary>Takes all permissions from the user that <see cref="ConnectUser"/> has created.</summary>
    public static async Task RevokeRole(this ServerCluster cluster, TestCertificateAuthority authority)
    {
        var cancelled = TestContext.Current.CancellationToken;
        using var channel = OpenChannel(cluster, authority);
        var auth = new Auth.AuthClient(channel);
        var root = await auth.AuthenticateAsync(new() { Name = "root", Password = Password }, cancellationToken: cancelled);
        await auth.UserRevokeRoleAsync(
            new AuthUserRevokeRoleRequest { Name = Name, Role = Name }, new() { { "token", root.Token } }, cancellationToken: cancelled);
    }

    /// <summary>Changes the password of the user, or deletes the user.</summary>
    public static async Task LockOutUser(this ServerCluster cluster, TestCertificateAuthority authority, bool deletes)
    {
        var cancelled = TestContext.Current.CancellationToken;
        using var channel = OpenChannel(cluster, authority);
        var auth = new Auth.AuthClient(channel);
        var root = await auth.AuthenticateAsync(new() { Name = "root", Password = Password }, cancellationToken: cancelled);
        var call = new Grpc.Core.CallOptions(new() { { "token", root.Token } }, cancellationToken: cancelled);
        if (deletes)
        {
            await auth.UserDeleteAsync(new() { Name = Name }, call);
        }
        else
        {
            await auth.UserChangePasswordAsync(new() { Name = Name, Password = "another password" }, call);
        }
    }

    private static GrpcChannel OpenChannel(ServerCluster cluster, TestCertificateAuthority authority) =>
        GrpcChannel.ForAddress(cluster.Urls[0], new GrpcChannelOptions
        {
            HttpHandler = new SocketsHttpHandler { SslOptions = cluster.ClientTls ?? authority.ClientOptions() },
            DisposeHttpClient = true,
        });
}
