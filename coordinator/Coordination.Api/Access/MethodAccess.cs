using Coordination.Partitioning.Access;

namespace Coordination.Api.Access;

/// <summary>Who may call a method that does not check its caller itself. Only applies while access control is enabled.</summary>
internal enum MethodAccess
{
    /// <summary>Every user.</summary>
    User,

    /// <summary>Backup workers, and users with the role root.</summary>
    Backup,

    /// <summary>Users with the role root.</summary>
    Root,
}

/// <summary>Applies <see cref="MethodAccess"/>.</summary>
internal static class MethodAccessRules
{
    /// <summary>Checks that a caller may call a method.</summary>
    /// <exception cref="Grpc.Core.RpcException">The caller may not, or must sign in.</exception>
    public static void Check(this MethodAccess access, Caller caller)
    {
        if (access == MethodAccess.Root)
        {
            caller.CheckRoot();
        }
        else if (access == MethodAccess.Backup)
        {
            caller.CheckBackup();
        }
        else
        {
            caller.Identify();
        }
    }
}
