using System.Buffers;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Model;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Tests.Access;
using static Coordination.StateMachine.Tests.Partitions.PartitionFixture;

namespace Coordination.StateMachine.Tests.Commands;

/// <summary>Earlier releases apply the same entries in the general form, so any difference would split a cluster.</summary>
public sealed class KeyWritesTests
{
    private static readonly string[] Keys = ["a/1", "a/2", "a/3", "b/1", "read/1", "write/1"];

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void Both_forms_have_the_same_bytes_results_and_events(int seed)
    {
        var (random, compact, general) = (new Random(seed), CreateStore(), CreateStore());
        HashSet<ApplyError> errors = [];
        for (var step = 0; step < 2000; step++)
        {
            var caller = compact.As(random.Next(3) == 0 ? "alice" : "root");
            var writes = new KeyWrites([.. Enumerable.Range(0, random.Next(1, 5)).Select(_ => Draw(random, compact))]);
            var (first, second) = (CommandOf(writes, caller), CommandOf([.. writes], caller));
            Assert.Equal(Encode(second), Encode(first));
            Assert.Equal(general.State.View.EstimateWork(second.Txn), compact.State.View.EstimateWork(first.Txn));
            Assert.Equal(general.State.View.EstimateCost(second.Txn), compact.State.View.EstimateCost(first.Txn));

            var decoded = (TxnCommand)CommandCodec.Decode(Encode(second));
            Assert.IsType<KeyWrites>(decoded.Txn.Success);
            var (expected, actual) = (general.Run(second), compact.Run(decoded));

            Assert.True(Answers.AreEqual(expected, actual), $"step {step}: {Answers.Describe(expected)}, not {Answers.Describe(actual)}");
            Assert.Equal(DescribeEvents(general), DescribeEvents(compact));
            errors.Add(actual.Error);
        }

        Assert.True(errors.SetEquals([ApplyError.None, ApplyError.LeaseNotFound, ApplyError.PermissionDenied]), string.Join(' ', errors));
    }

    [Fact]
    public void A_transaction_that_differs_in_any_byte_keeps_its_meaning()
    {
        var bytes = Encode(CommandOf(new KeyWrites([new(Bytes("a"), 0, Bytes("v"), Lease: 1), new(Bytes("b"), 7)]), caller: null));
        var (compact, general) = (0, 0);
        foreach (var (index, value) in Enumerable.Range(0, 8 * bytes.Length).Select(static number => Math.DivRem(number, 8)))
        {
            byte[] changed = [.. bytes[..index], (byte)value, .. bytes[(index + 1)..]];
            if (TryDecode(changed) is TxnCommand command)
            {
                Assert.Equal(changed, Encode(command with { Txn = command.Txn with { Success = [.. command.Txn.Success] } }));
                _ = command.Txn.Success is KeyWrites ? compact++ : general++;
            }
        }

        Assert.True(compact > 50 && general > 50, $"{compact} compact, {general} general");
    }

    [Fact]
    public void A_replica_allocates_little_for_a_lock()
    {
        const int Locks = 64;
        var store = CreateStore();
        var keys = Enumerable.Range(0, Locks).Select(static number => Bytes($"a/{number}")).ToList();

        var bytes = Enumerable.Range(0, 20).Min(_ => Measure(0) + Measure(store.State.View.Revision));

        Assert.InRange(bytes / Locks, 1, 1000);

        long Measure(long token)
        {
            var writes = new KeyWrites([.. keys.Select(key => new KeyWrite(key, token, Lease: 1))]);
            var entry = Encode(CommandOf(writes, store.As("alice")));
            var before = GC.GetAllocatedBytesForCurrentThread();
            var result = store.State.Apply(store.State.AppliedIndex + 1, store.State.AppliedTerm, CommandCodec.Decode(entry));
            var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            Assert.Equal((ApplyError.None, Locks), (result.Error, store.State.LastEvents.Count));
            store.State.Commit();
            return allocated;
        }
    }

    private static AccessFixture CreateStore()
    {
        var store = new AccessFixture();
        store.SetUser("root", "root");
        store.SetRole("team", AccessFixture.Permission("rw a-b"), AccessFixture.Permission("r r-s"), AccessFixture.Permission("w w-x"));
        store.SetUser("alice", "team");
        store.Apply(new LeaseGrantCommand(1, 60));
        store.Apply(new LeaseGrantCommand(2, 60));
        store.Enable();
        return store;
    }

    /// <summary>Returns a write that often succeeds. Its key can repeat in a list, and lease 3 does not exist.</summary>
    private static KeyWrite Draw(Random random, AccessFixture store)
    {
        var key = Bytes(Keys[random.Next(Keys.Length)]);
        store.State.View.Read(new RangeOperation(KeyRange.OfKey(key)), out var found);
        return random.Next(2) == 0
            ? new KeyWrite(key, 0, Bytes($"{random.Next(100)}"), Lease: random.Next(10) / 3)
            : new KeyWrite(key, found.Items is [var own] && random.Next(4) > 0 ? own.CreateRevision : random.Next(1, 5));
    }

    private static TxnCommand CommandOf(IReadOnlyList<Operation> writes, CommandCaller? caller) =>
        new(new TxnOperation([], writes, [])) { Caller = caller };

    private static string DescribeEvents(AccessFixture store) =>
        Answers.Describe(store.State.LastEvents.Select(static each => each.Current));

    private static byte[] Encode(Command command)
    {
        var buffer = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(command, buffer);
        return buffer.WrittenSpan.ToArray();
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
}
