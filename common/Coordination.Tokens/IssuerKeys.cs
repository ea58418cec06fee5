using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.Tokens;

namespace Coordination.Tokens;

/// <summary>
/// Caches the signing keys of one issuer. Requests trigger the downloads: one at a time, with a pause between them, so that tokens with
/// invented key ids cannot flood the issuer. Requests never wait for an issuer whose last download failed. IdentityModel's
/// <c>ConfigurationManager</c> is not used, because it queues all requests behind a first download that fails. Any thread.
/// </summary>
internal sealed partial class IssuerKeys(
    string issuer, Func<CancellationToken, Task<IReadOnlyList<SecurityKey>>> download, TimeProvider time, ILogger logger)
{
    /// <summary>The age at which keys are refreshed in the background.</summary>
    public static readonly TimeSpan RefreshAge = TimeSpan.FromMinutes(5);

    /// <summary>The age at which requests wait for the refresh. Only the keys of a rarely used route get so old.</summary>
    public static readonly TimeSpan StaleAge = TimeSpan.FromMinutes(15);

    /// <summary>The age at which keys are no longer used, because the issuer may have revoked them.</summary>
    public static readonly TimeSpan AgeMax = TimeSpan.FromHours(24);

    /// <summary>The time after the start of a download during which requests wait for it.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(2);

    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    /// <summary>The time for which a failure is reported if no further request repeats it.</summary>
    public static readonly TimeSpan FailureMemory = TimeSpan.FromMinutes(5);

    /// <summary>Limits the work for a token without a key id, which is tried with every key.</summary>
    private const int KeysMax = 100;

    private static readonly TimeSpan DownloadMax = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private volatile State _state = new([], null, null, Error: null);
    private Task _download = Task.CompletedTask;
    private Task _wait = Task.CompletedTask;
    private volatile Failure? _failure;
    private volatile Failure? _missed;
    private volatile bool _hasAccepted;

    /// <summary>Returns the public keys in a JSON Web Key Set.</summary>
    /// <exception cref="InvalidDataException">It has none. The parser throws other types.</exception>
    public static IReadOnlyList<SecurityKey> Parse(string json, Uri source) => Select(new JsonWebKeySet(json).GetSigningKeys(), source);

    /// <summary>Returns the public keys among the keys of an issuer.</summary>
    /// <exception cref="InvalidDataException">The issuer has no RSA or EC key.</exception>
    public static IReadOnlyList<SecurityKey> Select(IEnumerable<SecurityKey> all, Uri source)
    {
        SecurityKey[] keys = [.. all.Where(static key => key is AsymmetricSecurityKey).Take(KeysMax)];
        return keys.Length > 0 ? keys : throw new InvalidDataException($"{source} has no RSA or EC key for signatures.");
    }

    /// <summary>Returns the keys that may have signed a token; null if the issuer's keys are not available.</summary>
    /// <param name="keyId">The key id in the token; empty for none.</param>
    public async ValueTask<SecurityKey[]?> FindAsync(string keyId)
    {
        var state = _state;
        var age = Since(state.LoadedAt);
        var keys = Select(state, keyId);
        if (keys is not { Length: > 0 } || age >= RefreshAge)
        {
            var wait = RefreshAsync();
            if (state.Error is null && (keys is not { Length: > 0 } || age >= StaleAge))
            {
                await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                keys = Select(_state, keyId);
            }

            if (keys is not { Length: > 0 })
            {
                OnUnknownKey();
            }
        }

        return keys;
    }

    /// <summary>Notes a token that no known key has signed. While downloads fail, the issuer may have rotated its keys.</summary>
    public void OnUnknownKey()
    {
        if (_state.Error is { } error)
        {
            _missed = new Failure(error, time.GetTimestamp());
        }
    }

    /// <summary>Notes a valid token, which proves that the issuer is spelt correctly.</summary>
    public void OnAccepted()
    {
        if (!_hasAccepted)
        {
            (_hasAccepted, _failure) = (true, null);
        }
    }

    /// <summary>Notes a token with a valid signature that names another issuer. It counts only until a token is accepted.</summary>
    public void OnOtherIssuer(string claimed)
    {
        if (!_hasAccepted)
        {
            _failure = new Failure($"tokens that are signed with its keys name the issuer '{claimed}'.", time.GetTimestamp());
        }
    }

    /// <summary>Returns why recent tokens could not be accepted; null if there is no such problem.</summary>
    public string? FindFailure() => FindRecent(_failure) ?? (_state.Error is null ? null : FindRecent(_missed));

    private string? FindRecent(Failure? failure) => failure is not null && Since(failure.At) < FailureMemory ? failure.Reason : null;

    private SecurityKey[]? Select(State state, string keyId) => Since(state.LoadedAt) >= AgeMax
        ? null
        : [.. state.Keys.Where(key => keyId.Length == 0 || string.IsNullOrEmpty(key.KeyId) || key.KeyId == keyId)];

    /// <summary>Starts a download if one is due. Returns a task that ends with the download, or after <see cref="WaitMax"/>.</summary>
    private Task RefreshAsync()
    {
        lock (_lock)
        {
            if (_download.IsCompleted && Since(_state.TriedAt) >= Pause)
            {
                // The download outlasts the request, so it must not belong to the request's trace.
                using (ExecutionContext.SuppressFlow())
                {
                    _download = Task.Run(DownloadAsync);
                }

                _wait = _download.WaitAsync(WaitMax, time);
            }

            return _wait;
        }
    }

    private async Task DownloadAsync()
    {
        using var limit = new CancellationTokenSource(DownloadMax, time);
        try
        {
            var keys = await download(limit.Token);
            var now = time.GetTimestamp();
            (_failure, _missed) = (null, null);
            _state = new State(keys, now, now, Error: null);
        }
        catch (Exception failure)
        {
            // The issuer can send anything, and the parsers throw many types. In every case, the previous keys stay in use.
            var reason = limit.IsCancellationRequested ? "it did not respond in time" : failure.GetBaseException().Message;
            var error = $"its keys cannot be loaded ({reason.TrimEnd('.')}).";
            if (Since(_state.LoadedAt) >= AgeMax)
            {
                _failure = new Failure(error, time.GetTimestamp());
            }

            _state = _state with { TriedAt = time.GetTimestamp(), Error = error };
            Log.Failed(logger, issuer, reason);
        }
    }

    private TimeSpan Since(long? timestamp) => timestamp is null ? TimeSpan.MaxValue : time.GetElapsedTime(timestamp.Value);

    private sealed record State(IReadOnlyList<SecurityKey> Keys, long? LoadedAt, long? TriedAt, string? Error);

    private sealed record Failure(string Reason, long At);

    private static partial class Log
    {
        [LoggerMessage(EventId = 7550, Level = LogLevel.Warning, Message = "cannot load the keys of the issuer {Issuer}: {Reason}")]
        public static partial void Failed(ILogger logger, string issuer, string reason);
    }
}
