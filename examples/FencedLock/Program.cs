// A lock protects a file. A holder is paused until its lease expires, and writes after the next holder: the file rejects the write.
// usage: dotnet run --project examples/FencedLock -- [ENDPOINT]
using Coordination.Client;
using Coordination.Recipes;
using FencedLock;

var endpoint = args.FirstOrDefault() ?? "http://127.0.0.1:2379";
using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
var path = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
try
{
    // Ann and Ben represent two processes. They share only the name of the lock and the file.
    var ann = new CoordinationClient(endpoint);
    await using var ben = new CoordinationClient(endpoint);
    await RunAsync(ann, ben, new FencedFile(path), limit.Token);
    return 0;
}
catch (Exception failure) when (failure is CoordinationException or OperationCanceledException or FormatException or ArgumentException)
{
    // The part before the @ can have a password.
    var server = endpoint.Split('@')[^1];
    await Console.Error.WriteLineAsync($"{server}: {(limit.IsCancellationRequested ? "timed out after one minute" : failure.Message)}");
    return 1;
}
finally
{
    File.Delete(path);
}

static async Task RunAsync(CoordinationClient ann, CoordinationClient ben, FencedFile file, CancellationToken token)
{
    // An earlier run that was killed may still hold the lock.
    await StoreOf(ann).KeyValues.DeleteRangeAsync(KeyRange.All, cancellationToken: token);

    var annsLock = await MutexOf(ann).AcquireAsync(token);
    Console.WriteLine($"Ann acquired the lock with token {annsLock.FencingToken}; IsLost is {annsLock.IsLost}.");

    // Any process can be paused after it has checked IsLost and before it writes: by the garbage collector, by the operating system, or
    // with its virtual machine. Its lease is not renewed then. Closing the client has the same effect on the servers.
    Console.WriteLine("Ann is paused before she writes.");
    await ann.DisposeAsync();

    Console.WriteLine("Ben waits until Ann's lease expires.");
    await using var bensLock = await MutexOf(ben).AcquireAsync(token);
    Console.WriteLine($"Ben acquired the lock with token {bensLock.FencingToken}.");
    Write(file, "Ben", bensLock.FencingToken);

    Console.WriteLine("Ann continues.");
    Write(file, "Ann", annsLock.FencingToken);
    Write(file, "Ben", bensLock.FencingToken);
    Console.WriteLine($"The file contains: {file.ReadText()}.");
}

static void Write(FencedFile file, string who, FencingToken token) => Console.WriteLine(
    file.TryWrite(token, $"{who} was here")
        ? $"  {who} writes with token {token}: accepted"
        : $"  {who} writes with token {token}: rejected, because the file has a greater one");

static DistributedMutex MutexOf(CoordinationClient client) =>
    new(StoreOf(client), "file", new LockOptions { TimeToLive = TimeSpan.FromSeconds(2) });

static CoordinationNamespace StoreOf(CoordinationClient client) => client.InNamespace("examples/fenced-lock/");
