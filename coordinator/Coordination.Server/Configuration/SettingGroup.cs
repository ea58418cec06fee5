namespace Coordination.Server.Configuration;

/// <summary>The sections of the help text, in their order.</summary>
internal enum SettingGroup
{
    /// <summary>What most installations set.</summary>
    Common,

    /// <summary>DNS, lists, health checks and Consul's API.</summary>
    Registry,

    /// <summary>The cluster of the node.</summary>
    Clustering,

    /// <summary>TLS for clients and members.</summary>
    Security,

    /// <summary>The limits for clients.</summary>
    Limits,

    /// <summary>How users sign in, what they can do, and the log of what they did.</summary>
    Users,

    /// <summary>The storage.</summary>
    Storage,

    /// <summary>Logs, metrics and traces.</summary>
    Observability,

    /// <summary>How the members of a new cluster find each other without a list.</summary>
    Bootstrap,

    /// <summary>The timing and the rarely used paths of the node itself.</summary>
    Member,
}
