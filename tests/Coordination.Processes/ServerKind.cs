namespace Coordination.Processes;

/// <summary>The servers that clients and recipes have to work with.</summary>
public enum ServerKind
{
    /// <summary>Debian's etcd.</summary>
    Etcd,

    /// <summary>This project's server; see <see cref="CoordinatorExecutable"/>.</summary>
    Coordinator,

    /// <summary>The ordinary build of this project's server, which has a silo, for clients that call its grains.</summary>
    Grains,
}
