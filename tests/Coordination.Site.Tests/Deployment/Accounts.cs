using Coordination.Protocol.Etcd;
using Google.Protobuf;

namespace Coordination.Site.Tests.Deployment;

/// <summary>The users of the site, with the smallest roles that the documents name.</summary>
internal static class Accounts
{
    public const string Password = "a long secret";

    /// <summary>The user with the role root on a site with the built-in CA. Unlike root, it keeps its password in a restore.</summary>
    public const string Administrator = "admin";

    /// <summary>Users without a password sign in with their certificate, or are used by the members.</summary>
    private static readonly (string User, bool HasPassword, string[] Reads, string[] Writes)[] All =
    [
        ("root", false, [], []),
        ("registry", false, ["services/", "config/proxy/", "proxy/"], ["services-", "services/.protected-proxy"]),
        ("checks", false, [], ["services"]),
        ("orders", true, [], ["services/orders/"]),
        ("billing", true, [], ["locks/", "elections/billing"]),
        ("shop", true, ["services/"], ["data/", "tenants/", "locks/data/"]),
    ];

    public static async Task Create(Cluster cluster)
    {
        foreach (var (user, hasPassword, reads, writes) in All)
        {
            var added = new AuthUserAddRequest
            {
                Name = user,
                Password = hasPassword ? Password : "",
                Options = new UserAddOptions { NoPassword = !hasPassword },
            };
            await Call((auth, options) => auth.UserAddAsync(added, options));
            await Call((auth, options) => auth.RoleAddAsync(new AuthRoleAddRequest { Name = user }, options));
            await Call((auth, options) => auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = user, Role = user }, options));
            foreach (var prefix in reads.Concat(writes))
            {
                var permission = new Permission
                {
                    PermType = writes.Contains(prefix) ? Permission.Types.Type.Readwrite : Permission.Types.Type.Read,
                    Key = ByteString.CopyFromUtf8(prefix),
                    RangeEnd = ByteString.CopyFromUtf8($"{prefix[..^1]}{(char)(prefix[^1] + 1)}"),
                };
                await Call((auth, options) =>
                    auth.RoleGrantPermissionAsync(new AuthRoleGrantPermissionRequest { Name = user, Perm = permission }, options));
            }
        }

        await Call(static (auth, options) => auth.AuthEnableAsync(new AuthEnableRequest(), options));

        Task Call<T>(Func<Auth.AuthClient, Grpc.Core.CallOptions, Grpc.Core.AsyncUnaryCall<T>> call) => Wait.While(async () =>
        {
            try
            {
                await cluster.Call(cluster.Machines[0], (channel, options) => call(new Auth.AuthClient(channel), options));
            }
            catch (Grpc.Core.RpcException repeated) when (repeated.Status.Detail.EndsWith("already exists", StringComparison.Ordinal))
            {
                // An earlier attempt has succeeded without a response.
            }

            return null;
        });
    }
}
