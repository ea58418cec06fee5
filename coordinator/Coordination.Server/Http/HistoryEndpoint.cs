using System.Globalization;
using System.Text.Json;
using Coordination.Replication.Hosting;
using Coordination.Server.Metrics;
using Coordination.Transport;

namespace Coordination.Server.Http;

/// <summary>
/// Serves the load of the last hour and a few current figures, for the first page of the console. It needs no other member, so it also
/// works without a majority. Like <c>/metrics</c>, it needs no user. Any thread.
/// </summary>
internal sealed class HistoryEndpoint(
    NodeHistory history, PartitionHost store, PeerNetwork peers, Func<IEnumerable<(string File, DateTimeOffset Until)>> certificates)
{
    public const string Path = "/metrics/history";

    public async Task AnswerAsync(HttpContext context)
    {
        var last = NodeHistory.SamplesMax;
        if (context.Request.Query.TryGetValue("last", out var text)
            && !int.TryParse(text.ToString(), NumberStyles.None, CultureInfo.InvariantCulture, out last))
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            await PlainText.WriteAsync(context, $"last must be a number of samples, from 0 to {NodeHistory.SamplesMax}.\n");
            return;
        }

        context.Response.ContentType = "application/json";
        context.Response.Headers.CacheControl = "no-store";
        await using var json = new Utf8JsonWriter(context.Response.BodyWriter);
        json.WriteStartObject();
        WriteState(json);
        WriteSamples(json, last);
        json.WriteEndObject();
    }

    private void WriteState(Utf8JsonWriter json)
    {
        json.WriteString("version", ProductVersion.Release);
        json.WriteNumber("keys", store.Partitions.Sum(static replica => replica.View.KeyCount));
        json.WriteNumber("watches", store.Partitions.Sum(static replica => replica.Watches.WatcherCount));
        json.WriteNumber("memory_bytes", Environment.WorkingSet);
        json.WriteBoolean("disk_full", store.Default.Disk != DiskState.Free);
        json.WriteStartArray("unreachable");
        foreach (var link in peers.GetStatus().Where(static link => link.DownTime is not null))
        {
            json.WriteStartObject();
            json.WriteString("member_id", link.Peer.Value.ToString(CultureInfo.InvariantCulture));
            json.WriteNumber("seconds", (long)link.DownTime!.Value.TotalSeconds);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteStartArray("certificates");
        foreach (var (file, until) in certificates())
        {
            json.WriteStartObject();
            json.WriteString("file", file);
            json.WriteString("until", until);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private void WriteSamples(Utf8JsonWriter json, int last)
    {
        var (samples, count) = history.Read(last);
        json.WriteString("started", history.Started);
        json.WriteNumber("interval_seconds", NodeHistory.Interval.TotalSeconds);
        json.WriteNumber("count", count);
        json.WriteStartArray("samples");
        foreach (var sample in samples)
        {
            json.WriteStartObject();
            json.WriteNumber("writes", sample.Writes);
            json.WriteNumber("reads", sample.Reads);
            if (sample.LatencyMs is { } latency)
            {
                json.WriteNumber("latency_ms", latency);
            }

            json.WriteNumber("size_bytes", sample.SizeBytes);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
