using System.Buffers;
using System.Runtime.CompilerServices;
using Yarp.ReverseProxy.Forwarder;

namespace Coordination.Proxy;

/// <summary>
/// Sends one request to an instance, and its response to the client. Failures have the same errors, exceptions and statuses as in YARP's
/// forwarder, because retries, ejection and error responses depend on them. One request.
/// </summary>
internal sealed class DirectExchange(HttpContext context, ConnectionPool pool, OutlierEjection outliers, TimeSpan idleTimeout)
{
    private readonly CancellationToken _aborted = context.RequestAborted;
    private InstanceStream? _connection;
    private bool _isSent;

    /// <summary>The error if the current step fails.</summary>
    private ForwarderError _step = ForwarderError.Request;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<ForwarderError> RunAsync(byte[] request)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_aborted);
        using var buffer = new ReceiveBuffer();
        try
        {
            limit.CancelAfter(idleTimeout);
            buffer.Add(await SendAsync(request, buffer.MakeRoom(), limit.Token));
            var head = new ResponseHead();
            while (!TryRead(head, buffer))
            {
                buffer.Add(await _connection!.ReadAsync(buffer.MakeRoom(), limit.Token) is > 0 and var count ? count : throw Ended());
            }

            _step = ForwarderError.ResponseHeaders;
            InstanceResponse.Report(context, head.Status, outliers);
            var body = head.CopyTo(context.Response);
            await CopyAsync(body, buffer, limit);

            // Further bytes would be taken for the response to another client.
            if (_isSent && body.HasEnded && !head.IsLast && buffer.Data.IsEmpty)
            {
                pool.Return(_connection!);
                _connection = null;
            }

            return ForwarderError.None;
        }
        catch (Exception failure)
        {
            // After any failure, the connection is closed, and the client gets an error or an aborted response.
            return Fail(failure);
        }
        finally
        {
            _connection?.Close();
        }
    }

    private static HttpRequestException Ended() => new(HttpRequestError.ResponseEnded, "The response ended early.");

    private static bool TryRead(ResponseHead head, ReceiveBuffer buffer)
    {
        var data = buffer.Data.Span;
        var hasEnded = head.TryRead(ref data);
        buffer.Keep(data.Length);
        return hasEnded;
    }

    private static ReadOnlyMemory<byte> Read(ResponseBody body, ReceiveBuffer buffer)
    {
        var data = buffer.Data.Span;
        var content = buffer.Data[..body.Read(ref data)];
        buffer.Keep(data.Length);
        return content;
    }

    /// <summary>Sends the request, and receives the first bytes of the response.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> SendAsync(byte[] request, Memory<byte> room, CancellationToken cancellationToken)
    {
        while (true)
        {
            _connection?.Close();
            _connection = pool.FindIdle();
            var isReused = _connection is not null;
            _connection ??= await pool.ConnectAsync(cancellationToken);

            // Read before sending. If the read completes immediately, the instance has closed the idle connection or sent stray bytes.
            var receiving = _connection.ReadAsync(room, cancellationToken);
            var isStale = isReused && receiving.IsCompleted;
            var body = context.Request.Body as ObservedBody;
            _isSent = !isStale && await TryWriteAsync(request, body, cancellationToken);

            // The instance can also close the idle connection just now. It may have got the request then (RFC 9112, section 9.3.1).
            var isRepeatable = isStale || (isReused && body is null && RetryRules.IsIdempotent(context.Request.Method));
            try
            {
                if (await receiving is > 0 and var count && !isStale)
                {
                    return count;
                }
            }
            catch (IOException) when (isRepeatable)
            {
                continue;
            }

            if (!isRepeatable)
            {
                throw Ended();
            }
        }
    }

    /// <summary>Does not throw, because the pending read uses the buffer. That read reports the failure or an early response.</summary>
    private async ValueTask<bool> TryWriteAsync(byte[] request, ObservedBody? body, CancellationToken cancellationToken)
    {
        try
        {
            body?.Skip();
            await _connection!.WriteAsync(request, cancellationToken);
            return true;
        }
        catch (Exception failure)
        {
            if (failure is not IOException)
            {
                _connection!.Close();
            }

            return false;
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask CopyAsync(ResponseBody body, ReceiveBuffer buffer, CancellationTokenSource limit)
    {
        var response = context.Response;
        while (true)
        {
            _step = ForwarderError.ResponseBodyDestination;
            if (Read(body, buffer) is { IsEmpty: false } content)
            {
                _step = ForwarderError.ResponseBodyClient;
                if (body.HasEnded && response.ContentLength is null)
                {
                    // The server sends this together with its last chunk.
                    await response.StartAsync(limit.Token);
                    response.BodyWriter.Write(content.Span);
                }
                else
                {
                    limit.CancelAfter(idleTimeout);
                    await response.BodyWriter.WriteAsync(content, limit.Token);
                }
            }

            if (body.HasEnded)
            {
                body.CopyTrailersTo(response);
                return;
            }

            _step = ForwarderError.ResponseBodyDestination;
            limit.CancelAfter(idleTimeout);
            var count = await _connection!.ReadAsync(buffer.MakeRoom(), limit.Token);
            if (count == 0 && body.EndsWithConnection)
            {
                return;
            }

            buffer.Add(count > 0 ? count : throw Ended());
        }
    }

    private ForwarderError Fail(Exception failure)
    {
        var (error, status) = _step switch
        {
            ForwarderError.Request when _aborted.IsCancellationRequested =>
                (ForwarderError.RequestCanceled, StatusCodes.Status400BadRequest),
            ForwarderError.Request when failure is OperationCanceledException =>
                (ForwarderError.RequestTimedOut, StatusCodes.Status504GatewayTimeout),
            _ when _aborted.IsCancellationRequested => (ForwarderError.ResponseBodyCanceled, StatusCodes.Status502BadGateway),
            _ => (_step, StatusCodes.Status502BadGateway),
        };
        var cause = failure is IOException ? new HttpRequestException("The connection failed.", failure) : failure;
        context.Features.Set<IForwarderErrorFeature>(new Failure(error, cause));
        if (context.Response.HasStarted)
        {
            context.Abort();
            return error;
        }

        if (_step != ForwarderError.Request)
        {
            context.Response.Clear();
        }

        context.Response.StatusCode = status;
        return error;
    }

    private sealed record Failure(ForwarderError Error, Exception Exception) : IForwarderErrorFeature;
}
