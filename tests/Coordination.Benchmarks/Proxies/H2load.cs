using System.Globalization;
using System.Net;
using Coordination.Benchmarks.Load;
using Coordination.Processes;

namespace Coordination.Benchmarks.Proxies;

/// <summary>Sends gRPC calls with h2load. Each reads a key that does not exist.</summary>
internal static class H2load
{
    public const string Method = "/etcdserverpb.KV/Range";

    private const int CallsOfConnection = 16;

    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    /// <summary>The frame of a serializable range request for the key "k".</summary>
    private static readonly byte[] Request = [0, 0, 0, 0, 5, 0x0a, 1, (byte)'k', 0x38, 1];

    /// <summary>Returns one such call for <see cref="HttpClient"/>.</summary>
    public static HttpRequestMessage CreateCall(string path) => new(HttpMethod.Post, path)
    {
        Version = HttpVersion.Version20,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        Content = new ByteArrayContent(Request) { Headers = { ContentType = new("application/grpc") } },
    };

    /// <exception cref="LoadException">A call failed.</exception>
    public static async Task<LoadRun> RunAsync(string h2load, Uri url, int clients, TimeSpan time, CancellationToken cancellation)
    {
        var folder = Directory.CreateTempSubdirectory("h2load-");
        try
        {
            var (body, log) = (Path.Combine(folder.FullName, "body"), Path.Combine(folder.FullName, "log"));
            await File.WriteAllBytesAsync(body, Request, cancellation);
            var run = await ProgramRun.Expect(
                h2load,
                [
                    $"-c{clients / CallsOfConnection}", $"-m{CallsOfConnection}", $"-D{time.TotalSeconds:0}", $"--data={body}",
                    "--header=content-type: application/grpc", "--header=te: trailers", $"--log-file={log}", url.ToString(),
                ],
                time + Grace, cancellation);

            // Each line has the start of a call, its status and its microseconds.
            string[][] calls = [.. (await File.ReadAllLinesAsync(log, cancellation)).Select(static line => line.Split('\t'))];
            double[] latencies = [.. calls.Select(static call => double.Parse(call[2], CultureInfo.InvariantCulture)).Order()];
            return calls.Length > 0 && calls.All(static call => call[1] == "200")
                ? new(calls.Length, calls.Length / time.TotalSeconds, latencies[calls.Length / 2], latencies[calls.Length * 99L / 100])
                : throw new LoadException($"calls failed: {run.Output}");
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
