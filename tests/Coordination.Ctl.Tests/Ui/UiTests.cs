using System.Diagnostics;
using System.Net;
using System.Text;

namespace Coordination.Ctl.Tests.Ui;

public sealed class UiTests(SharedServer server) : IClassFixture<SharedServer>
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Only_the_console_can_send_requests_to_the_cluster()
    {
        string[] arguments = [$"--endpoints={server.Url}", .. CtlProgram.Patience, "ui", "--port=0"];
        using var ui = Process.Start(new ProcessStartInfo(CtlProgram.Path, arguments)
        {
            RedirectStandardOutput = true,
        })!;
        var line = await ui.StandardOutput.ReadLineAsync(Cancelled) ?? string.Empty;
        var address = new Uri(line[line.IndexOf("http", StringComparison.Ordinal)..]);
        using var client = new HttpClient();

        var page = await client.GetStringAsync(address, Cancelled);
        using var refused = await SendAsync(client, address, isConsole: false);
        using var accepted = await SendAsync(client, address, isConsole: true);
        Signal.Send(ui.Id, Signal.Terminate);
        await ui.WaitForExitAsync(Cancelled);

        Assert.Contains("<title>Coordination</title>", page, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
        Assert.Contains("\"revision\"", await accepted.Content.ReadAsStringAsync(Cancelled), StringComparison.Ordinal);
        Assert.Equal(0, ui.ExitCode);
    }

    private static async Task<HttpResponseMessage> SendAsync(HttpClient client, Uri address, bool isConsole)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(address, "/v3/kv/range"));
        request.Content = new StringContent("""{"key":"YQ=="}""", Encoding.UTF8, "application/json");
        if (isConsole)
        {
            request.Headers.Add("X-Requested-With", "XMLHttpRequest");
        }

        return await client.SendAsync(request, Cancelled);
    }
}
