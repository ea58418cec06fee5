using System.Diagnostics.CodeAnalysis;
using Coordination.Caching;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Coordination.AspNetCore;

/// <summary>
/// The backplane of one hub, which SignalR calls on any thread. Clients of this process get their messages directly, also while the store
/// is away. The other instances get a command through the store, and select the recipients among their own clients.
/// </summary>
internal sealed class BackplaneLifetimeManager<THub> : HubLifetimeManager<THub>, IDisposable
    where THub : Hub
{
    private readonly LocalConnections _connections = new();
    private readonly ILogger _logger;
    private readonly HubProtocols _protocols;
    private readonly CommandPublisher _publisher;
    private readonly CommandSubscriber _subscriber;
    private readonly CommandExecutor _executor;
    private readonly RemoteCalls _calls;

    /// <summary>Calls the clients of this process that return a result.</summary>
    private readonly DefaultHubLifetimeManager<THub> _localCalls;

    public BackplaneLifetimeManager(
        CoordinationClient client, IOptions<CoordinationBackplaneOptions> options, IHubProtocolResolver protocols,
        IOptions<HubOptions> allHubs, IOptions<HubOptions<THub>> thisHub, ILoggerFactory loggers, TimeProvider? time = null)
    {
        var hub = typeof(THub).ToString();
        var prefix = $"{options.Value.Prefix}{EscapedName.Escape(hub)}/";
        var ownKey = $"{prefix}{Guid.NewGuid():N}";
        var supported = thisHub.Value.SupportedProtocols ?? allHubs.Value.SupportedProtocols;
        _protocols = new HubProtocols(
            [.. protocols.AllProtocols.Where(protocol => supported?.Contains(protocol.Name, StringComparer.OrdinalIgnoreCase) ?? true)]);
        _logger = Log.Of(client.Root);
        var limit = new SizeLimit(
            client.Root, options.Value.Prefix, options.Value.StoreBytesMax, time ?? TimeProvider.System, _logger,
            CoordinationBackplaneOptions.StoreBytesMaxDefault);
        _publisher = new CommandPublisher(client.Root, ownKey, limit);
        _subscriber = new CommandSubscriber(client.Root, hub, prefix, ownKey, Receive);
        _executor = new CommandExecutor(_connections, _publisher, hub, _logger);
        _calls = new RemoteCalls(_publisher, _subscriber, options.Value.AckTimeout);
        _localCalls = new DefaultHubLifetimeManager<THub>(loggers.CreateLogger<DefaultHubLifetimeManager<THub>>());
    }

    public override async Task OnConnectedAsync(HubConnectionContext connection)
    {
        await _subscriber.StartAsync().ConfigureAwait(false);
        await _localCalls.OnConnectedAsync(connection).ConfigureAwait(false);
        _connections.Add(new LocalConnection(connection, _logger));
    }

    public override Task OnDisconnectedAsync(HubConnectionContext connection)
    {
        _connections.Remove(connection.ConnectionId);
        _executor.FailInvocationsOf(connection);
        return _localCalls.OnDisconnectedAsync(connection);
    }

    public override Task SendAllAsync(string methodName, object?[] args, CancellationToken cancellationToken = default) =>
        SendAsync(new(HubCommandKind.SendToAll, []), methodName, args, cancellationToken);

    public override Task SendAllExceptAsync(
        string methodName, object?[] args, IReadOnlyList<string> excludedConnectionIds, CancellationToken cancellationToken = default) =>
        SendAsync(new(HubCommandKind.SendToAll, []) { Excluded = excludedConnectionIds }, methodName, args, cancellationToken);

    public override Task SendConnectionAsync(
        string connectionId, string methodName, object?[] args, CancellationToken cancellationToken = default) =>
        _connections.Find(connectionId) is { } local
            ? local.Context.WriteAsync(new InvocationMessage(methodName, args), cancellationToken).AsTask()
            : SendConnectionsAsync([connectionId], methodName, args, cancellationToken);

    public override Task SendConnectionsAsync(
        IReadOnlyList<string> connectionIds, string methodName, object?[] args, CancellationToken cancellationToken = default) =>
        SendAsync(new(HubCommandKind.SendToConnections, connectionIds), methodName, args, cancellationToken);

    public override Task SendGroupAsync(
        string groupName, string methodName, object?[] args, CancellationToken cancellationToken = default) =>
        SendGroupsAsync([groupName], methodName, args, cancellationToken);

    public override Task SendGroupsAsync(
        IReadOnlyList<string> groupNames, string methodName, object?[] args, CancellationToken cancellationToken = default) =>
        SendAsync(new(HubCommandKind.SendToGroups, groupNames), methodName, args, cancellationToken);

    public override Task SendGroupExceptAsync(
        string groupName, string methodName, object?[] args, IReadOnlyList<string> excludedConnectionIds,
        CancellationToken cancellationToken = default) =>
        SendAsync(new(HubCommandKind.SendToGroups, [groupName]) { Excluded = excludedConnectionIds }, methodName, args, cancellationToken);

    public override Task SendUserAsync(string userId, string methodName, object?[] args, CancellationToken cancellationToken = default) =>
        SendUsersAsync([userId], methodName, args, cancellationToken);

    public override Task SendUsersAsync(
        IReadOnlyList<string> userIds, string methodName, object?[] args, CancellationToken cancellationToken = default) =>
        SendAsync(new(HubCommandKind.SendToUsers, userIds), methodName, args, cancellationToken);

    public override Task AddToGroupAsync(string connectionId, string groupName, CancellationToken cancellationToken = default) =>
        ChangeGroupAsync(HubCommandKind.AddToGroup, connectionId, groupName, cancellationToken);

    public override Task RemoveFromGroupAsync(string connectionId, string groupName, CancellationToken cancellationToken = default) =>
        ChangeGroupAsync(HubCommandKind.RemoveFromGroup, connectionId, groupName, cancellationToken);

    public override async Task<T> InvokeConnectionAsync<T>(
        string connectionId, string methodName, object?[] args, CancellationToken cancellationToken)
    {
        if (_connections.Find(connectionId) is not null)
        {
            return await _localCalls.InvokeConnectionAsync<T>(connectionId, methodName, args, cancellationToken).ConfigureAwait(false);
        }

        var id = RemoteCalls.NewId();
        var messages = _protocols.Write(new InvocationMessage(id, methodName, args));
        var command = new HubCommand(HubCommandKind.Invoke, [connectionId]) { Id = id, Messages = messages };
        return _protocols.ReadResult<T>(await _calls.CallAsync(command, cancellationToken).ConfigureAwait(false));
    }

    public override bool TryGetReturnType(string invocationId, [NotNullWhen(true)] out Type? type)
    {
        // Only the calling instance knows the type, so the result is forwarded as bytes.
        type = typeof(RawResult);
        return _executor.IsInvokedByOtherInstance(invocationId) || _localCalls.TryGetReturnType(invocationId, out type);
    }

    public override Task SetConnectionResultAsync(string connectionId, CompletionMessage result) =>
        _executor.TryForwardResult(connectionId, result) ? Task.CompletedTask : _localCalls.SetConnectionResultAsync(connectionId, result);

    public void Dispose()
    {
        _subscriber.Dispose();
        _publisher.Close();
    }

    private Task SendAsync(HubCommand recipients, string methodName, object?[] args, CancellationToken cancellationToken)
    {
        var command = recipients with { Messages = _protocols.Write(new InvocationMessage(methodName, args)) };
        var message = new SerializedHubMessage(command.Messages);
        return Task.WhenAll(
        [
            _publisher.PublishAsync(command, cancellationToken),
            .. _connections.GetRecipients(command).Select(local => local.Context.WriteAsync(message, cancellationToken).AsTask()),
        ]);
    }

    private Task ChangeGroupAsync(HubCommandKind kind, string connectionId, string groupName, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(connectionId);
        ArgumentNullException.ThrowIfNull(groupName);
        var change = new HubCommand(kind, [connectionId, groupName]);
        return _connections.TryChangeGroup(change)
            ? Task.CompletedTask
            : _calls.CallAsync(change with { Id = RemoteCalls.NewId() }, cancellationToken);
    }

    private void Receive(HubCommand command)
    {
        if (command.Kind is HubCommandKind.Ack or HubCommandKind.Result)
        {
            _calls.Receive(command);
        }
        else
        {
            _executor.Execute(command);
        }
    }
}
