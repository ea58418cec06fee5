using System.Net;
using Coordination.Protocol.V1;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Applications;

/// <summary>
/// Records which addresses use each credential of one application on this member. Beyond its limit, it merges clients into an entry without
/// an address, so a credential in use never looks unused. Thread-safe.
/// </summary>
internal sealed class CredentialClients(TimeProvider time, int addressesMax = 1000)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(string User, IPAddress? Address), Entry> _entries = [];
    private long _nextRemoval;

    public static IPAddress? AddressOf(IFeatureCollection features) => features.Get<IHttpConnectionFeature>()?.RemoteIpAddress;

    public void OnRequest(string user, IPAddress? address) => Use(user, address, streams: 0);

    /// <summary>Counts a stream until the result is disposed, which must happen once.</summary>
    public IDisposable OpenStream(string user, IPAddress? address) => new OpenedStream(this, Use(user, address, streams: 1));

    public List<CredentialClient> List(string user)
    {
        lock (_lock)
        {
            return
            [
                .. from pair in _entries
                   where pair.Key.User == user
                   let address = pair.Key.Address
                   select new CredentialClient
                   {
                       Address = $"{(address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address)}",
                       Streams = pair.Value.Streams,
                       IdleMilliseconds = (long)time.GetElapsedTime(pair.Value.UsedAt).TotalMilliseconds,
                   },
            ];
        }
    }

    private Entry Use(string user, IPAddress? address, int streams)
    {
        var now = time.GetTimestamp();
        lock (_lock)
        {
            if (!_entries.TryGetValue((user, address), out var entry))
            {
                MakeRoomLocked(now);
                entry = GetLocked(user, _entries.Count < addressesMax ? address : null);
            }

            (entry.UsedAt, entry.Streams) = (now, entry.Streams + streams);
            return entry;
        }
    }

    private Entry GetLocked(string user, IPAddress? address) =>
        _entries.TryGetValue((user, address), out var entry) ? entry : _entries[(user, address)] = new Entry();

    /// <summary>Each deployment of pods has new addresses. This reads all entries, so it runs at most once a second.</summary>
    private void MakeRoomLocked(long now)
    {
        if (_entries.Count < addressesMax || now < _nextRemoval)
        {
            return;
        }

        _nextRemoval = now + time.TimestampFrequency;
        var idle = _entries.Where(static pair => pair.Key.Address is not null && pair.Value.Streams == 0);
        foreach (var (key, entry) in idle.OrderBy(static pair => pair.Value.UsedAt).Take(addressesMax / 2).ToList())
        {
            var merged = GetLocked(key.User, address: null);
            merged.UsedAt = Math.Max(merged.UsedAt, entry.UsedAt);
            _entries.Remove(key);
        }
    }

    private void Close(Entry entry)
    {
        var now = time.GetTimestamp();
        lock (_lock)
        {
            (entry.UsedAt, entry.Streams) = (now, entry.Streams - 1);
        }
    }

    private sealed class Entry
    {
        public long UsedAt { get; set; }

        public int Streams { get; set; }
    }

    private sealed class OpenedStream(CredentialClients clients, Entry entry) : IDisposable
    {
        public void Dispose() => clients.Close(entry);
    }
}
