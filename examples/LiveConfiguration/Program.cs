// Running instances follow a configuration document. A version with a mistake is published and rolled back, without a restart.
// usage: dotnet run --project examples/LiveConfiguration -- [ENDPOINT]
using System.Text.Json;
using Coordination.Client;
using Coordination.Recipes;
using LiveConfiguration;

var endpoint = args.FirstOrDefault() ?? "http://127.0.0.1:2379";
using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
try
{
    await using var client = new CoordinationClient(endpoint);
    await RunAsync(client.InNamespace("examples/live-configuration/"), limit.Token);
    return 0;
}
catch (Exception failure) when (failure is CoordinationException or OperationCanceledException or FormatException or ArgumentException)
{
    // The part before the @ can have a password.
    var server = endpoint.Split('@')[^1];
    await Console.Error.WriteLineAsync($"{server}: {(limit.IsCancellationRequested ? "timed out after one minute" : failure.Message)}");
    return 1;
}

static async Task RunAsync(CoordinationNamespace store, CancellationToken token)
{
    // Deletes the versions of an earlier run.
    await store.KeyValues.DeleteRangeAsync(KeyRange.All, cancellationToken: token);
    var document = new ConfigurationDocument(store, "shop");

    // An instance normally uses `await foreach`. This program reads step by step, so that the output is in order.
    await using var first = document.WatchAsync(cancellationToken: token).GetAsyncEnumerator(token);
    await using var second = document.WatchAsync(cancellationToken: token).GetAsyncEnumerator(token);

    var good = await PublishAsync(document, new Settings("winter sale", TimeoutSeconds: 30), token);
    await ApplyNextAsync("shop-1", first);
    await ApplyNextAsync("shop-2", second);

    // A mistake: every request would time out.
    await PublishAsync(document, new Settings("spring sale", TimeoutSeconds: 0), token);
    await ApplyNextAsync("shop-1", first);
    await ApplyNextAsync("shop-2", second);

    // One write makes the older version the current one for all instances. The newer one stays in the history.
    await document.RollBackAsync(good, token);
    Console.WriteLine($"Rolled back to version {good}.");
    await ApplyNextAsync("shop-1", first);
    await ApplyNextAsync("shop-2", second);

    foreach (var version in await document.GetHistoryAsync(token))
    {
        Console.WriteLine($"History: version {version.Number} is {version.Content}.");
    }
}

static async Task<long> PublishAsync(ConfigurationDocument document, Settings settings, CancellationToken token)
{
    var number = await document.PublishAsync(JsonSerializer.SerializeToUtf8Bytes(settings), token);
    Console.WriteLine($"Published version {number}.");
    return number;
}

static async Task ApplyNextAsync(string instance, IAsyncEnumerator<ConfigurationVersion> versions)
{
    await versions.MoveNextAsync();
    var version = versions.Current;
    var settings = JsonSerializer.Deserialize<Settings>(version.Content.Bytes.Span);
    Console.WriteLine($"  {instance} uses version {version.Number}: {settings}");
}
