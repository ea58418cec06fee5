using Coordination.WebConsole;
using Coordination.WebConsole.Api;
using Coordination.WebConsole.Keys;
using Coordination.WebConsole.Proxies;
using Coordination.WebConsole.Sessions;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.AspNetCore.Components.WebAssembly.Hosting;
using MudBlazor;
using MudBlazor.Services;

var builder = WebAssemblyHostBuilder.CreateDefault(args);
builder.RootComponents.Add<App>("#app");
builder.RootComponents.Add<HeadOutlet>("head::after");

// The paths of the API begin at the root of the server, not at /ui.
var server = new Uri(new Uri(builder.HostEnvironment.BaseAddress), "/");
builder.Services.AddSingleton(new HttpApi(new HttpClient { BaseAddress = server, Timeout = Timeout.InfiniteTimeSpan }));
builder.Services.AddSingleton<EtcdApi>();
builder.Services.AddSingleton<RecipeApi>();
builder.Services.AddSingleton<ProxyApi>();
builder.Services.AddSingleton<RolloutApi>();
builder.Services.AddSingleton<KeyFolders>();
builder.Services.AddSingleton<Session>();
builder.Services.AddSingleton<PageVisibility>();

// At the top, messages would cover the buttons of the header and of the page.
builder.Services.AddMudServices(static options =>
{
    options.SnackbarConfiguration.PositionClass = Defaults.Classes.Position.BottomLeft;
    options.SnackbarConfiguration.ClearAfterNavigation = true;

    // The page would show through their text.
    options.SnackbarConfiguration.MaximumOpacity = 100;
    options.SnackbarConfiguration.ShowTransitionDuration = options.SnackbarConfiguration.HideTransitionDuration = 100;
});
await builder.Build().RunAsync();
