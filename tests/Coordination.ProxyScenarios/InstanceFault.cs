namespace Coordination.ProxyScenarios;

/// <summary>A way in which an instance fails while it stays registered.</summary>
public enum InstanceFault
{
    None,

    /// <summary>It accepts requests, and never responds.</summary>
    Hang,

    /// <summary>It takes 20 times as long.</summary>
    Slow,

    /// <summary>It responds immediately with status 500.</summary>
    Errors,

    /// <summary>Its machine is lost: all packets to it are dropped.</summary>
    Silence,
}
