namespace Coordination.Proxy;

/// <summary>A registry that the proxy follows.</summary>
/// <param name="Name">Its name; empty for the first one.</param>
/// <param name="Root">The namespace of its keys.</param>
/// <param name="Prefix">The key prefix of the registry.</param>
internal sealed record ServedRegistry(string Name, CoordinationNamespace Root, string Prefix)
{
    /// <summary>Gets the key prefix of the proxies' health reports; see docs/reference/registry-layout.md.</summary>
    public string ObservedPrefix => $"{Prefix.TrimEnd('/')}-observed/";

    /// <summary>Gets the key prefix of the proxies' states.</summary>
    public string StatusPrefix => $"{Prefix.TrimEnd('/')}-proxies/";

    /// <summary>Gets the prefix of the short forms of the proxies' states.</summary>
    public string SummaryPrefix => $"{Prefix.TrimEnd('/')}-proxies-summary/";

    /// <summary>Gets the key that exists while a console shows the short forms.</summary>
    public string SummaryViewedKey => $"{Prefix.TrimEnd('/')}-proxies-summary-viewed";

    /// <summary>Gets the key that exists while a program wants the proxies' states.</summary>
    public string ViewedKey => $"{Prefix.TrimEnd('/')}-proxies-viewed";

    /// <summary>Gets its name in logs.</summary>
    public string Label => Name.Length == 0 ? "the registry" : $"the registry {Name}";
}
