namespace Coordination.AspNetCore;

/// <summary>The options of the SignalR backplane.</summary>
public sealed class CoordinationBackplaneOptions
{
    internal const long StoreBytesMaxDefault = 256 * 1024 * 1024;

    /// <summary>Gets or sets the beginning of all keys. Instances with the same prefix and hub class share their clients.</summary>
    /// <value>The default is <c>signalr/</c>.</value>
    public string Prefix { get; set; } = "signalr/";

    /// <summary>
    /// Gets or sets the time in which another instance must confirm that it has a connection, when the connection joins or leaves a group,
    /// or is called for a result. After it, the call throws an <see cref="IOException"/>.
    /// </summary>
    /// <value>The default is 10 seconds.</value>
    public TimeSpan AckTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Gets or sets the size that the keys with the prefix and their history may take in the store, for all instances together.
    /// Further messages to other instances throw an <see cref="IOException"/>.
    /// </summary>
    /// <value>The default is 256 MiB. With this value, the size is at most an eighth of the store's quota.</value>
    public long StoreBytesMax { get; set; } = StoreBytesMaxDefault;
}
