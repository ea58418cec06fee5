using System.Text;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Partitions;

namespace Coordination.StateMachine.Tests.Model;

/// <summary>
/// A random history of writes, compactions, splits and joins in nested partitions. It is compared with a dictionary of keys, which moves
/// do not change. A join that gives two records one revision fails in the store. Use each instance once, on one thread.
/// </summary>
internal sealed class JoinHistory
{
    private static readonly string[] Prefixes = ["a", "aa", "aab", "b"];
    private static readonly string[] Names = ["0", "a0", "a1", "aa0", "aa1", "aab0", "aab1", "b0", "b1", "c"];

    private readonly Random _random;
    private readonly List<ModelGroup> _groups;
    private readonly SortedDictionary<string, KeyValue> _keys = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _seen = Names.ToDictionary(static name => name, static _ => 0L);
    private readonly List<(ModelGroup Group, Command Command)> _late = [];
    private uint _lastId;

    public JoinHistory(int seed)
    {
        _random = new Random(seed);
        _groups = [new ModelGroup(0, string.Empty, _random)];
    }

    /// <summary>Gets the number of keys that were joined.</summary>
    public int JoinedKeys { get; private set; }

    public void Step()
    {
        var group = Pick(_groups);
        Action step = _random.Next(20) switch
        {
            < 8 => Put,
            < 10 => Delete,
            < 12 => () => group.Apply(new CompactCommand(group.View.Revision - _random.Next(3))),
            < 14 => Split,
            < 17 => () => Join(group),
            < 19 => ApplyLate,
            _ => Compare,
        };
        step();
    }

    /// <summary>Compares the keys, and checks that nothing else stays in the stores after a compaction.</summary>
    public void Finish()
    {
        Compare();
        foreach (var group in _groups)
        {
            foreach (var copy in group.View.Ownership.Copies)
            {
                group.Apply(new DelegationFinishedCommand(copy.Prefix, copy.Partition));
            }

            group.Apply(new CompactCommand(group.View.Revision));
            Assert.All(group.RemoveHistory(), stored => Assert.Equal(Describe(KeysOf(group)), Describe(stored)));
        }
    }

    private static byte[] Bytes(string text) => Encoding.ASCII.GetBytes(text);

    private static string[] Describe(IEnumerable<KeyValue> keys) =>
    [
        .. keys.Select(static key =>
            $"{Encoding.ASCII.GetString(key.Key)}={key.Value.Span[0]} {key.CreateRevision} {key.ModRevision} {key.Version}")
            .Order(StringComparer.Ordinal),
    ];

    private T Pick<T>(IReadOnlyList<T> items) => items[_random.Next(items.Count)];

    private ModelGroup OwnerOf(string name) =>
        _groups.Where(group => name.StartsWith(group.Prefix, StringComparison.Ordinal)).MaxBy(static group => group.Prefix.Length)!;

    private IEnumerable<KeyValue> KeysOf(ModelGroup group) => _keys.Where(key => OwnerOf(key.Key) == group).Select(static key => key.Value);

    private void Put()
    {
        var owner = OwnerOf(Pick(Names));
        string[] names = [.. Names.Where(name => OwnerOf(name) == owner).OrderBy(_ => _random.Next()).Take(_random.Next(1, 3))];
        byte[] value = [(byte)_random.Next(256)];
        var result = owner.Apply(new TxnCommand(new TxnOperation([], [.. names.Select(name => new PutOperation(Bytes(name), value))], [])));
        Assert.Equal(ApplyError.None, result.Error);
        foreach (var name in names)
        {
            Assert.True(result.Revision > _seen[name], $"{name} was written at {result.Revision} after {_seen[name]} was seen.");
            var old = _keys.GetValueOrDefault(name);
            _keys[name] = new KeyValue(
                Bytes(name), value, old?.CreateRevision ?? result.Revision, result.Revision, (old?.Version ?? 0) + 1, 0);
        }

        foreach (var name in Names.Where(name => OwnerOf(name) == owner))
        {
            _seen[name] = result.Revision;
        }
    }

