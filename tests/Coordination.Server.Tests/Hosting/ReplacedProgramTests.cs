using Coordination.Processes;

namespace Coordination.Server.Tests.Hosting;

/// <summary>An upgrade replaces the program's file first, and restarts the member later.</summary>
[Trait("Tier", "System")]
public sealed class ReplacedProgramTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("replaced-program-");

    [Fact]
    public async Task A_member_serves_and_stops_cleanly_after_its_file_was_replaced()
    {
        var token = TestContext.Current.CancellationToken;
        var original = new FileInfo(CoordinatorExecutable.Find());
        await ProgramRun.Expect("cp", ["-r", $"{original.DirectoryName}/.", _folder.FullName], TimeSpan.FromMinutes(2), token);
        var program = Path.Combine(_folder.FullName, original.Name);
        await using var cluster = new ServerCluster(new ServerCommand(program), size: 1);
        await cluster.StartAll(token);

        File.Delete(program);
        await File.WriteAllTextAsync(program, "another release", token);

        using var http = new HttpClient { BaseAddress = new Uri(cluster.Url) };
        using var instance = new StringContent("""{"address":"127.0.0.1","port":80,"ttl":"600s"}""");
        using var registered = await http.PutAsync("/v1/services/web/instances/a", instance, token);
        registered.EnsureSuccessStatusCode();
        foreach (var path in new[] { "/v1/services", "/v1/openapi.json", "/metrics", "/debug/vars", "/ui/" })
        {
            Assert.NotEmpty(await http.GetStringAsync(path, token));
        }

        cluster.Send(0, Signal.Interrupt);
        Assert.Equal(0, await cluster[0].Exit(token));
    }

    public void Dispose() => _folder.Delete(recursive: true);
}
