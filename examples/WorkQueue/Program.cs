// Workers process messages of a queue. One of them crashes, and its message is delivered again: nothing is lost.
// usage: dotnet run --project examples/WorkQueue -- [ENDPOINT]     (ENDPOINT crash: the worker that crashes, which this program starts)
using System.Diagnostics;
using Coordination.Client;
using Coordination.Recipes;

var endpoint = args.FirstOrDefault() ?? "http://127.0.0.1:2379";
using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
try
{
    await using var client = new CoordinationClient(endpoint);
    var store = client.InNamespace("examples/work-queue/");
    await (args is [_, "crash"] ? CrashAsync(store, limit.Token) : RunAsync(store, endpoint, limit.Token));
    return 0;
}
catch (Exception failure) when (failure is CoordinationException or OperationCanceledException or FormatException or ArgumentException)
{
    // The part before the @ can have a password.
    var server = endpoint.Split('@')[^1];
    await Console.Error.WriteLineAsync($"{server}: {(limit.IsCancellationRequested ? "timed out after one minute" : failure.Message)}");
    return 1;
}

static async Task RunAsync(CoordinationNamespace store, string endpoint, CancellationToken token)
{
    // Deletes the state of an earlier run, and its messages if it was killed.
    await store.KeyValues.DeleteRangeAsync(KeyRange.All, cancellationToken: token);
    using var queue = QueueOf(store);
    foreach (var picture in (string[])["sunrise", "noon", "sunset"])
    {
        var number = await queue.EnqueueAsync(picture, cancellationToken: token);
        Console.WriteLine($"Message {number} is {picture}.");
    }

    var program = Environment.ProcessPath ?? throw new InvalidOperationException("The path of this program is unknown.");
    using var crashing = Process.Start(program, [endpoint, "crash"]);
    await crashing.WaitForExitAsync(token);
    Console.WriteLine("Worker 1 has crashed. Its message is delivered again when its lease expires.");

    await using var worker = queue.OpenConsumer();
    while (await queue.GetLengthAsync(token) > 0)
    {
        // Disposing a delivery that was not acknowledged returns the message to the queue, so work that throws is also repeated.
        await using var delivery = await worker.ReceiveAsync(token);
        Console.WriteLine($"  worker 2: {delivery.Body}, delivery {delivery.Attempt}: done");
        await delivery.AcknowledgeAsync(token);
    }

    Console.WriteLine("The queue is empty.");
}

static async Task CrashAsync(CoordinationNamespace store, CancellationToken token)
{
    using var queue = QueueOf(store);
    await using var worker = queue.OpenConsumer();
    await using var delivery = await worker.ReceiveAsync(token);
    Console.WriteLine($"  worker 1: {delivery.Body}, delivery {delivery.Attempt}: crashes");
    using var self = Process.GetCurrentProcess();
    self.Kill();
}

// The messages of a consumer that crashed are delivered to others after three seconds.
static DistributedQueue QueueOf(CoordinationNamespace store) =>
    new(store, "pictures", new QueueOptions { ConsumerTimeToLive = TimeSpan.FromSeconds(3) });
