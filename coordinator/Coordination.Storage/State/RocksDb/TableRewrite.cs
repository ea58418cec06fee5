using System.Runtime.InteropServices;
using Coordination.Storage.Files;

namespace Coordination.Storage.State.RocksDb;

/// <summary>
/// Rewrites the tables of a database without deleted data. If the disk has no space for a copy, it works in steps, each of which frees its
/// old tables, and it cancels a step before that fills the disk. The caller keeps the database open. Thread-safe.
/// </summary>
internal sealed unsafe class TableRewrite(RocksDbDatabase database)
{
    /// <summary>The approximate size of the tables in one step, if the disk has space for it.</summary>
    public const long StepBytes = 64L << 20;

    /// <summary>The free space that is enough for a merge of tables and for the writes during it.</summary>
    public const long AmpleBytes = 4 * StepBytes;

    private const long ReserveBytesMin = 1L << 20;
    private const long ReserveBytesMax = 32L << 20;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan CleanupWait = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Keeps flushes and steps apart, in all databases because they share the disk. A step can fill the disk between two checks, and a
    /// flush that fails stops the member.
    /// </summary>
    private static readonly ReaderWriterLockSlim Disk = new();

    /// <summary>Allows one rewrite at a time, because RocksDB can only cancel all of a database.</summary>
    private readonly Lock _gate = new();

    /// <summary>Runs a flush while no step is running.</summary>
    public static void BetweenSteps(Action flush)
    {
        Disk.EnterReadLock();
        try
        {
            flush();
        }
        finally
        {
            Disk.ExitReadLock();
        }
    }

    /// <summary>Rewrites the tables of a range of keys.</summary>
    /// <param name="first">The first key; empty for all keys.</param>
    /// <param name="end">The first key after the range; empty for all keys.</param>
    /// <exception cref="DiskFullException">Some steps lacked space. The others have freed theirs.</exception>
    public void Run(byte[] first, byte[] end)
    {
        lock (_gate)
        {
            var hasSpace = database.FreeBytes >= database.TableBytes + AmpleBytes;
            if (hasSpace && Enum.GetValues<ColumnFamily>().All(family => TryRewrite(new Step(family, first, end))))
            {
                return;
            }

            // Later steps can free the space that earlier ones lacked.
            var left = FindSteps(first, end);
            while (left.Count > 0)
            {
                if (left.RemoveAll(TryRewriteAlone) == 0)
                {
                    throw new DiskFullException(
                        $"{database.Directory}: no space is left on the disk to rewrite all of the store. Compact its history, or free "
                        + $"{Math.Min(AmpleBytes, database.TableBytes + ReserveBytesMax) >> 20} MiB.");
                }
            }
        }
    }

    /// <summary>Splits the revisions at the ends of tables. The other column families are small.</summary>
    private List<Step> FindSteps(byte[] first, byte[] end)
    {
        List<Step> steps = [];
        var (start, bytes) = (first, 0L);

        // In the worst case, nothing in a step is deleted, and it also rewrites the tables that overlap its ends.
        var stepBytes = Math.Min(StepBytes, database.FreeBytes / 4);
        foreach (var (last, size) in ListRevisionTables())
        {
            if (last.AsSpan().SequenceCompareTo(start) >= 0 && (end.Length == 0 || last.AsSpan().SequenceCompareTo(end) < 0))
            {
                bytes += size;
                if (bytes >= stepBytes)
                {
                    steps.Add(new Step(ColumnFamily.Revisions, start, last));
                    (start, bytes) = ([.. last, 0], 0);
                }
            }
        }

        var rest = Enum.GetValues<ColumnFamily>().Select(family => new Step(family, family == ColumnFamily.Revisions ? start : first, end));
        return [.. steps, .. rest];
    }

    private List<(byte[] LastKey, long Bytes)> ListRevisionTables()
    {
        List<(byte[] LastKey, long Bytes)> found = [];
        var tables = RocksDbNative.ListTables(database.DangerousGetHandle());
        try
        {
            for (var i = 0; i < RocksDbNative.CountTables(tables); i++)
            {
                var family = Marshal.PtrToStringUTF8(RocksDbNative.TableFamily(tables, i));
                if (family == RocksDbDatabase.FamilyNames[(int)ColumnFamily.Revisions])
                {
                    var key = RocksDbNative.TableLastKey(tables, i, out var keyBytes);
                    found.Add((new ReadOnlySpan<byte>(key, (int)keyBytes).ToArray(), (long)RocksDbNative.TableSize(tables, i)));
                }
            }
        }
        finally
        {
            RocksDbNative.DestroyTables(tables);
        }

        found.Sort(static (left, right) => left.LastKey.AsSpan().SequenceCompareTo(right.LastKey));
        return found;
    }

    private bool TryRewriteAlone(Step step)
    {
        // The lock prefers writers, and a flush that waited for all steps would count as a stalled disk.
        SpinWait.SpinUntil(static () => Disk.WaitingReadCount == 0, CleanupWait);
        Disk.EnterWriteLock();
        try
        {
            var free = database.FreeBytes;
            if (TryRewrite(step))
            {
                return true;
            }

            // RocksDB deletes the output of a failed step only after a pause of a second.
            SpinWait.SpinUntil(() => database.FreeBytes >= free / 2, CleanupWait);
            return false;
        }
        finally
        {
            Disk.ExitWriteLock();
        }
    }

    /// <summary>Returns false if the disk has no space for the step.</summary>
    private bool TryRewrite(Step step)
    {
        var reserve = Math.Clamp(database.FreeBytes / 4, ReserveBytesMin, ReserveBytesMax);
        if (!HasSpace(reserve))
        {
            return false;
        }

        using var ended = new ManualResetEventSlim();
        var isCancelled = false;
        var guard = new Thread(() => isCancelled = CancelWhenFull(reserve, ended)) { IsBackground = true, Name = "disk guard" };
        guard.Start();
        try
        {
            database.Compact(step.Family, step.First, step.Last);
        }
        catch (DiskFullException)
        {
            return false;
        }
        finally
        {
            ended.Set();
            guard.Join();
            if (isCancelled)
            {
                RocksDbNative.EnableManualCompaction(database.DangerousGetHandle());
            }
        }

        return !isCancelled;
    }

    private bool CancelWhenFull(long reserve, ManualResetEventSlim ended)
    {
        try
        {
            while (HasSpace(reserve))
            {
                if (ended.Wait(CheckInterval))
                {
                    return false;
                }
            }
        }
        catch (Exception failure) when (failure is ObjectDisposedException or OutOfMemoryException)
        {
            // The step must not continue unguarded.
        }

        RocksDbNative.DisableManualCompaction(database.DangerousGetHandle());
        return true;
    }

    private bool HasSpace(long reserve) => database.FreeBytes - database.UnflushedBytes >= reserve;

    private readonly record struct Step(ColumnFamily Family, byte[] First, byte[] Last);
}