    private void Delete()
    {
        var name = Pick(Names);
        var result = OwnerOf(name).Apply(new DeleteRangeCommand(new DeleteRangeOperation(KeyRange.OfKey(Bytes(name)))));
        Assert.Equal(_keys.Remove(name) ? 1 : 0, Assert.IsType<DeleteRangeResult>(result.Result).Deleted);
    }

    private void Split()
    {
        var prefix = Pick(Prefixes);
        var parent = OwnerOf(prefix);
        if (parent.Prefix == prefix)
        {
            return;
        }

        var child = new ModelGroup(++_lastId, prefix, _random);
        var given = Assert.IsType<DelegateResult>(
            parent.Apply(new DelegatePrefixCommand(Bytes(prefix), child.Id, parent.View.Ownership.Adoptions)).Result);
        while (parent.View.ReadDelegated(Bytes(prefix), child.View.Received.LastKey, 3, long.MaxValue) is { Count: > 0 } keys)
        {
            Assert.Equal(ApplyError.None, child.Apply(new ReceiveCommand(child.View.Received.Chunks, keys)).Error);
        }

        Assert.Equal(ApplyError.None, child.Apply(new ServeCommand(given.Revision + 1, given.Inner)).Error);
        _groups.Add(child);
        var finished = new DelegationFinishedCommand(Bytes(prefix), child.Id);
        if (_random.Next(3) == 0)
        {
            _late.Add((parent, finished));
        }
        else
        {
            parent.Apply(finished);
        }
    }

    private void Join(ModelGroup child)
    {
        if (child.Apply(new RetireWithKeysCommand(long.MaxValue)).Result is not RetireResult retired)
        {
            Assert.True(child.Id == 0 || !child.View.Ownership.IsWhole || !child.View.Ownership.Copies.IsEmpty);
            return;
        }

        var keys = Pick(child.Settle()).ReadPart(KeyRange.OfPrefix([]), retired.Revision, [], int.MaxValue, long.MaxValue)!;
        var join = new JoinCommand(Bytes(child.Prefix), child.Id, retired.Revision + 1, keys);
        _groups.Remove(child);
        var parent = OwnerOf(child.Prefix);
        if (keys.Count > 0 && _random.Next(2) == 0)
        {
            JoinInParts(parent, join);
        }
        else
        {
            Assert.Equal(ApplyError.None, parent.Apply(join).Error);
        }

        Assert.True(parent.View.CompactRevision > retired.Revision, "A watch could miss changes of the joined keys.");
        _late.Add((parent, join));
        JoinedKeys += keys.Count;
    }

    /// <summary>Several senders can repeat parts, with other sizes.</summary>
    private void JoinInParts(ModelGroup parent, JoinCommand join)
    {
        for (var arrived = 0; arrived < join.Keys.Count;)
        {
            var first = _random.Next(3) == 0 ? _random.Next(join.Keys.Count) : arrived;
            var part = new JoinPartCommand(join with { Keys = [.. join.Keys.Skip(first).Take(_random.Next(4))] }, first, join.Keys.Count);
            arrived = Assert.IsType<JoinProgress>(parent.Apply(part).Result).Keys;
            _late.Add((parent, part));
        }
    }

    private void ApplyLate()
    {
        if (_late.Count > 0 && Pick(_late) is var (group, command))
        {
            group.Apply(command);
        }
    }

    private void Compare()
    {
        foreach (var group in _groups)
        {
            var hashes = new HashSet<uint>();
            foreach (var view in group.Settle())
            {
                var keys = view.ReadPart(KeyRange.OfPrefix([]), view.Revision, [], int.MaxValue, long.MaxValue)!;
                Assert.Equal(
                    Describe(KeysOf(group)),
                    Describe(keys.Select(static key =>
                        new KeyValue(key.Key.ToArray(), key.Value, key.CreateRevision, key.Revision.Main, key.Version, key.Lease))));
                Assert.Equal(keys.Count, view.KeyCount);
                Assert.Equal(ApplyError.None, view.Hash(0, out var hash));
                hashes.Add(hash);
            }

            Assert.Single(hashes);
        }
    }
}
