using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Coordination.Client;

/// <summary>
/// The options of a <see cref="CoordinationClient"/>. The client reads them once, when it is created; later changes have no effect, except
/// in <see cref="Tls"/>.
/// </summary>
public sealed class CoordinationClientOptions
{
    /// <summary>The minimum of <see cref="KeepAlivePingDelay"/>. Servers close connections that ping more often.</summary>
    public static readonly TimeSpan KeepAlivePingDelayMin = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan TimeoutMin = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromDays(1);
    private static readonly TimeSpan KeepAlivePingTimeoutMin = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Gets the client addresses of members of one cluster, such as <c>http://127.0.0.1:2379</c> or <c>unix:///run/coordinator.sock</c>. At
    /// least one.
    /// </summary>
    public IList<Uri> Endpoints { get; } = [];

    /// <summary>
    /// Gets or sets a value that indicates whether the client also uses the other members of its cluster, and members that are added later.
    /// It does so only if one of <see cref="Endpoints"/> is a URL that a member advertises, so not behind NAT or a balancer. It learns the
    /// members while it has a lease or a watch, from servers since 0.4.0.
    /// </summary>
    /// <value>The default is true.</value>
    public bool DiscoverMembers { get; set; } = true;

    /// <summary>Gets or sets how the client selects one of the healthy endpoints for a call.</summary>
    /// <value>The default is <see cref="EndpointSelection.Sticky"/>.</value>
    public EndpointSelection EndpointSelection { get; set; } = EndpointSelection.Sticky;

    /// <summary>
    /// Gets or sets the zone that this process runs in. Calls then go to the members with this zone, while one of them is among
    /// <see cref="Endpoints"/> and can serve. <see cref="PreferLeader"/> takes precedence. Names are case-sensitive.
    /// </summary>
    /// <value>The default is null: no preference.</value>
    public string? Zone { get; set; }

    /// <summary>
    /// Gets or sets a value that indicates whether writes go to the leader of their partition, if it is one of <see cref="Endpoints"/> and
    /// healthy. So do linearizable reads outside the default partition. That saves the forwarding by another member. The client finds the
    /// leaders in the background while it writes; until then, and for all other calls, <see cref="EndpointSelection"/> applies.
    /// </summary>
    /// <value>The default is false.</value>
    public bool PreferLeader { get; set; }

