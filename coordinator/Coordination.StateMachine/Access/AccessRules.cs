using System.Collections.Concurrent;
using Coordination.Applications;
using Coordination.StateMachine.Applications;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Leases;
using Coordination.StateMachine.Metadata;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.StateMachine.Access;

/// <summary>
/// Decides who may read and write which keys, from the users and roles in the cluster's metadata. A user's permissions are computed at the
/// first request. Immutable and thread-safe.
/// </summary>
public sealed class AccessRules
{
    private readonly MetadataSnapshot _metadata;
    private readonly long _version;
    private readonly ConcurrentDictionary<string, UserPermissions> _users = new(StringComparer.Ordinal);

    private AccessRules(MetadataSnapshot metadata, long version)
    {
        _metadata = metadata;
        _version = version;
        Status = AccessRows.GetStatus(metadata);
    }

    /// <summary>Gets the rules of a store without users.</summary>
    public static AccessRules None { get; } = new(MetadataSnapshot.Empty, 0);

    /// <summary>Gets whether requests are checked, and the number of changes so far.</summary>
    public AccessStatus Status { get; }

    /// <summary>Gets the applications by name. Threads that read them first at the same time get equal copies.</summary>
    public IReadOnlyDictionary<string, StoredApplication> Applications => field ??= ReadApplications();

    /// <summary>Gets the users whose requests count for each application, in the order of their names.</summary>
    public ILookup<string?, StoredUser> Credentials => field ??=
        AccessRows.GetUserNames(_metadata).Select(name => AccessRows.FindUser(_metadata, name)!).ToLookup(UserPermissions.ApplicationOf);

    private string[] ApplicationRoles => field ??=
        [.. AccessRows.GetRoleNames(_metadata).Where(static role => role.StartsWith(ApplicationRole.NamePrefix, StringComparison.Ordinal))];

    /// <summary>Returns the rules in later metadata.</summary>
    /// <exception cref="FormatException">A row is malformed.</exception>
    public AccessRules Next(MetadataSnapshot metadata)
    {
        var version = AccessRows.VersionOf(metadata);
        return version == _version ? this : new AccessRules(metadata, version);
    }

    /// <summary>Returns the user with a name, or null.</summary>
    public StoredUser? FindUser(string name) => FindPermissions(name)?.User;

    /// <summary>Returns the application that a user's requests count for; null for none, and while requests are not checked.</summary>
    public StoredApplication? FindApplication(string? user) =>
        FindApplicationName(user) is { } name ? Applications.GetValueOrDefault(name) : null;

    /// <summary>Checks whether a caller may read a range of keys.</summary>
    /// <param name="caller">The caller; null if requests are not checked.</param>
    /// <param name="range">The keys.</param>
    public ApplyError CheckRead(CommandCaller? caller, KeyRange range) =>
        Identify(caller, out var permissions) is var error and not ApplyError.None ? error
        : permissions is null || permissions.CanRead(range) ? ApplyError.None
        : ApplyError.PermissionDenied;

    /// <summary>Returns whether a user may write all keys of a range. Does not check whether access control is enabled.</summary>
    public bool CanWrite(string user, KeyRange range) => FindPermissions(user)?.CanWrite(range) == true;

    /// <summary>Returns whether a user may read a range. Everyone may while access control is disabled.</summary>
    public bool CanRead(string? user, KeyRange range) =>
        !Status.IsEnabled || (user is not null && FindPermissions(user)?.CanRead(range) == true);

    /// <summary>Returns the same for one key.</summary>
    public bool CanRead(string? user, ReadOnlySpan<byte> key) =>
        !Status.IsEnabled || (user is not null && FindPermissions(user)?.CanRead(key) == true);

    /// <summary>Returns the name of a user's application, without reading the roles of all applications.</summary>
    internal string? FindApplicationName(string? user) =>
        user is not null && Status.IsEnabled && ApplicationRoles.Length > 0 ? FindPermissions(user)?.Application : null;

    /// <summary>Returns whether a user may write at least one key of a lease.</summary>
    internal bool CanWriteAnyKeyOf(string user, Lease lease) => FindPermissions(user)?.CanWriteAny(lease) == true;

    internal bool CanWriteAllKeysOf(string user, Lease lease) => FindPermissions(user)?.CanWriteAll(lease) == true;

    /// <summary>Finds what a caller may do.</summary>
    /// <param name="caller">The caller.</param>
    /// <param name="permissions">The permissions; null if the caller can do everything.</param>
    internal ApplyError Identify(CommandCaller? caller, out UserPermissions? permissions)
    {
        permissions = null;
        if (caller is null || caller.IsServer)
        {
            return caller is null && Status.IsEnabled ? ApplyError.AccessChanged : ApplyError.None;
        }

        if (!Status.IsEnabled || caller.Changes != Status.Changes)
        {
            return ApplyError.AccessChanged;
        }

        permissions = FindPermissions(caller.User);
        if (permissions is null)
        {
            return ApplyError.PermissionDenied;
        }

        if (permissions.IsRoot)
        {
            permissions = null;
        }

        return ApplyError.None;
    }

    private Dictionary<string, StoredApplication> ReadApplications()
    {
        Dictionary<string, StoredApplication> all = new(StringComparer.Ordinal);
        foreach (var role in ApplicationRoles)
        {
            var application = new StoredApplication(AccessRows.FindRole(_metadata, role)!, () => all.Values);
            all.Add(application.Name, application);
        }

        return all;
    }

    /// <summary>Stores only names of existing users, so that requests cannot fill the memory.</summary>
    private UserPermissions? FindPermissions(string name)
    {
        if (_users.TryGetValue(name, out var known))
        {
            return known;
        }

        return UserPermissions.Find(_metadata, name) is { } found ? _users.GetOrAdd(name, found) : null;
    }
}
