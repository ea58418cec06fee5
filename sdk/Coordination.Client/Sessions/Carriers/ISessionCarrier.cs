using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>
/// Carries the messages of one <see cref="SessionLink"/>, and passes responses and its end to the <see cref="ClientSession"/>. It has no
/// timeouts or retries. No method blocks, throws because of the connection, or calls the session.
/// </summary>
internal interface ISessionCarrier
{
    /// <summary>Connects and sends the hello. It can follow <see cref="Close"/>, and then does nothing.</summary>
    void Start();

    /// <summary>Sends a request. It is called after the first response, by one thread at a time.</summary>
    void Send(V1.LockStreamRequest request);

    void Close();
}
