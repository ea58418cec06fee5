using System.Text.Json;

namespace Coordination.WebConsole.Tests;

/// <summary>Services, and the states that two proxies would publish for them. No proxy runs, so the figures stay the same.</summary>
internal static class ExampleTraffic
{
    /// <summary>Gives the page an hour of load, which a node that has just started does not have.</summary>
    public const string HistoryScript = """
        () => {
            const send = window.fetch;
            const wave = (at, speed) => Math.sin(at / speed) + Math.sin(at * at * speed) / 3;
            const samples = Array.from({ length: 360 }, (_, at) => ({
                writes: Math.round(300 + 50 * wave(at, 31) + (at > 200 && at < 230 ? 400 : 0)),
                reads: Math.round(2000 + 2 * at + 200 * wave(at, 17)),
                latency_ms: 1.8 + wave(at, 47) / 4 + (at > 200 && at < 230 ? 3 : 0),
                size_bytes: 2e8 + (at % 220) * 3e5,
            }));
            window.fetch = async (address, options) => {
                const response = await send(address, options);
                const last = `${address}`.match(/history\?last=(\d+)/)?.[1];
                return last ? Response.json({ ...await response.json(), count: 360, samples: samples.slice(-last) }) : response;
            };
        }
        """;

    private const string Conflict = "requests for /orders belong to the service 'orders', since its name is the path.";

    private const string Split =
        """{ "services": { "orders": { "split": [ { "version": "2.1", "weight": 90 }, { "version": "2.2", "weight": 10 } ] } } }""";

    private static readonly Example[] Instances =
    [
        new("billing", 1, "1.7", 90), new("billing", 2, "1.7", 90), new("coupons", 1, "0.9", 0),
        new("mailer", 1, "3.0", 0, Reason: "It reports critical health: no connection to the relay"),
        new("orders", 1, "2.1", 1350), new("orders", 2, "2.1", 0, Reason: "Its health check fails: It responds with 503."),
        new("orders", 3, "2.1", 1350), new("orders", 10, "2.1", 1350), new("orders", 11, "2.2", 450, Errors: 36),
        new("search", 1, "5.2", 600), new("search", 2, "5.2", 600),
    ];

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public static async Task WriteAsync(CoordinationClient client)
    {
        Task PutAsync(string key, object value) =>
            client.KeyValues.PutAsync(key, JsonSerializer.Serialize(value, JsonSerializerOptions.Web), cancellationToken: Cancelled);

        await Task.WhenAll(Instances.Select(one => PutAsync(
            $"services/{one.Service}/{one.Id}",
            new { address = one.Host, port = 8080, one.Version, zone = "eu-west", status = one.Service == "mailer" ? "critical" : null })));
        await new ConfigurationDocument(client.Root, "config/proxy").PublishAsync(Split, Cancelled);
        foreach (var (proxy, factor) in new[] { ("edge-east", 2), ("edge-west", 1) })
        {
            object[] refusals = [new { subject = "route coupons", reason = Conflict, service = "coupons" }];
            var services = Instances.GroupBy(static one => one.Service).ToList();
            var routes = services.Where(static one => one.Key != "coupons").Select(one => new { service = one.Key, path = $"/{one.Key}" });
            await PutAsync(
                $"services-proxies/{proxy}", new { seconds = 15, routes, refusals, services = services.Select(one => Of(one, factor)) });
            var requests = Enumerable.Range(0, 60).Select(minute => (int)(factor * (20_000 + (minute * 60) + (900 * Math.Sin(minute)))));
            var errors = Enumerable.Range(0, 60).Select(minute => factor * ((minute < 48 ? 4 : 140) + (minute % 5)));
            await PutAsync($"services-proxies-summary/{proxy}", new { requests, errors, refused = 1, refusals });
        }

        using var queue = new DistributedQueue(client.Root, "queues/mail");
        await queue.EnqueueAsync("to: nobody", cancellationToken: Cancelled);
        await using var consumer = queue.OpenConsumer();
        await using var delivery = await consumer.ReceiveAsync(Cancelled);
        await delivery.RejectAsync("There is no such address.", Cancelled);
    }

    private static Dictionary<string, object?> Of(IGrouping<string, Example> service, int factor)
    {
        var versions = service.GroupBy(static one => one.Version).Select(version => Figures(version, factor)).ToList();
        return new(Figures(service, factor))
        {
            ["name"] = service.Key,
            ["total"] = service.Count(),
            ["used"] = service.Count(static one => one.Reason is null),
            ["unrouted"] = service.Key == "coupons" ? $"Its route was rejected: {Conflict}" : null,
            ["versions"] = versions.Count > 1 ? versions : [],
            ["shares"] = versions.Count > 1 ? versions : [],
            ["instances"] = service.Select(one => new Dictionary<string, object?>(Figures([one], factor))
            {
                ["id"] = one.Id,
                ["address"] = $"http://{one.Host}:8080/",
                ["used"] = one.Reason is null,
                ["reasons"] = one.Reason is null ? [] : new[] { one.Reason },
            }),
        };
    }

    /// <summary>Failed requests are slow.</summary>
    private static Dictionary<string, object?> Figures(IEnumerable<Example> instances, int factor)
    {
        var all = instances.ToList();
        var (requests, errors) = (all.Sum(static one => one.Requests) * factor, all.Sum(static one => one.Errors) * factor);
        var durations = new Dictionary<int, int> { [5] = (requests - errors) * 9 / 10, [30] = (requests - errors) / 10, [700] = errors };
        return new()
        {
            ["version"] = all[0].Version,
            ["requests"] = requests,
            ["errors"] = errors,
            ["durations"] = durations.Where(static entry => entry.Value > 0).ToDictionary(),
        };
    }

    private sealed record Example(string Service, int Number, string Version, int Requests, int Errors = 0, string? Reason = null)
    {
        public string Id => $"{Service}-{Number}";

        public string Host => $"10.0.{Service[0] - 'a'}.{Number}";
    }
}
