using System.Collections.Immutable;
using System.Threading.Channels;
using Coordination.Discovery;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>
/// The services of all registries and the configuration document, with a signal for changes; several changes can be one signal. It shares
/// the instances with the copies of the registries. <see cref="RegistryFollowers"/> writes it, and <see cref="PlanApplier"/> reads it. Any
/// thread.
/// </summary>
internal sealed class RegistryView
{
    private readonly Lock _lock = new();
    private readonly Channel<bool> _changed = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private readonly RegistryNames _names;
    private readonly string _documentName;
    private readonly TimeSpan _routeKeep;
    private readonly bool _keepsUntilRetired;
    private readonly TimeProvider _time;
    private readonly Dictionary<string, RegistryCopy> _copies;
    private RegistrySnapshot _snapshot;
    private ImmutableSortedDictionary<string, RegistryState> _registries;
    private bool _isDocumentKept;
    private bool _isComplete;
    private SiteSet _sites;
    private ServiceSplits _splits = ServiceSplits.None;
    private (StoredDocument? Stored, ProxyDocument Parsed) _splitSource = (null, ProxyDocument.Empty);

    /// <summary>The splits in the store while those that it has lost are kept in addition; otherwise null.</summary>
    private RolloutSplit[]? _rolloutsAfterLoss;

    public RegistryView(
        RegistryNames names, IOptions<CoordinationProxyOptions> options, TimeProvider time, ILogger<ServiceRegistry>? logger = null)
    {
        var proxy = options.Value;
        (_names, _documentName, _time) = (names, proxy.ConfigurationName, time);
        _keepsUntilRetired = proxy.RouteKeep == Timeout.InfiniteTimeSpan;
        _routeKeep = _keepsUntilRetired ? RemovedService.KeepDefault : proxy.RouteKeep;
        _copies = proxy.Registries.Prepend(new RegistryOptions()).ToDictionary(
            registry => registry.Name,
            registry => new RegistryCopy(
                registry.Name, registry.RegistryPrefix ?? proxy.RegistryPrefix, proxy.ForgottenKeep, time,
                logger ?? NullLogger<ServiceRegistry>.Instance));
        _registries = _copies.ToImmutableSortedDictionary(copy => copy.Key, copy => copy.Value.Current, StringComparer.Ordinal);
        _snapshot = RegistrySnapshot.Empty with { IsDocumentKnown = proxy.ConfigurationName.Length == 0 };
        _sites = names.SitesOf(_registries, proxy.SiteReturnTime);
    }

    /// <summary>Gets the signal that something has changed.</summary>
    public ChannelReader<bool> Changed => _changed.Reader;

    /// <summary>Gets the signal that <see cref="Services"/> has changed, for any number of waiters.</summary>
    public ChangeSignal Updated { get; } = new();

    /// <summary>Gets the newest instances. Unlike a plan, they do not wait for further changes.</summary>
    public ImmutableSortedDictionary<string, ImmutableSortedDictionary<string, ServiceInstance>> Services =>
        Volatile.Read(ref _snapshot).Services;

    /// <summary>
    /// Gets the known state, and whether any registry has responded since the start. Null if nothing is known, not even from the state
    /// file.
    /// </summary>
    public (RegistrySnapshot Snapshot, bool IsLive)? Known
    {
        get
        {
            lock (_lock)
            {
                var isLive = _registries.Values.Any(registry => registry.IsLive);
                return isLive || _registries.Values.Any(registry => registry.IsRestored)
                    ? (_snapshot with { Registries = _registries }, isLive)
                    : null;
            }
        }
    }

    /// <summary>Gets all known services. They are complete when all registries have responded, or are known from the state file.</summary>
    public RegistryContent Content
    {
        get
        {
            lock (_lock)
            {
                _isComplete = _isComplete || _registries.Values.All(registry => registry.IsSettled);
                return new RegistryContent(_splits.Weigh(_snapshot.Services), _isComplete) { Sites = _sites };
            }
        }
    }

    /// <summary>Gets the state of each registry, beginning with the first one.</summary>
    public IReadOnlyList<RegistryState> Registries
    {
        get
        {
            lock (_lock)
            {
                return [.. _registries.Values];
            }
        }
    }

    /// <summary>Gets the configuration document in force; null for none.</summary>
    public StoredDocument? Document => Volatile.Read(ref _snapshot).Document;

    public KnownProtection Protection => Volatile.Read(ref _snapshot).Protection;

    /// <summary>Gets the signal that <see cref="Protection"/> has changed.</summary>
    public ChangeSignal ProtectionChanged { get; } = new();

    /// <summary>Causes a new plan, although the registries have not changed.</summary>
    public void RequestPlan() => _changed.Writer.TryWrite(true);

    public RegistryCopy CopyOf(string registry) => _copies[registry];

