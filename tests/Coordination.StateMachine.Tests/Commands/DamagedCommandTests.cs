using System.Buffers;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Model;
using Coordination.StateMachine.Partitions;

namespace Coordination.StateMachine.Tests.Commands;

/// <summary>
/// Members check a command only by decoding it. So the state machine must be able to apply everything that decodes, or all replicas of a
/// partition would stop at the same entry.
/// </summary>
public sealed class DamagedCommandTests
{
    private const int CommandsPerCase = 400;

    [Theory]
    [InlineData(PartitionPhase.Serving)]
    [InlineData(PartitionPhase.Receiving)]
    [Trait("Tier", "System")]
    public void Command_with_changed_bytes_is_rejected_or_can_be_applied(PartitionPhase phase)
    {
        for (var seed = 0; seed < 100; seed++)
        {
            RunCase(seed, phase);
        }
    }

    private static void RunCase(int seed, PartitionPhase phase)
    {
        var random = new Random(seed);
        var naive = phase == PartitionPhase.Serving ? new NaiveState() : NaiveState.Receiving();
        var clients = new RandomCommands(random);
        var moves = new RandomPartitionCommands(random);
        var state = new PartitionState(new MemoryStore(), 1024, phase);
        for (var i = 0; i < CommandsPerCase; i++)
        {
            var command = random.Next(2) == 0
                ? clients.NextCommand(state.View.Revision, state.View.Metadata.Version)
                : moves.Next(naive);
            var bytes = Encode(command);
            for (var changes = random.Next(3); changes > 0; changes--)
            {
                bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            }

            if (TryDecode(bytes) is { } decoded)
            {
                var failure = Record.Exception(() => state.Apply(state.AppliedIndex + 1, 1, decoded));
                Assert.True(failure is null, $"Seed {seed}, {Convert.ToHexString(bytes)}: {decoded}\n{failure}");
                state.Commit();
            }
        }
    }

    private static Command? TryDecode(byte[] bytes)
    {
        try
        {
            return CommandCodec.Decode(bytes);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private static byte[] Encode(Command command)
    {
        var buffer = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(command, buffer);
        return buffer.WrittenSpan.ToArray();
    }
}
