using System.Text;
using Coordination.Api.Access;
using Coordination.Formats;
using Coordination.Partitioning.Access;
using Coordination.Partitioning.Requests;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Mvcc.Index;
using Grpc.Core;

namespace Coordination.Server.Discovery;

/// <summary>
/// The user for a member's DNS, lists, health checks and Consul agent. A cluster with the built-in CA has users from its first start, so
/// its members create this one unless <c>--registry-user</c> names another. It has no password. Thread-safe.
/// </summary>
internal sealed partial class RegistryUser(NodeOptions options, AccessControl access, UserDirectory directory, ILogger<RegistryUser> logger)
{
    /// <summary>The name of the user and of its role.</summary>
    private const string BuiltIn = "coordination:registry";

    private static readonly KeyPermission Services = Permit(PermissionKind.ReadWrite, "services/");
    private static readonly KeyPermission Checks = Permit(PermissionKind.ReadWrite, $"{CheckReports.Group}/");

    /// <summary>In the order of their keys. The prefix <c>services</c> would include the private keys of the proxies.</summary>
    private static readonly KeyPermission[] Permissions =
    [
        Permit(PermissionKind.ReadWrite, "consul/"), Checks, Permit(PermissionKind.Read, "services-rollouts/"),
        Permit(PermissionKind.Read, "services-splits/"), Services,
    ];

    /// <summary>Gets the name; null for no user.</summary>
    public string? Name => options.RegistryUser is { Length: > 0 } named ? named : options.Trust is null ? null : BuiltIn;

    /// <summary>Gets a value that indicates whether a missing user or permission stops the parts that are turned on.</summary>
    public bool IsRefused => access.Rules is { Status.IsEnabled: true } rules
        && (Name is not { } user || !rules.CanRead(user, Services.Range)
            || (options.CheckNetworks.Count > 0 && !rules.CanWrite(user, Checks.Range)));

    /// <summary>Creates the built-in user if it is needed and missing. Returns false if the cluster cannot store it now.</summary>
    public async Task<bool> TryCreateAsync()
    {
        try
        {
            await (Name == BuiltIn && access.Rules.FindUser(BuiltIn)?.Roles.Contains(BuiltIn) != true
                ? directory.ChangeWithoutUserAsync(Create)
                : Task.CompletedTask);
            return true;
        }
        catch (Exception refusal) when (refusal is RpcException or RefusedException)
        {
            LogPostponed(BuiltIn, refusal.Message);
            return false;
        }
    }

    /// <summary>Keeps an existing role, which an operator may have changed.</summary>
    private static MetadataWrite[] Create(MetadataSnapshot known)
    {
        var user = AccessRows.FindUser(known, BuiltIn) ?? new(BuiltIn, PasswordHash: null, [], AccessRows.GetStatus(known).Changes + 1);
        return
        [
            AccessRows.Write(AccessRows.FindRole(known, BuiltIn) ?? new StoredRole(BuiltIn, Permissions)),
            AccessRows.Write(user with { Roles = [.. user.Roles.Union([BuiltIn]).Order(StringComparer.Ordinal)] }),
        ];
    }

    private static KeyPermission Permit(PermissionKind kind, string prefix)
    {
        var range = KeyRange.OfPrefix(Encoding.UTF8.GetBytes(prefix));
        return new KeyPermission(kind, range.Start, range.End!);
    }

    [LoggerMessage(5387, LogLevel.Warning, "could not create the user {User} for DNS, lists and health checks ({Reason}); retrying")]
    private partial void LogPostponed(string user, string reason);
}