    /// <summary>
    /// Gets or sets how often the client checks which endpoint leads, with <see cref="PreferLeader"/>. It checks five times as often while
    /// no leader is known.
    /// </summary>
    /// <value>The default is 5 seconds.</value>
    public TimeSpan LeaderRefreshInterval { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Gets or sets a prefix for all keys of this client. The client adds it to the keys of requests and removes it from those of
    /// responses.
    /// </summary>
    /// <value>The default is empty.</value>
    public Key Namespace { get; set; }

    /// <summary>
    /// Gets or sets the TLS options for <c>https</c> endpoints, such as trusted authorities and the client certificate. Changes of this
    /// object apply to new connections, so that a program can replace its certificate. To send intermediate certificates, too, set
    /// <see cref="SslClientAuthenticationOptions.ClientCertificateContext"/>. With these options, <c>http</c> endpoints are errors.
    /// </summary>
    /// <value>
    /// The default is null: no client certificate, and the CA in an endpoint that ends with <c>#ca=...</c>, or else those of the system.
    /// </value>
    public SslClientAuthenticationOptions? Tls { get; set; }

    /// <summary>
    /// Gets or sets the user name for servers with authentication. The client requests a token on first use, and a new one when a server
    /// rejects it.
    /// </summary>
    /// <value>
    /// The default is null: the user in an endpoint such as <c>https://alice:secret@example.org:2379</c>, the one that the client
    /// certificate names, or none.
    /// </value>
    public string? UserName { get; set; }

    /// <summary>Gets or sets the password of <see cref="UserName"/>. It is sent in plain text: use <c>https</c> endpoints.</summary>
    /// <value>The default is null.</value>
    public string? Password { get; set; }

    /// <summary>
    /// Gets or sets the timeout of an operation, including all its attempts. Streams (watches, keep-alives) have none. When no server has
    /// responded for this time, further operations fail without waiting, until a server responds.
    /// </summary>
    /// <value>From 10 milliseconds to a day. The default is 10 seconds, so that a server times out first.</value>
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Gets or sets the timeout of one attempt of an operation that can be retried, and of opening a stream. The next attempt uses another
    /// endpoint. It does not apply to writes, since the outcome of an abandoned write is unknown.
    /// </summary>
    /// <value>From 10 milliseconds to <see cref="RequestTimeout"/>. The default is 3 seconds.</value>
    public TimeSpan AttemptTimeout { get; set; } = TimeSpan.FromSeconds(3);

    /// <summary>Gets or sets the timeout for establishing a connection, including TLS.</summary>
    /// <value>The default is 2 seconds.</value>
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>Gets or sets the time without data after which the client pings the server, on connections with open calls.</summary>
    /// <value>The default is 10 seconds, the least is <see cref="KeepAlivePingDelayMin"/>.</value>
    public TimeSpan KeepAlivePingDelay { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>Gets or sets the timeout of a ping. When it passes, the client closes the connection and its calls fail.</summary>
    /// <value>The default is 5 seconds, the least is 1 second.</value>
    public TimeSpan KeepAlivePingTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>Gets or sets for how long an endpoint is avoided after a failure. The time doubles with each further failure.</summary>
    /// <value>The default is 100 milliseconds.</value>
    public TimeSpan EndpointBackoffMin { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Gets or sets the longest time for which an endpoint is avoided. While all endpoints are, the client uses the one whose time ends
    /// first.
    /// </summary>
    /// <value>The default is 5 seconds. Not less than <see cref="EndpointBackoffMin"/>.</value>
    public TimeSpan EndpointBackoffMax { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Gets or sets a local directory in which the client records its sessions, on Linux. When a client with the same directory opens its
    /// first session, it revokes those of processes that have ended. So a restarted process need not wait until the locks, leaderships and
    /// registrations of its predecessor expire. Use one directory per cluster, which only the application's user can write.
    /// </summary>
    /// <value>The default is the variable <c>COORDINATION_SESSION_DIRECTORY</c>, which <c>coordctl run</c> sets; null for none.</value>
    public string? SessionDirectory { get; set; } = Environment.GetEnvironmentVariable(CrashRecovery.Variable);

    /// <summary>Gets or sets the clock of timeouts, back-offs and lease deadlines.</summary>
    /// <value>
    /// The default is <see cref="TimeProvider.System"/>. Lease deadlines then include the time for which the machine was suspended.
    /// </value>
    public TimeProvider TimeProvider { get; set; } = TimeProvider.System;

    /// <summary>Gets or sets the logger factory. The client never logs keys, values or passwords.</summary>
    /// <value>The default is null: no logs.</value>
    public ILoggerFactory? LoggerFactory { get; set; }

    /// <summary>Gets or sets the factory of the meter named <see cref="ClientTelemetry.Name"/>.</summary>
    /// <value>The default is null: all clients without a factory share one meter.</value>
    public IMeterFactory? MeterFactory { get; set; }

    /// <summary>
    /// Gets or sets a function that returns the call invoker of an endpoint, in place of a connection. The server uses it to call itself.
    /// </summary>
    /// <value>The default is null: connections.</value>
    internal Func<Uri, CallInvoker>? CallInvokers { get; set; }

    /// <summary>Gets or sets a value that indicates whether <see cref="CallInvokers"/> serve batches and lock streams.</summary>
    internal bool CallInvokersServeExtensions { get; set; }

    /// <summary>Gets or sets a value that indicates whether all watches are <see cref="WatchOptions.IsUrgent"/>.</summary>
    internal bool HasUrgentWatches { get; set; }

    /// <summary>Gets or sets the function that creates the limit of each <see cref="PrefixFeed"/>; null for no limits.</summary>
    internal Func<IFeedLimit>? FeedLimits { get; set; }

    /// <summary>Gets or sets a function that returns the address of this machine, for a client without connections.</summary>
    internal Func<IPAddress>? GetOwnAddress { get; set; }

    /// <summary>Gets or sets a token that another program has got, for calls without a signed-in user. It is never renewed.</summary>
    internal string? Token { get; set; }

    /// <summary>
    /// Gets or sets a value that indicates whether only the given credentials count. The client then acts for someone else or on another
    /// cluster, and uses neither the user in an endpoint nor the <see cref="TokenFile"/>.
    /// </summary>
    internal bool HasOnlyGivenUser { get; set; }

    /// <summary>Gets or sets a function that updates <see cref="Tls"/> before a connection is secured.</summary>
    internal Action? ReloadTls { get; set; }

    /// <summary>Gets more endpoints, as text: not every text that names a server can be a <see cref="Uri"/>.</summary>
    internal List<string> TextEndpoints { get; } = [];

    /// <summary>Gets the user to sign in: that of <see cref="UserName"/>, or else of the first endpoint that has one.</summary>
    internal (string Name, string Password)? User =>
        UserName is { } name ? (name, Password ?? "")
        : HasOnlyGivenUser ? null
        : EndpointAddress.FindUser(string.Join(',', WrittenEndpoints));

    /// <summary>Gets <see cref="Tls"/>, or else options for the CA in the endpoints; null without both.</summary>
    internal SslClientAuthenticationOptions? TlsInUse => Tls ?? (Authority is { } text ? EndpointAuthority.CreateTls(text) : null);

    private bool HasTls => Tls is not null || Authority is not null;

    private bool HasAuthority => Authority is not null || Tls?.CertificateChainPolicy?.TrustMode == X509ChainTrustMode.CustomRootTrust;

    private string? Authority => EndpointAuthority.FindText(string.Join(',', WrittenEndpoints));

    private IEnumerable<string> WrittenEndpoints => Endpoints.Select(endpoint => endpoint?.OriginalString ?? "").Concat(TextEndpoints);

    /// <summary>Returns the password to send now. An empty one stands for the <see cref="TokenFile"/>.</summary>
    internal string ResolvePassword(string password) => password.Length > 0 || HasOnlyGivenUser ? password : TokenFile.Read();

    /// <summary>Returns a message for each invalid option; empty when all are valid.</summary>
    public IReadOnlyList<string> FindErrors()
    {
        List<string> errors = [];
        var endpoints = ReadEndpoints(errors);
        errors.AddRange(endpoints.Select(FindTlsError).OfType<string>());
        if (endpoints.Count == 0 && errors.Count == 0)
        {
            errors.Add($"{nameof(Endpoints)} is empty: name at least one server.");
        }

        if (Authority is { } authority && EndpointAuthority.Decode(authority) is null)
        {
            errors.Add(EndpointAuthority.Damaged);
        }

        if (UserName is { Length: 0 })
        {
            errors.Add($"{nameof(UserName)} is empty: leave it null for no user.");
        }

        if (UserName is null != Password is null)
        {
            errors.Add($"{nameof(UserName)} and {nameof(Password)} belong together: one of them is missing.");
        }

        (string Name, TimeSpan Value)[] positive =
        [
            (nameof(ConnectTimeout), ConnectTimeout), (nameof(EndpointBackoffMin), EndpointBackoffMin),
            (nameof(LeaderRefreshInterval), LeaderRefreshInterval),
        ];
        errors.AddRange(positive.Where(time => time.Value <= TimeSpan.Zero).Select(time => $"{time.Name} is not above zero."));
        string?[] limited =
        [
            Durations.FindError(nameof(RequestTimeout), RequestTimeout, TimeoutMin, TimeoutMax),
            Durations.FindError(nameof(AttemptTimeout), AttemptTimeout, TimeoutMin, TimeoutMax),
            Durations.FindError(nameof(KeepAlivePingTimeout), KeepAlivePingTimeout, KeepAlivePingTimeoutMin, TimeSpan.MaxValue),
        ];
        errors.AddRange(limited.OfType<string>());
        if (AttemptTimeout > RequestTimeout)
        {
            errors.Add($"{nameof(AttemptTimeout)} is above {nameof(RequestTimeout)}.");
        }

        if (KeepAlivePingDelay < KeepAlivePingDelayMin)
        {
            errors.Add($"{nameof(KeepAlivePingDelay)} is below {KeepAlivePingDelayMin.TotalSeconds} s, which servers refuse.");
        }

        if (EndpointBackoffMax < EndpointBackoffMin)
        {
            errors.Add($"{nameof(EndpointBackoffMax)} is below {nameof(EndpointBackoffMin)}.");
        }

        return errors;
    }

    /// <summary>Returns the addresses of the servers, and adds an error for each entry that is not an address.</summary>
    internal IReadOnlyList<Uri> ReadEndpoints(List<string> errors) =>
    [
        .. WrittenEndpoints.SelectMany(text => EndpointAddress.Read(text, HasTls, errors)),
    ];

    /// <summary>Returns why the TLS settings forbid an address; null if they allow it.</summary>
    internal string? FindTlsError(Uri address) => HasAuthority && EndpointAddress.IsPlain(address)
        ? $"The endpoint 'http://{address.Authority}' has no TLS, but a CA is given. Use https://, or remove the CA."
        : null;
}