    /// <summary>Returns a token that is cancelled when the registry's store has lost data. Then everything must be read again.</summary>
    public CancellationToken DataLossToken(string registry) => _copies[registry].DataLossToken;

    /// <summary>Fills in the state file's content for registries that have not responded yet. Called before they are followed.</summary>
    public void Restore(RegistrySnapshot snapshot)
    {
        // Before the instances, so that no plan has them without their owners.
        lock (_lock)
        {
            _snapshot = _snapshot with { Owners = new([.. snapshot.Owners.All.Where(one => _copies.ContainsKey(one.Registry))]) };
        }

        foreach (var (name, copy) in _copies)
        {
            var services = snapshot.Services.Where(service => _names.Split(service.Key).Registry == name);
            var stored = snapshot.Registries.GetValueOrDefault(name);
            copy.Restore(
                services.SelectMany(service => service.Value.Values), stored?.Store, stored?.KeepsUntil, stored?.IsDrained ?? false,
                _names.IsSite(name) ? stored?.StaleSince ?? _time.GetUtcNow() : null,
                stored is { IsLossUnread: false } ? stored.Kept : null);
            Update(RegistryUpdate.Reload(copy.Current));
        }

        lock (_lock)
        {
            // Without a document's name, nothing would ever update the stored document.
            var document = _documentName.Length == 0 ? null : snapshot.Document;
            _snapshot = _snapshot with { Document = _snapshot.Document ?? document, IsDocumentKnown = true };
            _snapshot = _snapshot.WithRollouts(snapshot.Rollouts.Values) with
            {
                RemovedServices = _keepsUntilRetired ? snapshot.RemovedServices : _snapshot.RemovedServices,
                IsDocumentDenied = document is not null && snapshot.IsDocumentDenied,
            };
            _snapshot = _snapshot with { Protection = new([.. snapshot.Protection.Marks.Where(one => _copies.ContainsKey(one.Registry))]) };
            UpdateSplitsLocked();
        }
    }

    /// <summary>
    /// Takes over the changed services of a registry. Returns those that it ignores, because their names end like those of another one.
    /// </summary>
    public IEnumerable<string> Update(RegistryUpdate update)
    {
        var state = update.State;
        lock (_lock)
        {
            var before = _registries[state.Name];
            var isOwn = (update.IsReload ? before.Services.Keys.Union(state.Services.Keys) : update.Services)
                .ToLookup(service => _names.Split(service).Registry == state.Name);
            var snapshot = _snapshot.WithServices(isOwn[true], state);
            if (_routeKeep > TimeSpan.Zero)
            {
                snapshot = snapshot.WithRemovedServices(_snapshot, isOwn[true], _time.GetUtcNow() + _routeKeep);
            }

            var rollouts = snapshot.Rollouts;
            if (_rolloutsAfterLoss is { } stored && _copies[RegistryNames.First].Current.KeepsUntil is null)
            {
                (snapshot, _rolloutsAfterLoss) = (snapshot.WithRollouts(stored), null);
                _changed.Writer.TryWrite(true);
            }

            // The update can be older than the data loss.
            var endsDocument = _isDocumentKept && _copies[RegistryNames.First].Current.KeepsUntil is null;
            _registries = _registries.SetItem(state.Name, state);
            _snapshot = endsDocument ? snapshot with { Document = null } : snapshot;
            _isDocumentKept &= !endsDocument;
            if (endsDocument || rollouts != snapshot.Rollouts)
            {
                UpdateSplitsLocked();
            }

            SetProtectionLocked(_snapshot.Protection.With(state, _copies[state.Name].Prefix.ToString()));
            if (_snapshot.Owners.With(state, _copies[state.Name].Prefix.ToString()) is var owners && owners != _snapshot.Owners)
            {
                _snapshot = _snapshot with { Owners = owners };
                _changed.Writer.TryWrite(true);
            }

            if (update.IsReload || update.Services.Count > 0 || state.KeepsUntil != before.KeepsUntil || endsDocument
                || state.Status != before.Status)
            {
                _sites = _names.SitesOf(_registries, _sites.ReturnTime);
                _changed.Writer.TryWrite(true);
                Updated.Raise();
            }

            return isOwn[false];
        }
    }

    /// <summary>Keeps the routes of a service without instances until it is retired, which null stands for.</summary>
    public void SetExpected(string service, RemovedService? expected)
    {
        lock (_lock)
        {
            var (all, known) = (_snapshot.RemovedServices, _snapshot.RemovedServices.GetValueOrDefault(service));
            if (expected is null ? known is { IsExpected: true } : !_snapshot.Services.ContainsKey(service))
            {
                all = expected is null ? all.Remove(service) : all.SetItem(service, (known ?? expected) with { Until = expected.Until });
                _snapshot = _snapshot with { RemovedServices = all };
                _changed.Writer.TryWrite(true);
            }
        }
    }

