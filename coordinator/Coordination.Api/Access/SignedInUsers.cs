using System.Collections.Concurrent;
using Coordination.Partitioning.Access;
using Coordination.Partitioning.Requests;

namespace Coordination.Api.Access;

/// <summary>
/// The users whose tokens this member has seen, so that a token is verified once and not for each request. Thread-safe.
/// </summary>
internal sealed class SignedInUsers(AccessControl access, ITokenFormat format, EtcdServiceOptions options, TimeProvider time)
{
    /// <summary>The number of known tokens after which the expired ones are removed for the first time.</summary>
    private const int RemovalMin = 1024;

    /// <summary>A connection also takes 16 KiB, so the cache can hold one token per connection.</summary>
    private const int HeapBytesPerToken = 16 << 10;

    private readonly ConcurrentDictionary<string, SignedIn> _tokens = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, Caller> _certificates = new(StringComparer.Ordinal);
    private int _removalAt = RemovalMin;

    /// <summary>Gets the number of tokens that survive a removal. A forgotten token is valid for its original lifetime.</summary>
    public int KeptMax { get; init; } = (int)(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / HeapBytesPerToken);

    /// <summary>Returns the user of a token.</summary>
    /// <exception cref="Grpc.Core.RpcException">The token is invalid or has expired.</exception>
    public ValueTask<Caller> FindAsync(string token)
    {
        if (!_tokens.TryGetValue(token, out var known))
        {
            return VerifyAsync(token);
        }

        var now = time.GetUtcNow();
        if (known.Expires <= now)
        {
            _tokens.TryRemove(token, out _);
            throw EtcdErrors.Refuse(EtcdErrors.InvalidAuthToken);
        }

        if (format.IsExtendedByUse)
        {
            known.Expires = now + options.AuthTokenLifetime;
        }

        return new ValueTask<Caller>(known.Caller);
    }

    /// <summary>Returns the user with the common name of a certificate.</summary>
    public Caller FindByCertificate(string name)
    {
        if (_certificates.TryGetValue(name, out var known))
        {
            return known;
        }

        // Only names of existing users are stored, so that requests cannot fill the memory.
        var caller = new Caller(access, name);
        return access.Rules.FindUser(name) is null ? caller : _certificates.GetOrAdd(name, caller);
    }

    private async ValueTask<Caller> VerifyAsync(string token)
    {
        var content = await format.VerifyAsync(token).ConfigureAwait(false);
        if (content is null || content.Expires <= time.GetUtcNow())
        {
            throw EtcdErrors.Refuse(EtcdErrors.InvalidAuthToken);
        }

        if (_tokens.Count >= _removalAt)
        {
            RemoveExpired();
        }

        var caller = new Caller(access, content.User) { Since = content.Since, Revision = content.Revision };
        return _tokens.GetOrAdd(token, new SignedIn(caller, content.Expires)).Caller;
    }

    private void RemoveExpired()
    {
        var now = time.GetUtcNow();
        foreach (var (token, known) in _tokens)
        {
            if (known.Expires <= now)
            {
                _tokens.TryRemove(token, out _);
            }
        }

        if (_tokens.Count > KeptMax)
        {
            // The users with the most tokens lose their oldest ones.
            var ranked = _tokens.ToArray().GroupBy(static each => each.Value.Caller.User)
                .SelectMany(static user => user.OrderByDescending(static each => each.Value.Expires).Index());
            foreach (var (_, surplus) in ranked.OrderBy(static each => each.Index).Skip(KeptMax))
            {
                _tokens.TryRemove(surplus);
            }
        }

        // A removal reads all tokens, so the next one has to wait until their number has doubled.
        _removalAt = Math.Max(RemovalMin, 2 * _tokens.Count);
    }
}
