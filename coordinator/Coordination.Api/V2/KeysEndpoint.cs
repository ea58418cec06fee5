using System.Text;
using Coordination.Api.Access;
using Coordination.Api.Admission;
using Coordination.Api.Calls;
using Coordination.Client;
using Coordination.Partitioning.Requests;

namespace Coordination.Api.V2;

/// <summary>Serves <c>/v2/keys</c>. Thread-safe.</summary>
internal sealed class KeysEndpoint(
    ServicePerUser<NodeStore> stores, CallerIdentification callers, UserLimits limits, LeaderMonitor leaders, V2Response response,
    HttpWaits waits, NodeStatistics statistics, EtcdServiceOptions options, IHostApplicationLifetime lifetime, TimeProvider time)
{
    private const string Form = "application/x-www-form-urlencoded";

    /// <summary>Answers a request.</summary>
    /// <param name="http">The request.</param>
    /// <param name="path">The path of the node.</param>
    public async Task AnswerAsync(HttpContext http, string path)
    {
        try
        {
            var request = NodeParameters.Read(path, http.Request.Method, await ReadParametersAsync(http).ConfigureAwait(false));
            if (path.Contains('\0', StringComparison.Ordinal))
            {
                throw new V2Exception(V2Error.InvalidField("invalid value for \"key\""));
            }

            if (NodePath.IsTooDeep(path))
            {
                throw new V2Exception(V2Error.InvalidField($"\"key\" has more than {NodePath.DepthMax} levels"));
            }

            var caller = await callers.IdentifyAsync(http.Features).ConfigureAwait(false);
            if (limits.IsOn)
            {
                limits.Admit(caller, null);
            }

            if (request.IsWait)
            {
                waits.Charge(http, caller);
            }

            var store = stores.For(caller);
            await (request.IsWait ? WaitAsync(http, request, store) : CallAsync(http, request, store)).ConfigureAwait(false);
        }
        catch (V2Exception refusal) when (!http.Response.HasStarted)
        {
            await response.SendAsync(http, refusal.Error, refusal.Index).ConfigureAwait(false);
        }
        catch (Exception failure) when (V2Refusals.Find(failure) is { } error && !http.Response.HasStarted)
        {
            await response.SendAsync(http, error, index: 0).ConfigureAwait(false);
        }
        catch (Exception left) when (left is IOException or OperationCanceledException)
        {
            // The client has disconnected, or the server stops.
        }
    }

    private async Task<Dictionary<string, string>> ReadParametersAsync(HttpContext http)
    {
        Dictionary<string, string> parameters = new(StringComparer.Ordinal);
        var hasForm = (HttpMethods.IsPut(http.Request.Method) || HttpMethods.IsPost(http.Request.Method))
            && http.Request.ContentType?.StartsWith(Form, StringComparison.OrdinalIgnoreCase) == true;
        if (hasForm)
        {
            FormText.Read(await ReadBodyAsync(http).ConfigureAwait(false), parameters);
        }

        FormText.Read(http.Request.QueryString.Value?.TrimStart('?') ?? string.Empty, parameters);
        return parameters;
    }

    private async Task<string> ReadBodyAsync(HttpContext http)
    {
        // In a form, a byte takes up to three characters.
        var bytesMax = 3 * options.MaxRequestBytes;
        while (true)
        {
            var read = await http.Request.BodyReader.ReadAsync(http.RequestAborted).ConfigureAwait(false);
            if (read.Buffer.Length > bytesMax)
            {
                throw new V2Exception(V2Error.InvalidForm(EtcdErrors.RequestTooLarge.Detail));
            }

            if (read.IsCompleted)
            {
                var text = Encoding.UTF8.GetString(read.Buffer);
                http.Request.BodyReader.AdvanceTo(read.Buffer.End);
                return text;
            }

            http.Request.BodyReader.AdvanceTo(read.Buffer.Start, read.Buffer.End);
        }
    }

    private async Task CallAsync(HttpContext http, NodeRequest request, NodeStore store)
    {
        var answer = await statistics.CountAsync(http.Request.Method, request, http.Request.Method switch
        {
            "PUT" => store.PutAsync(request),
            "POST" => store.AppendAsync(request),
            "DELETE" => store.DeleteAsync(request),

            // Without a leader, the state of this member is the best answer.
            _ => store.GetAsync(request, allowStale: !request.NeedsQuorum && !leaders.HasLeader),
        }).ConfigureAwait(false);
        var omitsNode = request.OmitsNode && answer.Action is NodeAction.Set or NodeAction.Create or NodeAction.Update
            or NodeAction.CompareAndSwap;
        await response.SendAsync(http, answer, V2Json.Write(answer, time.GetUtcNow(), omitsNode)).ConfigureAwait(false);
    }

    /// <summary>Sends the headers immediately, and then the changes.</summary>
    private async Task WaitAsync(HttpContext http, NodeRequest request, NodeStore store)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, lifetime.ApplicationStopping);
        var (index, watch) = await store.PrepareWaitAsync(request).ConfigureAwait(false);
        if (request.WaitIndex > 0
            && await store.FindOldestAsync(request.Path, request.WaitIndex, ended.Token).ConfigureAwait(false) is { } oldest)
        {
            throw new V2Exception(V2Error.HistoryCleared(oldest, request.WaitIndex), index);
        }

        response.SetHeaders(http, index);
        await http.Response.Body.FlushAsync(ended.Token).ConfigureAwait(false);
        using var watcher = statistics.CountWatcher();
        var start = request.WaitIndex > 0 ? request.WaitIndex : index + 1;
        await foreach (var change in watch(start, ended.Token).ConfigureAwait(false))
        {
            await http.Response.Body.WriteAsync(V2Json.Write(change, time.GetUtcNow()), ended.Token).ConfigureAwait(false);
            await http.Response.Body.FlushAsync(ended.Token).ConfigureAwait(false);
            if (!request.IsStream)
            {
                return;
            }
        }
    }
}