    /// <summary>Removes services that have had no instance for the configured time.</summary>
    public void DropRemovedServices()
    {
        lock (_lock)
        {
            var now = _time.GetUtcNow();
            var over = _snapshot.RemovedServices.Where(service => service.Value.Until <= now).Select(service => service.Key).ToList();
            if (over.Count == 0)
            {
                return;
            }

            _snapshot = _snapshot with { RemovedServices = _snapshot.RemovedServices.RemoveRange(over) };
        }

        _changed.Writer.TryWrite(true);
    }

    /// <summary>Sets the document in force; null for none. If the registry has lost data, the previous document is kept.</summary>
    /// <param name="document">The document.</param>
    /// <param name="publication">Its state in the store, which must change in the same step.</param>
    public void SetDocument(StoredDocument? document, Publication? publication = null)
    {
        lock (_lock)
        {
            if (publication is not null)
            {
                SetProtectionLocked(_snapshot.Protection.With(RegistryNames.First, _documentName, publication));
            }

            _isDocumentKept = document is null && _copies[RegistryNames.First].IsKeeping;
            _snapshot = _snapshot with
            {
                Document = _isDocumentKept ? _snapshot.Document : document,
                UnreadableDocument = null,
                IsDocumentKnown = true,
                IsDocumentDenied = false,
            };
            UpdateSplitsLocked();
        }

        _changed.Writer.TryWrite(true);
    }

    /// <summary>Records the state of a document that other proxies use.</summary>
    public void SetPublication(string registry, string document, Publication publication)
    {
        lock (_lock)
        {
            SetProtectionLocked(_snapshot.Protection.With(registry, document, publication));
        }
    }

    /// <summary>Records why the protection mark cannot be stored; null if it can.</summary>
    public void SetMarkRefusal(Refusal? refusal)
    {
        lock (_lock)
        {
            if (_snapshot.MarkRefusal != refusal)
            {
                _snapshot = _snapshot with { MarkRefusal = refusal };
                _changed.Writer.TryWrite(true);
            }
        }
    }

    /// <summary>Records that the proxy's user lacks the permission to read the document.</summary>
    public void DenyDocument()
    {
        lock (_lock)
        {
            if (!_snapshot.IsDocumentDenied)
            {
                _snapshot = _snapshot with { IsDocumentDenied = true };
                _changed.Writer.TryWrite(true);
            }
        }
    }

    /// <summary>Sets whether the start waits for the rollouts, so that a version that was rolled back gets no requests.</summary>
    public void ExpectRollouts(bool isExpected = true)
    {
        lock (_lock)
        {
            if (_snapshot.LacksRollouts && !isExpected)
            {
                _changed.Writer.TryWrite(true);
            }

            _snapshot = _snapshot with { LacksRollouts = isExpected && !_registries[RegistryNames.First].IsRestored };
        }
    }

    /// <summary>Sets the splits of all rollouts. If the registry has lost data, the previous ones are kept in addition.</summary>
    public void SetRollouts(IEnumerable<RolloutSplit> splits)
    {
        RolloutSplit[] stored = [.. splits];
        lock (_lock)
        {
            _rolloutsAfterLoss = _copies[RegistryNames.First].IsKeeping ? stored : null;
            _snapshot = _snapshot.WithRollouts(_rolloutsAfterLoss is null ? stored : _snapshot.Rollouts.Values.Concat(stored)) with
            {
                LacksRollouts = false,
            };
            UpdateSplitsLocked();
        }

        _changed.Writer.TryWrite(true);
    }

    /// <summary>Records that the newest version of the document is unreadable. The previous version stays in force.</summary>
    public void RefuseDocument(UnreadableDocument document)
    {
        lock (_lock)
        {
            _snapshot = _snapshot with { UnreadableDocument = document, IsDocumentKnown = true };
        }

        _changed.Writer.TryWrite(true);
    }

    /// <summary>Gives DNS, the lists and Consul's API the splits by which this proxy routes.</summary>
    private void UpdateSplitsLocked()
    {
        if (_splitSource.Stored != _snapshot.Document)
        {
            _splitSource = (_snapshot.Document, ProxyDocument.ReadInForce(_snapshot.Document));
        }

        var splits = _splits = _splits.With(_splitSource.Parsed.GetSplits(), _snapshot.Rollouts.Values);
        _copies[RegistryNames.First].UpdateSplits(_ => splits);
    }

    private void SetProtectionLocked(KnownProtection protection)
    {
        if (protection != _snapshot.Protection)
        {
            _snapshot = _snapshot with { Protection = protection };
            _changed.Writer.TryWrite(true);
            ProtectionChanged.Raise();
        }
    }
}
