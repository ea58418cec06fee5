// Instances of a service register themselves. A caller finds them and follows every change.
// usage: dotnet run --project examples/ServiceDiscovery -- [ENDPOINT]
using Coordination.Client;
using Coordination.Recipes;

var endpoint = args.FirstOrDefault() ?? "http://127.0.0.1:2379";
using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
try
{
    await using var client = new CoordinationClient(endpoint);
    await RunAsync(client.InNamespace("examples/service-discovery/"), limit.Token);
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
    // An earlier run that was killed may have left instances.
    await store.KeyValues.DeleteRangeAsync(KeyRange.All, cancellationToken: token);
    var registry = new ServiceRegistry(store);

    // A caller normally uses `await foreach`. This program reads step by step, so that the output is in order.
    await using var changes = registry.WatchChangesAsync("orders", cancellationToken: token).GetAsyncEnumerator(token);
    await ShowNextAsync(changes);

    // An instance is registered until the registration is disposed. After a crash it is removed with its lease, by default after 15 s.
    Console.WriteLine("orders-1 registers in zone north.");
    await using var first = await registry.RegisterAsync(
        new ServiceInstance { Service = "orders", Id = "orders-1", Address = "10.0.0.1", Port = 8080, Zone = "north" },
        cancellationToken: token);
    await ShowNextAsync(changes);

    Console.WriteLine("orders-2 registers in zone south.");
    await using var second = await registry.RegisterAsync(
        new ServiceInstance { Service = "orders", Id = "orders-2", Address = "10.0.0.2", Port = 8080, Zone = "south" },
        cancellationToken: token);
    await ShowNextAsync(changes);

    var inTheSouth = await registry.GetInstancesAsync("orders", new InstanceFilter { Zone = "south" }, token);
    Console.WriteLine($"Instances in zone south: {string.Join(", ", inTheSouth.Select(instance => instance.Id))}.");

    Console.WriteLine("orders-1 reports that it is critical, then that it is healthy again.");
    await first.ReportAsync(InstanceHealth.Critical, "no database", token);
    await ShowNextAsync(changes);
    await first.ReportAsync(InstanceHealth.Passing, cancellationToken: token);
    await ShowNextAsync(changes);

    // Callers send no new requests from now on. Running requests have a second to complete.
    Console.WriteLine("orders-2 drains and stops.");
    var drained = second.DrainAsync(TimeSpan.FromSeconds(1), token);
    await ShowNextAsync(changes);
    await drained;

    Console.WriteLine("orders-1 stops.");
    await first.DisposeAsync();
    await ShowNextAsync(changes);
}

static async Task ShowNextAsync(IAsyncEnumerator<ServiceChanges> changes)
{
    await changes.MoveNextAsync();
    if (changes.Current.Changes.Count == 0)
    {
        Console.WriteLine("  caller: no instances");
    }

    foreach (var (kind, instance, _) in changes.Current.Changes)
    {
        Console.WriteLine(kind switch
        {
            ServiceChangeKind.Added => $"  caller: {instance.Id} is at {instance.Address}:{instance.Port}",
            ServiceChangeKind.Changed => $"  caller: {instance.Id} has changed",
            _ when instance.IsDraining => $"  caller: {instance.Id} is draining",
            _ when instance.Health == InstanceHealth.Critical => $"  caller: {instance.Id} is critical: {instance.Note}",
            _ => $"  caller: {instance.Id} was removed",
        });
    }
}
