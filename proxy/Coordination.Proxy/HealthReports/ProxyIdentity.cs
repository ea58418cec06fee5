using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace Coordination.Proxy;

/// <summary>The id of this proxy in reports to other proxies. It stays the same while the process runs.</summary>
internal sealed partial class ProxyIdentity
{
    public static string Machine => NotInNames().Replace(Environment.MachineName, "-");

    /// <summary>Gets the name of the machine with a random suffix, so that each process has its own id.</summary>
    public string Id { get; } = $"{Machine}-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";

    [GeneratedRegex(@"[^A-Za-z0-9._-]")]
    private static partial Regex NotInNames();
}
