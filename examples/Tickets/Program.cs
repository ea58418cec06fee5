// Sells numbered tickets. Several instances can run: they share a counter under a lock, and elect a leader. See
// docs/getting-started/tutorial.md.
// usage: dotnet run --project examples/Tickets -- --Instance:Id=a --urls=http://127.0.0.1:5001
using System.Globalization;
using Coordination.Client;

var builder = WebApplication.CreateBuilder(args);
var name = builder.Configuration["Instance:Id"] ?? Environment.MachineName;

var coordination = builder.Services.AddCoordination("127.0.0.1:2379");
coordination.AddServiceRegistration("tickets").BindConfiguration("Instance");

coordination.AddLeaderService("tickets", async (services, leadership, token) =>
{
    await leadership.PutAsync("tickets/manager", name, token);
    await Task.Delay(Timeout.Infinite, token);            // the leader's work, until the token is cancelled
}).Configure(election => election.TimeToLive = TimeSpan.FromSeconds(5));

var app = builder.Build();
app.MapGet("/", () => $"Hello from {name}\n");
app.MapPost("/sell", async (CoordinationClient client) =>
{
    await using var handle = await client.Locks.AcquireAsync("tickets");

    var sold = await client.KeyValues.GetAsync("tickets/sold");
    var number = int.Parse(sold.KeyValue?.Value.ToString() ?? "0", CultureInfo.InvariantCulture) + 1;
    await handle.PutAsync("tickets/sold", $"{number}");   // fails if the lock was lost
    return $"Ticket {number} from {name}\n";
});
app.Run();
