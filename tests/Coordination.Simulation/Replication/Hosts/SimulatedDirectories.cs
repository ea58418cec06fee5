using Coordination.Replication.Snapshots;
using Coordination.Simulation.Allocations;
using Coordination.Simulation.Checkers;
using Coordination.Simulation.Nodes;
using Coordination.Simulation.StateMachines.Stores;
using Coordination.Simulation.Worlds;
using Coordination.Storage.Files;
using Coordination.Storage.State;

namespace Coordination.Simulation.Replication.Hosts;

/// <summary>
/// The directories of the stores on the disk of one machine. They survive its crashes. Names are durable when their folder is synced; a
/// crash reverts any number of the last changes.
/// </summary>
internal sealed class SimulatedDirectories(WorldServices world, Machine machine) : IStoreDirectories
{
    private readonly SortedDictionary<string, StoreDisk> _disks = new(StringComparer.Ordinal);
    private readonly List<Action> _undo = [];
    private int _numbers;

    /// <inheritdoc/>
    public IDurableStateStore Open(string directory, ulong appliedIndexMin)
    {
        using var scope = AllocationFaults.Leave();
        world.CheckThread();
        if (!_disks.TryGetValue(directory, out var disk))
        {
            disk = Create(directory, new StoreContent(new()));
            Sync(directory);
        }

        var store = new SimulatedDurableStore(this, directory, disk);
        var applied = store.LoadMetadata().AppliedIndex;
        return applied >= appliedIndexMin
            ? store
            : throw new ViolationException(
                Rules.Recovery,
                $"n{machine.Index} {directory} contains entry {applied}, and the log goes back only to entry {appliedIndexMin + 1}.");
    }

    /// <inheritdoc/>
    public bool Exists(string directory) => _disks.ContainsKey(directory);

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string folder) =>
        [.. _disks.Keys.Where(name => name.StartsWith(folder + "/", StringComparison.Ordinal))];

    /// <inheritdoc/>
    public int NewNumber() => ++_numbers;

    /// <inheritdoc/>
    public void Move(string from, string to)
    {
        if (!_disks.Remove(from, out var disk) || !_disks.TryAdd(to, disk))
        {
            throw new IOException($"{from} cannot become {to}.");
        }

        _undo.Add(() =>
        {
            _disks.Remove(to);
            _disks[from] = disk;
        });
    }

    /// <inheritdoc/>
    public void Sync(string folder)
    {
        RequireSpace();
        SyncDirectories(folder);
    }

    /// <inheritdoc/>
    public void SyncDirectories(string folder) => _undo.Clear();

    /// <inheritdoc/>
    public void Delete(string directory)
    {
        if (!_disks.Remove(directory, out var disk))
        {
            throw new DirectoryNotFoundException(directory);
        }

        _undo.Add(() => _disks[directory] = disk);
    }

    /// <inheritdoc/>
    public void DeleteWithReaders(string directory) => Delete(directory);

    /// <summary>Checks that a crash would revert nothing. Few seeds have a crash at the moment when that matters.</summary>
    public void RequireSynced(string after)
    {
        if (_undo.Count > 0)
        {
            throw new ViolationException(Rules.Recovery, $"n{machine.Index} has not synced the folder of its stores after {after}.");
        }
    }

    /// <summary>Creates a directory for data that arrived over the network.</summary>
    public void Receive(string directory, StoreContent content) => Create(directory, content.Clone());

    /// <summary>Returns the durable content of a directory.</summary>
    public StoreContent Read(string directory) => _disks[directory].Read();

    /// <summary>Returns whether a store still has its files.</summary>
    public bool Holds(string directory, StoreDisk disk) => _disks.TryGetValue(directory, out var held) && held == disk;

    /// <summary>Copies the current state of a store.</summary>
    public void Copy(StoreDisk disk, string directory)
    {
        using var scope = AllocationFaults.Leave();
        RequireSpace();
        disk.Flush();
        Create(directory, disk.Read());
    }

    /// <summary>Throws if the disk is full.</summary>
    public void RequireSpace()
    {
        if (machine.Files.UsedBytes + 4096 > machine.Files.Faults.CapacityBytes)
        {
            throw new DiskFullException("/node/state", new IOException("The disk is full."));
        }
    }

    /// <summary>Simulates the end of the process, which loses its memory.</summary>
    public void Crash()
    {
        for (var lost = world.StateRandom.Next(_undo.Count + 1); lost > 0; lost--)
        {
            _undo[^1]();
            _undo.RemoveAt(_undo.Count - 1);
        }

        _undo.Clear();
        foreach (var disk in _disks.Values)
        {
            disk.Crash();
        }
    }

    private StoreDisk Create(string directory, StoreContent content)
    {
        var disk = new StoreDisk(world, content);
        _disks.Add(directory, disk);
        _undo.Add(() => _disks.Remove(directory));
        return disk;
    }
}
