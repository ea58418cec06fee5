using System.Globalization;
using Coordination.Benchmarks.Load;
using Coordination.Processes;

namespace Coordination.Benchmarks.Proxies;

/// <summary>Sends HTTP/1.1 requests with wrk.</summary>
internal static class Wrk
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    /// <summary>Runs wrk, which requests the paths in turn, with one pending request per connection.</summary>
    /// <exception cref="LoadException">A request failed.</exception>
    public static async Task<LoadRun> RunAsync(
        string wrk, Uri url, IReadOnlyList<string> paths, ProxyWorkload workload, TimeSpan time, CancellationToken cancellation)
    {
        var folder = Directory.CreateTempSubdirectory("wrk-");
        try
        {
            var script = Path.Combine(folder.FullName, "paths.lua");
            await File.WriteAllTextAsync(script, ScriptOf(paths), cancellation);
            string[] headers = workload.Reconnects ? ["-H", "Connection: close"] : [];
            var run = await ProgramRun.Expect(
                wrk,
                [
                    "-t1", string.Create(CultureInfo.InvariantCulture, $"-c{workload.Connections}"), .. headers,
                    string.Create(CultureInfo.InvariantCulture, $"-d{time.TotalSeconds:0}s"), "-s", script, url.ToString(),
                ],
                time + Grace, cancellation);
            return Read(run.Output);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Parses the line that wrk prints because of the script from <see cref="ScriptOf"/>.</summary>
    private static LoadRun Read(string output)
    {
        double[] figures =
        [
            .. output.Split('\n').Single(static line => line.StartsWith("figures ", StringComparison.Ordinal)).Split(' ').Skip(1)
                .Select(static figure => double.Parse(figure, CultureInfo.InvariantCulture)),
        ];
        return figures is [var requests and > 0, var microseconds, var median, var percentile99, 0]
            ? new LoadRun(requests, requests / microseconds * 1_000_000, median, percentile99)
            : throw new LoadException($"requests failed: {output}");
    }

    private static string ScriptOf(IReadOnlyList<string> paths) => string.Concat(
        $"paths = {{{string.Join(',', paths.Select(static path => $"'{path}'"))}}}\n",
        """
        turn = 0
        request = function()
          turn = turn % #paths + 1
          return wrk.format(nil, paths[turn])
        end
        done = function(summary, latency)
          local errors = summary.errors
          io.write(string.format("figures %d %d %d %d %d\n", summary.requests, summary.duration, latency:percentile(50),
            latency:percentile(99), errors.connect + errors.read + errors.write + errors.status + errors.timeout))
        end

        """);
}
