// The products of the shop, and their prices. The configuration document "shop" changes the prices while the service runs.
using Coordination.Configuration;

var builder = WebApplication.CreateBuilder(args);
builder.AddCoordinationClient("coordination");
builder.Services.AddServiceRegistration("catalogue");
builder.Services.AddCoordinationOutputCache().Configure(cache => cache.Prefix = "shop/pages/");
builder.Configuration.AddInMemoryCollection([new("Prices:tea", "4.50"), new("Prices:coffee", "6.90")]);
builder.Configuration.AddCoordination(builder.Configuration.GetConnectionString("coordination")!, prefix: "config/shop/");

var app = builder.Build();
app.UseOutputCache();
var prices = app.Configuration.GetSection("Prices");

// All processes of this service share the cached list.
app.MapGet("/", () => new { prices = prices.Get<Dictionary<string, decimal>>(), asOf = DateTimeOffset.Now })
    .CacheOutput(cache => cache.Expire(TimeSpan.FromSeconds(10)).SetVaryByHost(false));
app.MapGet("/{product}", (string product) => prices.GetValue<decimal?>(product) is { } price ? Results.Ok(price) : Results.NotFound());
app.MapHealthChecks("/health");
app.Run();
