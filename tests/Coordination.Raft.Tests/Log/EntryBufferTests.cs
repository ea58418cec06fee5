using System.Runtime.CompilerServices;
using Coordination.Raft.Log;
using CsCheck;

namespace Coordination.Raft.Tests.Log;

[Trait("Tier", "System")]
public sealed class EntryBufferTests
{
    [Fact]
    public void Buffer_behaves_like_a_list_and_slices_never_change() =>
        Gen.Select(Gen.Int[0, 4], Gen.Int[0, 300]).Array[0, 60].Sample(
            steps =>
            {
                var buffer = new EntryBuffer();
                List<Entry> naive = [];
                List<(ReadOnlyMemory<Entry> Slice, Entry[] Copy)> slices = [];
                foreach (var (step, number) in steps)
                {
                    Perform(buffer, naive, step, number);
                    slices.Add((buffer.Slice(0, naive.Count), [.. naive]));
                    Assert.Equal(naive.Count, buffer.Count);
                    Assert.Equal(naive.Sum(entry => (long)entry.SizeBytes), buffer.Bytes);
                }

                Assert.All(slices, slice => Assert.Equal(slice.Copy, slice.Slice.ToArray()));
            },
            iter: 500,
            threads: 1);

    [Fact]
    public void Positions_out_of_range_are_rejected()
    {
        var buffer = new EntryBuffer();
        buffer.Add(Given.Command(1, 1));
        Assert.Throws<InvariantViolationException>(() => buffer[1]);
        Assert.Throws<InvariantViolationException>(() => buffer[-1]);
        Assert.Throws<InvariantViolationException>(() => buffer.Slice(0, 2));
        Assert.Throws<InvariantViolationException>(() => buffer.RemoveFirst(2));
        Assert.Throws<InvariantViolationException>(() => buffer.KeepFirst(2));
    }

    [Fact]
    public void A_few_large_entries_leave_the_memory_when_they_are_removed()
    {
        var buffer = new EntryBuffer();
        var removed = AddLarge(buffer);
        AddLarge(buffer);

        buffer.RemoveFirst(1);

        GC.Collect();
        Assert.Equal((false, 1), (removed.IsAlive, buffer.Count));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference AddLarge(EntryBuffer buffer)
    {
        var data = new byte[1 << 20];
        buffer.Add(new Entry(Given.In(1), Given.At(buffer.Count + 1), EntryKind.Command, data));
        return new WeakReference(data);
    }

    private static void Perform(EntryBuffer buffer, List<Entry> naive, int step, int number)
    {
        switch (step)
        {
            case 0:
                var removed = Math.Min(number, naive.Count);
                buffer.RemoveFirst(removed);
                naive.RemoveRange(0, removed);
                break;
            case 1:
                var kept = Math.Min(number, naive.Count);
                buffer.KeepFirst(kept);
                naive.RemoveRange(kept, naive.Count - kept);
                break;
            default:
                for (var i = 0; i < number; i++)
                {
                    var entry = Given.Command(i + 1, 1, new string('x', i % 5));
                    buffer.Add(entry);
                    naive.Add(entry);
                }

                break;
        }
    }
}
