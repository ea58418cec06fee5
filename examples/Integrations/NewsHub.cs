using Microsoft.AspNetCore.SignalR;

namespace Integrations;

/// <summary>Its clients only receive messages.</summary>
internal sealed class NewsHub : Hub;
