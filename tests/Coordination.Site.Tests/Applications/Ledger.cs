using System.Collections.Concurrent;
using Coordination.Client;

namespace Coordination.Site.Tests.Applications;

/// <summary>Writes new keys with one prefix, and knows which of them the store must have. Each key has its name as its value.</summary>
internal sealed class Ledger(string prefix)
{
    private readonly ConcurrentDictionary<string, DateTime> _acknowledged = new();
    private int _sent;
    private int _successes;

    public string Prefix => prefix;

    /// <summary>Gets the number of writes that were acknowledged.</summary>
    public int Successes => Volatile.Read(ref _successes);

    public async Task Write(CoordinationClient client, CancellationToken cancellationToken)
    {
        var key = $"{prefix}{Interlocked.Increment(ref _sent):D6}";
        await client.KeyValues.PutAsync(key, key, cancellationToken: cancellationToken);
        _acknowledged[key] = DateTime.UtcNow;
        Interlocked.Increment(ref _successes);
    }

    /// <summary>Checks and deletes all keys but the newest.</summary>
    public async Task DeleteOldKeys(CoordinationClient client)
    {
        var stored = await Check(client);
        await Wait.For(() => client.KeyValues.DeleteRangeAsync(KeyRange.Between(prefix, stored[^1].Key)));
        foreach (var one in stored.SkipLast(1))
        {
            _acknowledged.TryRemove($"{one.Key}", out _);
        }
    }

    /// <summary>Accepts the loss of the writes that were acknowledged after a time.</summary>
    public void MayLose(DateTime since)
    {
        foreach (var write in _acknowledged.Where(write => write.Value >= since))
        {
            _acknowledged.TryRemove(write);
        }
    }

    /// <summary>Checks that a copy of the store has all writes that were acknowledged before a time.</summary>
    public void Compare(IReadOnlyList<KeyValue> stored, DateTime time)
    {
        Assert.All(stored, static one => Assert.Equal($"{one.Key}", $"{one.Value}"));
        string[] lost =
        [
            .. _acknowledged.Where(write => write.Value < time).Select(static write => write.Key)
                .Except(stored.Select(static one => $"{one.Key}")).Order(StringComparer.Ordinal),
        ];
        Assert.True(lost.Length == 0, $"{lost.Length} acknowledged writes are lost: {string.Join(", ", lost.Take(10))}");
    }

    /// <summary>Checks the store. The keys that this read returns must stay, too.</summary>
    public async Task<IReadOnlyList<KeyValue>> Check(CoordinationClient client)
    {
        var began = DateTime.UtcNow;
        var stored = (await Wait.For(() => client.KeyValues.GetRangeAsync(KeyRange.Prefix(prefix)))).KeyValues;
        Compare(stored, began);
        foreach (var one in stored)
        {
            _acknowledged.TryAdd($"{one.Key}", DateTime.UtcNow);
        }

        return stored;
    }
}
