using Grpc.Core;
using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>Carries a session in a call of <c>LockStreams.Attach</c>: through grains, and balancers that know only HTTP/2.</summary>
internal sealed class AttachCarrier(ClientSession session, SessionLink link, Endpoint endpoint, Authenticator authenticator)
    : CallCarrier(session, link, endpoint, authenticator)
{
    protected override async Task ServeAsync(CallInvoker calls, CancellationToken closed)
    {
        var headers = await GetHeadersAsync(calls, closed).ConfigureAwait(false);
        using var call = new V1.LockStreams.LockStreamsClient(calls).Attach(headers, cancellationToken: closed);
        await RunBothAsync(SendAsync, ReceiveAsync, closed).ConfigureAwait(false);

        async Task SendAsync(CancellationToken ended)
        {
            await call.RequestStream.SendAsync(new V1.LockStreamRequest { Hello = new() }, ended).ConfigureAwait(false);
            await foreach (var request in Requests.ReadAllAsync(ended).ConfigureAwait(false))
            {
                await call.RequestStream.SendAsync(request, ended).ConfigureAwait(false);
            }
        }

        async Task ReceiveAsync(CancellationToken ended)
        {
            while (await call.ResponseStream.MoveNext(ended).ConfigureAwait(false))
            {
                Deliver(call.ResponseStream.Current);
            }
        }
    }
}
