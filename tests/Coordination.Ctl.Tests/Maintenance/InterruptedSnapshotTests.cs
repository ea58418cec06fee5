using System.Net;
using System.Net.Sockets;

namespace Coordination.Ctl.Tests.Maintenance;

public sealed class InterruptedSnapshotTests
{
    [Fact]
    public async Task Ctrl_C_deletes_the_partial_file()
    {
        var token = TestContext.Current.CancellationToken;
        var folder = Directory.CreateTempSubdirectory("interrupted-");
        using var silent = new TcpListener(IPAddress.Loopback, ReservedPorts.Next());
        silent.Start();
        await using var program = ServerProcess.Start(
            new ServerCommand(CtlProgram.Path), folder,
            [$"--endpoints={silent.LocalEndpoint}", .. CtlProgram.Patience, "snapshot", "save", "copy"]);
        using var connection = await silent.AcceptSocketAsync(program.Ended);
        Assert.Single(folder.GetFiles());

        Signal.Send(program.FindId()!.Value, Signal.Interrupt);

        Assert.Equal((130, ""), (await program.Exit(token), program.Output));
        Assert.Empty(folder.GetFiles());
        folder.Delete();
    }
}
