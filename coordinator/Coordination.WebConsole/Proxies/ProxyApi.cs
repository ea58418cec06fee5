using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Coordination.WebConsole.Api;
using Coordination.WebConsole.Keys;
using Coordination.WebConsole.Sessions;

namespace Coordination.WebConsole.Proxies;

/// <summary>Reads and changes the keys of the proxies; see docs/reference/registry-layout.md.</summary>
internal sealed class ProxyApi(HttpApi http, EtcdApi etcd, Session session)
{
    private const string StatusPrefix = "services-proxies/";
    private const string SummaryPrefix = WorkloadState.SummaryPrefix;
    private const int ProxiesMax = 200;
    private const int VersionsMax = 100;
    private const int Aborted = 10;

    /// <summary>The key that makes proxies publish their states while it exists.</summary>
    private static readonly KeyRange Viewed = KeyRange.Single(Encoding.UTF8.GetBytes("services-proxies-viewed"));

    /// <summary>The same for the short forms.</summary>
    private static readonly KeyRange SummaryViewed = KeyRange.Single(Encoding.UTF8.GetBytes("services-proxies-summary-viewed"));

    private static readonly TimeSpan ViewedTime = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RequestInterval = TimeSpan.FromSeconds(10);
    private static readonly JsonNodeOptions AnyCase = new() { PropertyNameCaseInsensitive = true };
    private static readonly JsonDocumentOptions Lenient = new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    private readonly Dictionary<KeyRange, long> _requestedAt = [];
    private Dictionary<string, KeyValue> _summaries = [];

    /// <summary>Gets a value that indicates whether the user may request and read the states.</summary>
    public bool CanSee => session.CanWrite(Viewed) && session.CanRead(KeyRange.Prefix(StatusPrefix));

    /// <summary>Gets the keys that the last call of <see cref="GetSummariesAsync"/> has found.</summary>
    public IReadOnlyList<StoredKey> SummaryKeys => [.. _summaries.Values.Select(static key => key.ToStored())];

    /// <summary>Returns the states of the proxies. They publish them while this method is called regularly.</summary>
    public async Task<IReadOnlyList<ProxyStatus>> GetStatusAsync(CancellationToken cancellationToken)
    {
        if (!session.CanRead(KeyRange.Prefix(StatusPrefix)))
        {
            return [];
        }

        await RequestAsync(Viewed, cancellationToken);
        var found = await etcd.RangeAsync(KeyRange.Prefix(StatusPrefix), ProxiesMax, cancellationToken: cancellationToken);
        return
        [
            .. found.Kvs.Select(static key => ProxyStatus.Find(key, KeyText.Write(key.Key)[StatusPrefix.Length..])).OfType<ProxyStatus>(),
        ];
    }

    /// <summary>Returns the short forms of the states. It loads only those that have changed since the last call.</summary>
    public async Task<IReadOnlyList<ProxySummary>> GetSummariesAsync(CancellationToken cancellationToken)
    {
        // Without services there are no proxies to ask, and the first page writes nothing to the store.
        var services = KeyRange.Prefix("services/");
        if (!session.CanRead(KeyRange.Prefix(SummaryPrefix)) || !session.CanRead(services))
        {
            _summaries = [];
            return [];
        }

        if (_summaries.Count > 0 || (await etcd.RangeAsync(services, 1, keysOnly: true, cancellationToken: cancellationToken)).Count > 0)
        {
            await RequestAsync(SummaryViewed, cancellationToken);
        }

        if (!await TryUpdateSummariesAsync(cancellationToken))
        {
            _summaries = [];
            await TryUpdateSummariesAsync(cancellationToken);
        }

        return [.. _summaries.Select(static entry => ProxySummary.Find(entry.Value, entry.Key)).OfType<ProxySummary>()];
    }

