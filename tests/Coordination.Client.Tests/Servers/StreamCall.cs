namespace Coordination.Client.Tests.Servers;

/// <summary>A stream in both directions at a <see cref="FakeServer"/>, which the test serves.</summary>
/// <remarks>
/// The client can end the stream as soon as it has read a message, and ASP.NET Core disposes the call when its method returns. So the
/// method itself writes the messages of the test.
/// </remarks>
public abstract class StreamCall<TRequest, TResponse>(IAsyncStreamReader<TRequest> requests)
{
    private readonly Channel<(TResponse Response, TaskCompletionSource Written)> _responses =
        Channel.CreateUnbounded<(TResponse, TaskCompletionSource)>();

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Writes the messages of the test, until the test or the client ends the stream.</summary>
    public async Task Serve(IServerStreamWriter<TResponse> stream, CancellationToken gone)
    {
        try
        {
            await foreach (var (response, written) in _responses.Reader.ReadAllAsync(gone))
            {
                await stream.WriteAsync(response, CancellationToken.None);
                written.SetResult();
            }

            throw new RpcException(new Status(StatusCode.Unavailable, "etcdserver: no leader"));
        }
        finally
        {
            _ended.SetResult();
        }
    }

    /// <summary>Sends a message. It is lost if the client has ended the stream.</summary>
    public Task Send(TResponse response)
    {
        var written = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Assert.True(_responses.Writer.TryWrite((response, written)), "The test has ended the stream.");
        return Task.WhenAny(written.Task, _ended.Task).WaitAsync(TestLimits.Token);
    }

    /// <summary>Ends the stream with an error.</summary>
    public void Break() => _responses.Writer.Complete();

    /// <summary>Returns the next message that the client sends.</summary>
    protected async Task<TRequest> Read()
    {
        Assert.True(await requests.MoveNext(TestLimits.Token));
        return requests.Current;
    }
}
