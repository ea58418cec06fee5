using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// The copy of a request for another service. It contains the changes to path and headers that were made for the original's instance. It is
/// sent when the original is complete: immediately without a body, otherwise after the body was read. One request; the copy is reserved
/// from start to end.
/// </summary>
internal sealed class MirroredRequest(MirrorSender sender, string service, ClusterState target, DestinationState destination, bool hasBody)
{
    private HttpRequestMessage? _copy;
    private bool _isSent;

    /// <summary>Gets or sets the body; null if the request has none.</summary>
    public CopiedBody? Body { get; set; }

    /// <summary>Copies the request that is about to be sent to its instance.</summary>
    public void Begin(HttpRequestMessage request)
    {
        if (_copy is not null)
        {
            // A retry of the same request.
            return;
        }

        _copy = RequestCopy.Of(request, destination);
        _copy.Version = DestinationTraits.FindHttpVersion(destination) ?? target.Model.Config.HttpRequest?.Version ?? _copy.Version;
        _copy.Headers.TryAddWithoutValidation(Mirroring.MarkHeader, "true");
        if (!hasBody)
        {
            Send();
        }
        else if (request.Content is { } content)
        {
            _copy.Content = new ByteArrayContent([]);
            Copy(content, _copy.Content);
        }
    }

    /// <summary>Sends the copy with the complete body.</summary>
    public void OnBody(byte[] body)
    {
        if (_copy is { Content: { } head })
        {
            _copy.Content = new ByteArrayContent(body);
            Copy(head, _copy.Content);
            Send();
        }
    }

    /// <summary>Ends the original request. If the copy has not been sent, it is dropped.</summary>
    public void End()
    {
        if (!_isSent)
        {
            sender.Drop(service, Body is { IsTooLong: true } ? MirrorOutcome.TooLarge : MirrorOutcome.Incomplete);
        }
    }

    private static void Copy(HttpContent from, HttpContent to)
    {
        foreach (var (name, values) in from.Headers.NonValidated)
        {
            to.Headers.Remove(name);
            to.Headers.TryAddWithoutValidation(name, (IEnumerable<string>)values);
        }
    }

    private void Send()
    {
        _isSent = true;
        sender.Send(service, target.Model.HttpClient, _copy!);
    }
}