    /// <summary>Reads the current version of a document. Returns null if it does not exist or is unreadable.</summary>
    public async Task<ProxyDocument?> FindDocumentAsync(string name, CancellationToken cancellationToken)
    {
        if (await FindAsync(StateKey(name), cancellationToken) is { } key && ReadState(key.Value) is { } state
            && await FindAsync(VersionKey(name, NumberOf(state, "current")), cancellationToken) is { } version)
        {
            return new ProxyDocument(name, key.ModRevision, state, version.Value);
        }

        return null;
    }

    /// <summary>Publishes a version of a document if nothing has changed the document since it was read.</summary>
    /// <exception cref="ApiException">Another client has changed it, or the user may not.</exception>
    public async Task PublishAsync(ProxyDocument document, byte[] text)
    {
        var version = Math.Max(NumberOf(document.State, "last"), NumberOf(document.State, "current")) + 1;
        var state = (JsonObject)document.State.DeepClone();
        state["last"] = version;
        state["current"] = version;
        var outdated = version > VersionsMax
            ? new KeyRange(VersionKey(document.Name, 1), VersionKey(document.Name, version - VersionsMax + 1))
            : null;
        (byte[] Key, byte[] Value)[] values =
            [(StateKey(document.Name), Encoding.UTF8.GetBytes(state.ToJsonString())), (VersionKey(document.Name, version), text)];
        if (!await etcd.PutAsync(values, document.Revision, outdated))
        {
            throw new ApiException("Nothing was changed: another client has published a new version in the meantime.", Aborted);
        }
    }

    private static byte[] StateKey(string name) => Encoding.UTF8.GetBytes($"{name}/state");

    private static byte[] VersionKey(string name, long number) =>
        Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{name}/versions/{number:d20}"));

    private static JsonObject? ReadState(byte[] value)
    {
        try
        {
            return JsonNode.Parse(value, AnyCase, Lenient) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Reads a number, which can be a text in a state that was written by hand.</summary>
    private static long NumberOf(JsonObject state, string name) =>
        long.TryParse(state[name]?.ToString(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;

    private async Task RequestAsync(KeyRange viewed, CancellationToken cancellationToken)
    {
        if (session.CanWrite(viewed)
            && !(_requestedAt.TryGetValue(viewed, out var before) && Environment.TickCount64 - before < RequestInterval.TotalMilliseconds))
        {
            try
            {
                await etcd.PutAsync(viewed.Start, [], ViewedTime, cancellationToken);
            }
            catch (ApiException refusal) when (!refusal.IsUnavailable && !refusal.NeedsSignIn)
            {
                // A full store accepts no writes. The pages still show what they can read.
            }

            _requestedAt[viewed] = Environment.TickCount64;
        }
    }

    /// <summary>Returns false if a known key was deleted. The count of a range includes the keys that its filter leaves out.</summary>
    private async Task<bool> TryUpdateSummariesAsync(CancellationToken cancellationToken)
    {
        var range = KeyRange.Prefix(SummaryPrefix);
        var request = new JsonObject
        {
            ["key"] = Convert.ToBase64String(range.Start),
            ["range_end"] = Convert.ToBase64String(range.End),
            ["limit"] = ProxiesMax,
            ["min_mod_revision"] = _summaries.Values.Select(static key => key.ModRevision + 1).DefaultIfEmpty().Max(),
        };
        var changed = await http.SendAsync(HttpMethod.Post, "v3/kv/range", request, ApiJson.Default.RangeResponse, cancellationToken);
        foreach (var key in changed.Kvs)
        {
            _summaries[KeyText.Write(key.Key)[SummaryPrefix.Length..]] = key;
        }

        return _summaries.Count == changed.Count;
    }

    private async Task<KeyValue?> FindAsync(byte[] key, CancellationToken cancellationToken) =>
        (await etcd.RangeAsync(KeyRange.Single(key), 1, cancellationToken: cancellationToken)).Kvs.FirstOrDefault();
}
