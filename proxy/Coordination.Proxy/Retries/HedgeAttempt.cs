using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>One of the concurrent requests of a hedged read. It owns the response until <see cref="TakeResponse"/>. Any thread.</summary>
internal sealed class HedgeAttempt(DestinationState destination)
{
    private const int NoStatus = -1;

    private readonly Lock _lock = new();
    private HttpResponseMessage? _response;
    private volatile HttpRequestException? _failure;
    private volatile int _status = NoStatus;
    private volatile CallOutcome _outcome;
    private bool _isDiscarded;

    public DestinationState Destination => destination;

    /// <summary>Gets a value that indicates whether the attempt has a result.</summary>
    public bool HasEnded => Status is not null || _failure is not null;

    /// <summary>
    /// Gets a value that indicates whether to use the response without waiting for others. Server errors, 408 and 429 can be problems of a
    /// single instance.
    /// </summary>
    public bool IsSuccess => Status is < StatusCodes.Status500InternalServerError
        and not (StatusCodes.Status408RequestTimeout or StatusCodes.Status429TooManyRequests);

    /// <summary>Gets a value that indicates whether the instance did not respond.</summary>
    public bool IsUnresponsive => CallOutcomes.OfException(_failure).IsOutage();

    /// <summary>Gets a value that indicates whether the attempt counts as failed for a circuit breaker.</summary>
    public bool IsFailed => _outcome.IsFailure() || IsUnresponsive;

    /// <summary>Gets the order in which results are preferred if none is a success: the lowest status, and no response last.</summary>
    public int Rank => Status ?? int.MaxValue;

    private int? Status => _status is not NoStatus and var status ? status : null;

    /// <summary>Sends the request and stores the result.</summary>
    public async Task SendAsync(HttpMessageInvoker client, HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            var response = await client.SendAsync(request, cancellationToken);
            lock (_lock)
            {
                _outcome = CallOutcomes.OfResponse(response);
                _status = (int)response.StatusCode;
                if (!_isDiscarded)
                {
                    _response = response;
                    return;
                }
            }

            response.Dispose();
        }
        catch (HttpRequestException failure)
        {
            Fail(failure);
        }
    }

    /// <summary>Stores a failure without sending the request.</summary>
    public void Fail(HttpRequestException failure) => _failure = failure;

    /// <summary>Returns the response, which belongs to the caller from now on.</summary>
    /// <exception cref="HttpRequestException">There is none.</exception>
    public HttpResponseMessage TakeResponse()
    {
        lock (_lock)
        {
            var response = _response ?? throw (_failure ?? new HttpRequestException("The attempt has not ended."));
            _response = null;
            return response;
        }
    }

    /// <summary>Disposes the response now or when it arrives, unless it was taken.</summary>
    public void Discard()
    {
        HttpResponseMessage? response;
        lock (_lock)
        {
            _isDiscarded = true;
            (response, _response) = (_response, null);
        }

        response?.Dispose();
    }
}
