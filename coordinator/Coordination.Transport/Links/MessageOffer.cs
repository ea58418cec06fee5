using System.Net.Security;

namespace Coordination.Transport.Links;

/// <summary>Marks a direct connection for messages in its TLS handshake, so that the receiver can give it a thread.</summary>
public static class MessageOffer
{
    /// <summary>Gets the protocol that the caller offers in addition to HTTP/1.1. No receiver selects it.</summary>
    public static SslApplicationProtocol Protocol { get; } = new("coordination-messages");
}
