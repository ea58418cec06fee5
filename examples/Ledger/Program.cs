// A ledger that only its leader writes. ledger.py is the same service in Python, and trial.py runs both under load.
// usage: dotnet run --project examples/Ledger -- --Instance:Id=dotnet --urls=http://127.0.0.1:5011
using Coordination.Client;

var builder = WebApplication.CreateBuilder(args);
var name = builder.Configuration["Instance:Id"] ?? Environment.MachineName;

var coordination = builder.Services.AddCoordination(builder.Configuration["Server"] ?? "127.0.0.1:2379");
coordination.AddServiceRegistration("ledger").BindConfiguration("Instance")
    .WithLeaderElection(election => election.TimeToLive = TimeSpan.FromSeconds(3));

var app = builder.Build();
app.MapPost("/{entry}", async (string entry, HttpContext context, CoordinationClient client) =>
{
    // Leadership.WriteAsync would refuse a former leader. A plain put lets trial.py see whether there is one.
    await client.KeyValues.PutAsync($"examples/ledger/{entry}", $"{context.GetLeadership().FencingToken}");
    return $"Entry {entry} from {name}\n";
}).RequireLeader();
app.Run();
