using Coordination.Applications;
using Coordination.StateMachine.Leases;
using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.StateMachine.Access;

/// <summary>What a user may do, from all roles together. Immutable.</summary>
internal sealed class UserPermissions
{
    private readonly bool _isRoot;
    private readonly KeyRangeSet _readable;
    private readonly KeyRangeSet _writable;

    private UserPermissions(StoredUser user, IReadOnlyList<KeyPermission> permissions)
    {
        User = user;
        _isRoot = user.IsRoot;
        Application = ApplicationOf(user);
        _readable = KeysOf(permissions, PermissionKind.Read);
        _writable = KeysOf(permissions, PermissionKind.Write);
    }

    /// <summary>Gets the user.</summary>
    public StoredUser User { get; }

    /// <summary>Gets a value that indicates whether the user can do everything.</summary>
    public bool IsRoot => _isRoot;

    /// <summary>Gets the application whose role the user has, preferably that of the user's name; null for none, and for root.</summary>
    public string? Application { get; }

    /// <summary>Returns the <see cref="Application"/> of a user without reading its roles' permissions.</summary>
    public static string? ApplicationOf(StoredUser user) => user.IsRoot ? null : user.Roles
        .Where(static role => role.StartsWith(ApplicationRole.NamePrefix, StringComparison.Ordinal))
        .Select(static role => role[ApplicationRole.NamePrefix.Length..])
        .MinBy(name => CredentialName.FindNumber(name, user.Name) is null);

    /// <summary>Returns the permissions of the user with a name, or null.</summary>
    public static UserPermissions? Find(MetadataSnapshot metadata, string name) => AccessRows.FindUser(metadata, name) is { } user
        ? new UserPermissions(user, [.. user.Roles.SelectMany(role => AccessRows.FindRole(metadata, role)?.Permissions ?? [])])
        : null;

    /// <summary>Returns whether the user may read a range.</summary>
    public bool CanRead(KeyRange range) => _isRoot || _readable.Contains(range);

    /// <summary>Returns whether the user may read a key.</summary>
    public bool CanRead(ReadOnlySpan<byte> key) => _isRoot || _readable.Contains(key);

    /// <summary>Returns whether the user may write and delete all keys of a range.</summary>
    public bool CanWrite(KeyRange range) => _isRoot || _writable.Contains(range);

    /// <summary>Returns whether the user may write a key.</summary>
    public bool CanWrite(ReadOnlySpan<byte> key) => _isRoot || _writable.Contains(key);

    /// <summary>Returns whether the user may write all keys of a lease.</summary>
    public bool CanWriteAll(Lease lease) => _isRoot || _writable.ContainsAll(lease);

    /// <summary>Returns whether the user may write at least one key of a lease.</summary>
    public bool CanWriteAny(Lease lease) => _isRoot || _writable.ContainsAny(lease);

    private static KeyRangeSet KeysOf(IReadOnlyList<KeyPermission> permissions, PermissionKind kind) =>
        KeyRangeSet.Of(permissions.Where(permission => permission.Allows(kind)).Select(static permission => permission.Range));
}
