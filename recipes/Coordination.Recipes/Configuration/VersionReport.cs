using System.Globalization;
using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>
/// Keeps the version that an instance has received in the key <c>config-readers/DOCUMENT/INSTANCE</c>, for people. Callers do not wait for
/// the writes, because nothing depends on them. For one caller at a time.
/// </summary>
internal sealed partial class VersionReport : IAsyncDisposable
{
    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(30);

    private readonly Key _name;
    private readonly KeptKey _key;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stop = new();
    private Task _writing = Task.CompletedTask;
    private long _version;
    private bool _isKept;

    /// <summary>Initializes a report. Sends no request.</summary>
    /// <param name="store">The namespace of the document.</param>
    /// <param name="prefix">The prefix of the document's keys, with its slash.</param>
    /// <param name="instance">The id of the instance.</param>
    public VersionReport(CoordinationNamespace store, Key prefix, string instance)
    {
        _name = $"config-readers/{prefix}{instance}";
        _key = new KeptKey(store, _name, TimeToLive);
        _logger = store.LoggerFactory.CreateLogger<ConfigurationDocument>();
    }

    /// <summary>Reports a version in the background.</summary>
    public void Set(long version)
    {
        if (version != _version)
        {
            _version = version;
            _writing = WriteAsync(_writing, version.ToString(CultureInfo.InvariantCulture));
        }
    }

    /// <summary>Deletes the key.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _key.DisposeAsync().ConfigureAwait(false);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not report the received version in {Key}: {Reason}")]
    private static partial void LogRefused(ILogger logger, Key key, string reason);

    private async Task WriteAsync(Task previous, Value value)
    {
        await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_isKept)
        {
            _key.Set(value);
            return;
        }

        try
        {
            _isKept = await Retry.UntilAnsweredAsync(
                async token =>
                {
                    await _key.StartAsync(value, token).ConfigureAwait(false);
                    return true;
                },
                _stop.Token).ConfigureAwait(false);
        }
        catch (CoordinationException refusal)
        {
            // The user has no permission, or the store is full. The next version is reported again.
            LogRefused(_logger, _name, refusal.Message);
        }
    }
}
