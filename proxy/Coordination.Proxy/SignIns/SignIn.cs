using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>The private connection of one client to an instance of a service. One request uses it at a time.</summary>
internal sealed class SignIn(string service) : IDisposable
{
    private static readonly HttpRequestOptionsKey<SignIn> Key = new(nameof(SignIn));

    /// <summary>Whether any request has had a sign-in. Reading the options of a request allocates them.</summary>
    private static volatile bool _isUsed;

    private HttpMessageInvoker? _client;
    private SignInHandler? _creator;

    public string Service => service;

    /// <summary>Gets the instance that got the last request; null before the first.</summary>
    public DestinationState? Destination { get; private set; }

    /// <summary>Returns the sign-in that a request belongs to. Copies of a request belong to none.</summary>
    public static SignIn? Find(HttpRequestMessage request) => _isUsed && request.Options.TryGetValue(Key, out var signIn) ? signIn : null;

    /// <summary>Makes a request use the private connection. A connection to another instance is closed.</summary>
    public void Attach(HttpRequestMessage request, DestinationState? destination)
    {
        if (destination != Destination)
        {
            Close();
            Destination = destination;
        }

        _isUsed = true;
        request.Options.Set(Key, this);
    }

    /// <summary>Returns the HTTP client with the connection. The service has a new handler after its TLS settings have changed.</summary>
    public HttpMessageInvoker GetClient(SignInHandler handler)
    {
        if (handler != _creator)
        {
            Close();
            _creator = handler;
        }

        return _client ??= handler.CreatePrivateClient();
    }

    /// <inheritdoc/>
    public void Dispose() => Close();

    private void Close()
    {
        _client?.Dispose();
        _client = null;
    }
}
