namespace Coordination.Consul;

/// <summary>Creates the parts of responses.</summary>
internal static class Json
{
    /// <summary>The number of items after which a list reserves the memory that it has allocated.</summary>
    private const int ReservedItems = 32;

    private const int LargeItemBytes = 32 << 10;
    private const int NodeBytes = 100;

    public static JsonArray List(IEnumerable<JsonNode> items)
    {
        var (list, before) = (new JsonArray(), GC.GetAllocatedBytesForCurrentThread());
        foreach (var item in ReserveLarge(items, static item => item))
        {
            list.Add(item);
            if (list.Count % ReservedItems == 0)
            {
                HttpGuard.Current?.Reserve(GC.GetAllocatedBytesForCurrentThread() - before);
            }
        }

        return list;
    }

    /// <summary>Reserves the memory of large items while they are created. Each check repeats all tags of its instance.</summary>
    public static IEnumerable<T> ReserveLarge<T>(IEnumerable<T> items, Func<T, JsonNode> nodeOf)
    {
        var (bytes, before) = (0L, GC.GetAllocatedBytesForCurrentThread());
        foreach (var item in items)
        {
            if (GC.GetAllocatedBytesForCurrentThread() - before > LargeItemBytes)
            {
                HttpGuard.Current?.Reserve(bytes += NodeBytes * CountNodes(nodeOf(item)));
            }

            yield return item;
            before = GC.GetAllocatedBytesForCurrentThread();
        }

        static long CountNodes(JsonNode? node) =>
            1 + ((node as JsonArray)?.Sum(CountNodes) ?? (node as JsonObject)?.Sum(static pair => CountNodes(pair.Value)) ?? 0);
    }

    public static JsonArray Texts(IEnumerable<string> texts) => List(texts.Select(static text => (JsonNode)text));

    /// <summary>Returns an object. Of several pairs with one name, the first counts.</summary>
    public static JsonObject Map(IEnumerable<(string Name, JsonNode Value)> pairs)
    {
        var map = new JsonObject();
        foreach (var (name, value) in pairs)
        {
            map.TryAdd(name, value);
        }

        return map;
    }

    public static JsonObject Map(IEnumerable<KeyValuePair<string, string>> texts) =>
        Map(texts.Select(static pair => (pair.Key, (JsonNode)pair.Value)));

    public static long Nanoseconds(TimeSpan time) => time.Ticks * TimeSpan.NanosecondsPerTick;
}
