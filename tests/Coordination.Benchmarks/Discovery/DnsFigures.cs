using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Coordination.Benchmarks.Load;
using Coordination.Benchmarks.Proxies;
using Coordination.Client;
using Coordination.Processes;

namespace Coordination.Benchmarks.Discovery;

/// <summary>
/// Compares the DNS server of a member with dnsmasq, which forwards to it, and then answers from its cache. dnsperf sends the same
/// questions to both in turn, for the addresses of 1,000 services with 10 instances each.
/// </summary>
internal static partial class DnsFigures
{
    private const int Rounds = 5;
    private const int Seconds = 5;

    public static async Task MeasureAsync(string coordinator, CancellationToken cancellation)
    {
        var dnsperf = await DebianPackage.Require("dnsperf", "dnsperf", cancellation);
        var dnsmasq = await DebianPackage.Require("dnsmasq-base", "dnsmasq", cancellation);
        var ports = LoopbackPorts.Find();
        var (own, cache) = (ReservedPorts.Next(), ReservedPorts.Next());
        var (clients, peers) = (ports.ClientUrl.GetLeftPart(UriPartial.Authority), ports.PeerUrl.GetLeftPart(UriPartial.Authority));

        // Replies stay in the cache for an hour.
        await using var server = Contender.Start("coordinator", ports.ClientUrl, new ServerCommand(coordinator), folder =>
        [
            $"--data-dir={Path.Combine(folder.FullName, "data")}", $"--listen-client-urls={clients}", $"--advertise-client-urls={clients}",
            $"--listen-peer-urls={peers}", $"--initial-advertise-peer-urls={peers}", $"--initial-cluster=default={peers}",
            $"--dns-listen=127.0.0.1:{own}", "--dns-ttl=1h", "--log-level=error",
        ]);
        await server.UntilAnsweredAsync("/readyz", cancellation);
        await using (var client = new CoordinationClient(clients))
        {
            await CheckedServices.RegisterAsync(client, null, cancellation);
        }

        await using var other = Contender.Start("dnsmasq", ports.ClientUrl, new ServerCommand(dnsmasq), _ =>
        [
            "--keep-in-foreground", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--bind-interfaces", "--pid-file", "--user=root",
            "--listen-address=127.0.0.1", $"--port={cache}", "--cache-size=20000", $"--server=/coordination/127.0.0.1#{own}",
        ]);
        var questions = Path.GetTempFileName();
        await File.WriteAllLinesAsync(
            questions, CheckedServices.All.Select(static service => $"{service.Name}.service.coordination A"), cancellation);
        try
        {
            (Contender Server, int Port, List<(double PerSecond, double PerCore)> Runs)[] contenders =
                [(server, own, []), (other, cache, [])];
            for (var round = 0; round <= Rounds; round++)
            {
                foreach (var (contender, port, runs) in contenders)
                {
                    var run = await RunAsync(dnsperf, contender, port, questions, cancellation);
                    if (round > 0)
                    {
                        runs.Add(run);
                    }
                }
            }

            Console.WriteLine("\n| DNS | Replies/s | Replies for each second of processor time |\n|---|--:|--:|");
            foreach (var (contender, _, runs) in contenders)
            {
                Console.WriteLine(string.Create(
                    CultureInfo.InvariantCulture,
                    $"| {contender.Name} | {Median(runs.Select(static run => run.PerSecond)):#,0} "
                        + $"| {Median(runs.Select(static run => run.PerCore)):#,0} |"));
            }
        }
        finally
        {
            File.Delete(questions);
        }
    }

    private static async Task<(double PerSecond, double PerCore)> RunAsync(
        string dnsperf, Contender server, int port, string questions, CancellationToken cancellation)
    {
        var before = server.ReadUsage().CpuSeconds;
        var run = await ProgramRun.Expect(
            dnsperf,
            ["-s", IPAddress.Loopback.ToString(), "-p", Text(port), "-d", questions, "-l", Text(Seconds), "-c", "8", "-e"],
            TimeSpan.FromSeconds(Seconds + 30), cancellation);
        var cpu = server.ReadUsage().CpuSeconds - before;
        var completed = Read(Completed(), run.Output);
        return Read(Good(), run.Output) == completed
            ? (Read(PerSecond(), run.Output), completed / cpu)
            : throw new LoadException($"{server.Name} gave wrong replies:\n{run.Output}");
    }

    private static double Read(Regex figure, string output) =>
        double.Parse(figure.Match(output).Groups[1].Value, CultureInfo.InvariantCulture);

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);

    private static double Median(IEnumerable<double> figures)
    {
        double[] sorted = [.. figures.Order()];
        return sorted[sorted.Length / 2];
    }

    [GeneratedRegex(@"Queries completed:\s+(\d+)")]
    private static partial Regex Completed();

    [GeneratedRegex(@"NOERROR (\d+)")]
    private static partial Regex Good();

    [GeneratedRegex(@"Queries per second:\s+([\d.]+)")]
    private static partial Regex PerSecond();
}
