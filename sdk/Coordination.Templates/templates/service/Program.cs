using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using Microsoft.Extensions.Diagnostics.HealthChecks;

var builder = WebApplication.CreateBuilder(args);
var coordination = builder.Services.AddCoordination();
coordination.AddServiceRegistration("service-name").BindConfiguration("Registration").WithHealthChecks();

// Without the coordinator, this service is degraded, and still gets requests. If it cannot serve them then, remove the failureStatus.
builder.Services.AddHealthChecks().AddCoordination(failureStatus: HealthStatus.Degraded, tags: "ready");

var app = builder.Build();
app.MapGet("/", () => "Hello from service-name.");

// Kubernetes restarts a process that fails its liveness probe, so that one depends on no other system.
app.MapHealthChecks("/healthz", new HealthCheckOptions { Predicate = check => check.Tags.Contains("live") });
app.MapHealthChecks("/readyz", new HealthCheckOptions { Predicate = check => check.Tags.Contains("ready") });
app.Run();
