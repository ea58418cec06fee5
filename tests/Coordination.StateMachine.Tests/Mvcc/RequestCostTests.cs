using System.Text;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Model;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.StateMachine.Tests.Mvcc;

/// <summary>Tests that the work and the memory of a request are known before they are spent.</summary>
public sealed class RequestCostTests
{
    private const int Keys = 10_000;

    private static readonly KeyRange All = KeyRange.OfPrefix("k/"u8);

    private readonly PartitionState _state = new(new MemoryStore());

    public RequestCostTests() => Apply(Puts("k"));

    public static TheoryData<string> Scans => ["comparison", "deletion", "first", "sorted", "filtered", "past"];

    [Theory, MemberData(nameof(Scans))]
    public void One_scan_is_allowed_and_many_are_not_even_of_deleted_keys(string kind)
    {
        Assert.InRange(_state.View.EstimateCost(ScanOf(kind)).Steps, 1, _state.View.WriteStepsMax);
        Apply(new DeleteRangeOperation(All));

        var cost = _state.View.EstimateCost(new TxnOperation([], [], [.. Enumerable.Repeat(ScanOf(kind), 128)]));

        Assert.True(cost.Steps > _state.View.WriteStepsMax);
    }

    [Theory, MemberData(nameof(Scans))]
    public void The_estimate_covers_the_result(string kind)
    {
        var cost = _state.View.EstimateCost(ScanOf(kind));

        Apply(ScanOf(kind));

        Assert.InRange(_state.LastResultBytes, 0, cost.Bytes);
    }

    [Theory, MemberData(nameof(Scans))]
    public void The_count_of_scanned_keys_stops_above_its_limit(string kind) => Assert.Equal(
        2 * Keys, _state.View.CountScannedKeys(new TxnOperation([], [], [.. Enumerable.Repeat(ScanOf(kind), 128)]), limit: Keys));

    [Fact]
    public void The_cost_counts_the_operations_of_both_branches_and_of_nested_transactions()
    {
        var delete = new DeleteRangeOperation(KeyRange.OfKey("missing"u8));
        var nested = new TxnOperation([], [delete, delete], [delete]);

        Assert.Equal(5, _state.View.EstimateCost(new TxnOperation([], [nested], [delete])).Operations);
    }

    [Fact]
    public void A_read_of_the_first_key_counts_the_keys_that_its_transaction_deletes()
    {
        var txn = new TxnOperation([], [new DeleteRangeOperation(All), .. Enumerable.Repeat(ScanOf("first"), 128)], []);

        Assert.True(_state.View.EstimateCost(txn).Steps > _state.View.WriteStepsMax);
    }

    [Theory]
    [InlineData(100_000, true)]
    [InlineData(1_000_000, false)]
    public void A_read_counts_the_values_that_it_compares(long bytesMax, bool isExceeded)
    {
        Apply(new PutOperation("large"u8.ToArray(), new byte[200_000]));
        var comparison = new Comparison(KeyRange.OfPrefix("large"u8), CompareTarget.Value, CompareResult.Equal, 0, default);
        var budget = new ResultBudget { ComparedBytesMax = bytesMax };

        _state.View.Read(new TxnOperation([comparison], [], []), budget, out _);

        Assert.Equal(isExceeded, budget.IsExceeded);
    }

    [Theory]
    [InlineData(30, true)]
    [InlineData(40, false)]
    public void A_write_may_compare_or_sort_about_32_megabytes(int megabytes, bool isAllowed)
    {
        Apply(new PutOperation("large"u8.ToArray(), new byte[1_000_000]));
        Assert.All([KeyRange.OfKey("large"u8), KeyRange.OfPrefix("large"u8)], range =>
        {
            var comparisons = Enumerable.Repeat(new Comparison(range, CompareTarget.Value, CompareResult.NotEqual, 0, default), megabytes);
            var sorts = Enumerable.Repeat(new RangeOperation(range) { Limit = 1, KeysOnly = true, Target = SortTarget.Value }, megabytes);

            Assert.Equal(isAllowed, IsAllowed(new TxnOperation([.. comparisons], [], [])));
            Assert.Equal(isAllowed, IsAllowed(new TxnOperation([], [.. sorts], [])));
        });

        bool IsAllowed(Operation write) => _state.View.EstimateCost(write).Steps <= _state.View.WriteStepsMax;
    }

    [Fact]
    public void Sorting_a_few_large_values_counts_their_bytes()
    {
        Apply(new TxnOperation([], [.. Enumerable.Range(0, 20).Select(static i => new PutOperation([1, (byte)i], new byte[100_000]))], []));
        var sorted = new RangeOperation(KeyRange.OfPrefix([1])) { Limit = 1, KeysOnly = true, Target = SortTarget.Value };

        Assert.InRange(_state.View.EstimateCost(sorted).Steps, 1, _state.View.WriteStepsMax);
        var many = new TxnOperation([], [.. Enumerable.Repeat(sorted, 127)], []);
        Assert.True(_state.View.EstimateCost(many).Steps > _state.View.WriteStepsMax);
    }

    [Fact]
    public void Scans_of_earlier_puts_of_the_transaction_count()
    {
        var scans = Enumerable.Repeat(new RangeOperation(KeyRange.OfPrefix("new/"u8)), 128);

        Assert.True(_state.View.EstimateCost(new TxnOperation([], [Puts("new"), .. scans], [])).Steps > _state.View.WriteStepsMax);
    }

    [Theory]
    [InlineData(0, 1_000_000, long.MaxValue)]
    [InlineData(2, 3_000_000, long.MaxValue)]
    [InlineData(0, long.MaxValue, 1_000)]
    public void A_read_stops_at_its_budget(long revision, long bytesMax, long stepsMax)
    {
        for (var i = 0; i < 4; i++)
        {
            Apply(Puts("k"));
        }

        var budget = new ResultBudget { BytesMax = bytesMax, StepsMax = stepsMax };
        _state.View.Read(new RangeOperation(All) { Revision = revision }, budget, out var result);

        Assert.True(budget.IsExceeded);
        Assert.Empty(result.Items);
    }

    private static Operation ScanOf(string kind) => kind switch
    {
        "comparison" => new TxnOperation([new Comparison(All, CompareTarget.Value, CompareResult.NotEqual, 0, default)], [], []),
        "deletion" => new DeleteRangeOperation(All, ReturnPrevious: true),
        "first" => new RangeOperation(All) { Limit = 1 },
        "sorted" => new RangeOperation(All) { Limit = 1, Target = SortTarget.Value },
        "filtered" => new RangeOperation(All) { Limit = 5, MinModRevision = 1 },
        _ => new RangeOperation(All) { Revision = 2 },
    };

    private static TxnOperation Puts(string folder) =>
        new([], [.. Enumerable.Range(0, Keys).Select(i => new PutOperation(Encoding.ASCII.GetBytes($"{folder}/{i}"), new byte[100]))], []);

    private void Apply(Operation operation)
    {
        _state.Apply(_state.AppliedIndex + 1, 1, new TxnCommand(new TxnOperation([], [operation], [])));
        _state.Commit();
    }
}
