namespace Coordination.Orleans.Tests;

/// <summary>The ways in which a provider reaches its store.</summary>
public enum StoreKind
{
    /// <summary>A separate coordinator.</summary>
    Coordinator,

    /// <summary>Debian's etcd.</summary>
    Etcd,

    /// <summary>The node in the silo's own process. Users are enabled.</summary>
    Member,

    /// <summary>The same store, from a silo without data that has another cluster id.</summary>
    SiloWithoutData,
}
