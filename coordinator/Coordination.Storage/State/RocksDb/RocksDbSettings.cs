using System.Globalization;

namespace Coordination.Storage.State.RocksDb;

/// <summary>
/// RocksDB's options, most of them in its text format, where an unknown option is an error. All levels have the same compression, so that
/// files, whose revisions do not overlap, can move to lower levels without being rewritten. Merges are small and files are not
/// preallocated, so that they need little free space.
/// </summary>
internal static class RocksDbSettings
{
    private const int FormatVersion = 6;
    private const int BlockBytes = 4096;

    /// <summary>RocksDB's number for XXH3 (rocksdb/table.h, ChecksumType::kXXH3).</summary>
    private const sbyte Xxh3 = 4;

    /// <summary>
    /// The size in which memory for commits is allocated. RocksDB's default of 1 MiB would be used for each column family even if the store
    /// has few keys, and a node can have a thousand stores.
    /// </summary>
    private const int ArenaBlockBytes = 64 * 1024;

    /// <summary>
    /// The number of tables that a thread opens at the start. RocksDB's default is 16 threads for each column family, even if there are no
    /// tables. They took a quarter of the time to create a store.
    /// </summary>
    private const int TablesPerThread = 4;

    private const int OpeningThreadsMax = 16;

    /// <summary>
    /// A new file of a shared database has revisions of several partitions, so it overlaps most of the next level, which is rewritten with
    /// it. So that level has 16 MiB instead of 256. Its files have 8 MiB instead of 64, so that most have the revisions of one partition,
    /// and move to lower levels as they are.
    /// </summary>
    private const string SmallLevels = "max_bytes_for_level_base=16777216;target_file_size_base=8388608;";

    /// <summary>Returns the options in RocksDB's text format.</summary>
    /// <param name="options">The options of the store.</param>
    /// <param name="create">Whether to create the database.</param>
    /// <param name="tables">The number of tables that it has.</param>
    public static string Of(StateStoreOptions options, bool create, int tables) => string.Create(CultureInfo.InvariantCulture, $"""
        create_if_missing={Text(create)};
        create_missing_column_families={Text(create)};
        atomic_flush=true;
        avoid_flush_during_shutdown=true;
        paranoid_checks=true;
        verify_sst_unique_id_in_manifest=true;
        write_dbid_to_manifest=true;
        wal_recovery_mode=kAbsoluteConsistency;
        write_buffer_size={options.MemtableBytes};
        arena_block_size={ArenaBlockBytes};
        max_write_buffer_number=2;
        max_background_jobs=2;
        max_compaction_bytes={2 * TableRewrite.StepBytes};
        allow_fallocate=false;
        disable_auto_compactions={Text(!options.MergesFiles)};
        max_open_files=-1;
        max_file_opening_threads={Math.Clamp(tables / TablesPerThread, 1, OpeningThreadsMax)};
        max_manifest_file_size=4194304;
        skip_stats_update_on_db_open=true;
        stats_dump_period_sec=0;
        stats_persist_period_sec=0;
        info_log_level=WARN_LEVEL;
        max_log_file_size=1048576;
        keep_log_file_num=2;
        level_compaction_dynamic_level_bytes=true;
        compression=kLZ4Compression;
        {(options.IsShared ? SmallLevels : string.Empty)}
        """).ReplaceLineEndings(string.Empty);

    /// <summary>Sets the format and the cache of tables. The text format cannot refer to a shared cache.</summary>
    public static void SetTables(StateStoreOptions options, nint databaseOptions)
    {
        var tables = RocksDbNative.CreateTableOptions();
        RocksDbNative.SetFormatVersion(tables, FormatVersion);
        RocksDbNative.SetChecksum(tables, Xxh3);
        RocksDbNative.SetBlockSize(tables, BlockBytes);
        if (options.Memory is { } shared)
        {
            shared.AddTo(databaseOptions, tables);
        }
        else
        {
            var cache = RocksDbNative.CreateCache((nuint)options.BlockCacheBytes);
            RocksDbNative.SetBlockCache(tables, cache);
            RocksDbNative.DestroyCache(cache);
        }

        RocksDbNative.SetTableOptions(databaseOptions, tables);
        RocksDbNative.DestroyTableOptions(tables);
    }

    private static string Text(bool value) => value ? "true" : "false";
}
