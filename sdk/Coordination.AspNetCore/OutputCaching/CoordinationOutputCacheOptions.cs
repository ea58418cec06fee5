using Coordination.Caching;

namespace Coordination.AspNetCore;

/// <summary>The options of the output cache in the store.</summary>
public sealed class CoordinationOutputCacheOptions
{
    /// <summary>Gets or sets the beginning of all keys.</summary>
    /// <value>The default is <c>output-cache/</c>.</value>
    public string Prefix { get; set; } = "output-cache/";

    /// <summary>Gets or sets the time for reading or writing a response. After it, requests are served without the cache.</summary>
    /// <value>The default is 1 second.</value>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets or sets the size of the largest response that is cached. The store's <c>--max-request-bytes</c> limits it.</summary>
    /// <value>The default is 1 MiB.</value>
    public int ResponseBytesMax { get; set; } = 1024 * 1024;

    /// <summary>
    /// Gets or sets the size that the keys with the prefix and their history may take in the store, for all instances together.
    /// Further responses are not cached.
    /// </summary>
    /// <value>The default is 128 MiB. With this value, the size is at most a sixteenth of the store's quota.</value>
    public long StoreBytesMax { get; set; } = StoredSize.LimitDefault;
}
