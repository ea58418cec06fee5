using Worker1;

var builder = Host.CreateApplicationBuilder(args);
var coordination = builder.Services.AddCoordination();
coordination.AddLeaderService<Worker>("election-name");

builder.Build().Run();
