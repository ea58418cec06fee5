namespace Coordination.Proxy;

/// <summary>The part of a request that identifies related requests.</summary>
internal enum HashSource
{
    /// <summary>A header.</summary>
    Header = 0,

    /// <summary>A cookie.</summary>
    Cookie = 1,

    /// <summary>The path.</summary>
    Path = 2,

    /// <summary>The address of the client.</summary>
    Address = 3,
}

/// <summary>The part of a request that is hashed.</summary>
/// <param name="Source">The kind of part.</param>
/// <param name="Name">The name of the header or cookie; otherwise empty.</param>
internal readonly record struct HashKey(HashSource Source, string Name)
{
    public const string Problem = "is not 'header:NAME', 'cookie:NAME', 'path' or 'address'";

    public static HashKey? Find(string text) => text.Split(':', 2) switch
    {
        ["path"] => new HashKey(HashSource.Path, string.Empty),
        ["address"] => new HashKey(HashSource.Address, string.Empty),
        ["header", var name] when DeclarationCheck.IsToken(name) => new HashKey(HashSource.Header, name),
        ["cookie", var name] when DeclarationCheck.IsToken(name) => new HashKey(HashSource.Cookie, name),
        _ => null,
    };
}
