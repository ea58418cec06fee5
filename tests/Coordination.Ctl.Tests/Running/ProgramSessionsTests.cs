using Coordination.Client;

namespace Coordination.Ctl.Tests.Running;

public sealed class ProgramSessionsTests(SharedServer server) : IClassFixture<SharedServer>
{
    /// <summary>Records the lease in $lease, as a .NET client does.</summary>
    private const string Record = """
        file=$COORDINATION_SESSION_DIRECTORY/program.sessions
        exec 9>$file
        flock 9
        printf '%s %x %x\n%016x\n' $(cat /proc/sys/kernel/random/boot_id) $(($(stat -c '%Hd + (%Ld << 32)' $file))) \
            $(stat -c %i $file) $lease >&9
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("--leader=crashing")]
    [InlineData("--service=crashing --check=none")]
    public async Task The_leases_of_a_program_end_with_it(string flags)
    {
        await using var client = new CoordinationClient(server.Url);
        var lease = (await client.Leases.GrantAsync(TimeSpan.FromMinutes(10), cancellationToken: Token)).Id;
        await using var run = Script.Run(server, flags, $"lease={lease.Value}\n{Record}\necho started $$; echo in $file; {Script.Idle}");
        var program = (await run.PrintsNumbers("started "))[0];
        var file = (await run.Prints("program.sessions"))["in ".Length..];
        Assert.NotNull(await client.Leases.FindAsync(lease, Token));

        Signal.Send((int)program, Signal.Killed);

        Assert.Equal(137, await run.Exits());
        Assert.Null(await client.Leases.FindAsync(lease, Token));
        Assert.False(Directory.Exists(Path.GetDirectoryName(file)));
    }
}
