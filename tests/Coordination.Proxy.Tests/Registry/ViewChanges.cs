namespace Coordination.Proxy.Tests.Registry;

/// <summary>Does to a view what the followers do. Instances are given as <c>SERVICE/ID</c>, with an optional <c>:PORT</c>.</summary>
internal static class ViewChanges
{
    /// <summary>Replaces all instances of a registry.</summary>
    public static void Load(this RegistryView view, string registry, params string[] instances) =>
        view.Change(registry, copy => copy.Apply(PrefixChange.First(instances.Select(KeyOf), revision: 1), isFirst: true));

    public static void Register(this RegistryView view, string instance, long revision = 1) =>
        view.Change("", copy => copy.Apply(PrefixChange.First([KeyOf(instance)], revision), isFirst: false));

    public static void Deregister(this RegistryView view, string instance) => view.Change("", copy => copy.Apply(
        new PrefixChange(copy.Current.Keys!, [new CacheChange(KeyOf(instance).Key, KeyOf(instance), null)]), isFirst: false));

    /// <summary>Updates the store's identity, without changes between request and response. Returns whether it has lost data.</summary>
    public static bool UpdateStore(this RegistryView view, string registry, StoreIdentity store) =>
        view.CopyOf(registry).UpdateStore(store, view.CopyOf(registry).Current.Store);

    /// <summary>Changes the copy of a registry, and passes the update to the view.</summary>
    public static void Change(this RegistryView view, string registry, Action<RegistryCopy> change)
    {
        var copy = view.CopyOf(registry);
        change(copy);
        view.Update(RegistryUpdate.Reload(copy.Current));
    }

    private static KeyValue KeyOf(string instance) => instance.Split(':') is [var name, var port]
        ? new($"services/{name}", $$"""{"address":"10.0.0.1","port":{{port}}}""", 1, 1, 1, default)
        : new($"services/{instance}", """{"address":"10.0.0.1"}""", 1, 1, 1, default);
}
