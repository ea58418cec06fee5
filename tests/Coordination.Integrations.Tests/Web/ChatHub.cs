using Microsoft.AspNetCore.SignalR;

namespace Coordination.Integrations.Tests.Web;

/// <summary>The hub of the tests. Its first message to a client has the id of the connection.</summary>
public sealed class ChatHub : Hub
{
    public override Task OnConnectedAsync() => Clients.Caller.SendAsync("say", Context.ConnectionId);
}
