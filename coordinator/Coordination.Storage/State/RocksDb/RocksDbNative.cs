using System.Runtime.InteropServices;

namespace Coordination.Storage.State.RocksDb;

/// <summary>
/// The functions of RocksDB's C interface (rocksdb/c.h) that the state store uses. The managed part of the package is not used, because it
/// binds over a thousand functions by emitting code on first use, which takes 0.3 s of processor time at each start. Errors are strings
/// that the caller frees; see <see cref="RocksDbErrors"/>.
/// </summary>
/// <remarks>Only functions that neither wait nor access files may suppress the garbage collector transition.</remarks>
internal static unsafe partial class RocksDbNative
{
    private const string Library = "rocksdb";

    [LibraryImport(Library, EntryPoint = "rocksdb_free")]
    public static partial void Free(nint memory);

    [LibraryImport(Library, EntryPoint = "rocksdb_options_create")]
    public static partial nint CreateOptions();

    [LibraryImport(Library, EntryPoint = "rocksdb_options_destroy")]
    public static partial void DestroyOptions(nint options);

    [LibraryImport(Library, EntryPoint = "rocksdb_get_options_from_string", StringMarshalling = StringMarshalling.Utf8)]
    public static partial void ParseOptions(nint defaults, string text, nint options, out nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_options_get_atomic_flush")]
    public static partial byte IsAtomicFlush(nint options);

    [LibraryImport(Library, EntryPoint = "rocksdb_block_based_options_create")]
    public static partial nint CreateTableOptions();

    [LibraryImport(Library, EntryPoint = "rocksdb_block_based_options_destroy")]
    public static partial void DestroyTableOptions(nint options);

    [LibraryImport(Library, EntryPoint = "rocksdb_block_based_options_set_format_version")]
    public static partial void SetFormatVersion(nint options, int version);

    [LibraryImport(Library, EntryPoint = "rocksdb_block_based_options_set_checksum")]
    public static partial void SetChecksum(nint options, sbyte kind);

    [LibraryImport(Library, EntryPoint = "rocksdb_block_based_options_set_block_size")]
    public static partial void SetBlockSize(nint options, nuint bytes);

    [LibraryImport(Library, EntryPoint = "rocksdb_block_based_options_set_block_cache")]
    public static partial void SetBlockCache(nint options, nint cache);

    [LibraryImport(Library, EntryPoint = "rocksdb_options_set_block_based_table_factory")]
    public static partial void SetTableOptions(nint options, nint tableOptions);

    [LibraryImport(Library, EntryPoint = "rocksdb_options_set_write_buffer_manager")]
    public static partial void SetBufferManager(nint options, nint manager);

    [LibraryImport(Library, EntryPoint = "rocksdb_cache_create_lru")]
    public static partial nint CreateCache(nuint bytes);

    [LibraryImport(Library, EntryPoint = "rocksdb_cache_destroy")]
    public static partial void DestroyCache(nint cache);

    [LibraryImport(Library, EntryPoint = "rocksdb_cache_get_usage")]
    public static partial nuint ReadCacheUsage(nint cache);

    [LibraryImport(Library, EntryPoint = "rocksdb_write_buffer_manager_create_with_cache_and_policy")]
    public static partial nint CreateBufferManager(nuint bytes, nint cache, byte allowStall, int flushPolicy);

    [LibraryImport(Library, EntryPoint = "rocksdb_write_buffer_manager_destroy")]
    public static partial void DestroyBufferManager(nint manager);

    [LibraryImport(Library, EntryPoint = "rocksdb_write_buffer_manager_memory_usage")]
    public static partial nuint ReadBufferUsage(nint manager);

    [LibraryImport(Library, EntryPoint = "rocksdb_options_add_eventlistener")]
    public static partial void AddListener(nint options, nint listener);

    [LibraryImport(Library, EntryPoint = "rocksdb_eventlistener_create")]
    public static partial nint CreateListener(
        nint state,
        delegate* unmanaged[Cdecl]<nint, void> destroyed,
        delegate* unmanaged[Cdecl]<nint, nint, nint, void> flushBegan,
        delegate* unmanaged[Cdecl]<nint, nint, nint, void> flushEnded,
        delegate* unmanaged[Cdecl]<nint, nint, nint, void> compactionBegan,
        delegate* unmanaged[Cdecl]<nint, nint, nint, void> compactionEnded,
        delegate* unmanaged[Cdecl]<nint, nint, void> subcompactionBegan,
        delegate* unmanaged[Cdecl]<nint, nint, void> subcompactionEnded,
        delegate* unmanaged[Cdecl]<nint, nint, nint, void> fileIngested,
        delegate* unmanaged[Cdecl]<nint, uint, nint, void> backgroundFailed,
        delegate* unmanaged[Cdecl]<nint, nint, void> stallChanged,
        delegate* unmanaged[Cdecl]<nint, nint, void> memtableSealed);

    [LibraryImport(Library, EntryPoint = "rocksdb_status_ptr_get_error")]
    public static partial void ReadStatus(nint status, out nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_reset_status")]
    public static partial void ResetStatus(nint status);

    [LibraryImport(Library, EntryPoint = "rocksdb_cancel_all_background_work")]
    public static partial void CancelBackgroundWork(nint database, byte wait);

    [LibraryImport(Library, EntryPoint = "rocksdb_open_column_families", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint Open(
        nint options, string directory, int count, [In] string[] names, [In] nint[] familyOptions, [Out] nint[] families, out nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_close")]
    public static partial void Close(nint database);

    [LibraryImport(Library, EntryPoint = "rocksdb_column_family_handle_destroy")]
    public static partial void DestroyFamily(nint family);

    [LibraryImport(Library, EntryPoint = "rocksdb_readoptions_create")]
    public static partial nint CreateReadOptions();

    [LibraryImport(Library, EntryPoint = "rocksdb_readoptions_destroy")]
    public static partial void DestroyReadOptions(nint options);

    [LibraryImport(Library, EntryPoint = "rocksdb_readoptions_set_verify_checksums")]
    public static partial void SetVerifyChecksums(nint options, byte value);

    [LibraryImport(Library, EntryPoint = "rocksdb_readoptions_set_readahead_size")]
    public static partial void SetReadAhead(nint options, nuint bytes);

    [LibraryImport(Library, EntryPoint = "rocksdb_readoptions_set_fill_cache")]
    public static partial void SetFillCache(nint options, byte value);

    [LibraryImport(Library, EntryPoint = "rocksdb_readoptions_set_read_tier")]
    public static partial void SetReadTier(nint options, int tier);

    [LibraryImport(Library, EntryPoint = "rocksdb_readoptions_set_iterate_upper_bound")]
    public static partial void SetUpperBound(nint options, byte* key, nuint keyBytes);

    [LibraryImport(Library, EntryPoint = "rocksdb_readoptions_set_snapshot")]
    public static partial void SetSnapshot(nint options, nint snapshot);

    [LibraryImport(Library, EntryPoint = "rocksdb_create_snapshot")]
    public static partial nint CreateSnapshot(nint database);

    [LibraryImport(Library, EntryPoint = "rocksdb_release_snapshot")]
    public static partial void ReleaseSnapshot(nint database, nint snapshot);

    [LibraryImport(Library, EntryPoint = "rocksdb_writeoptions_create")]
    public static partial nint CreateWriteOptions();

    [LibraryImport(Library, EntryPoint = "rocksdb_writeoptions_destroy")]
    public static partial void DestroyWriteOptions(nint options);

    [LibraryImport(Library, EntryPoint = "rocksdb_writeoptions_disable_WAL")]
    public static partial void DisableWal(nint options, int disable);

    [LibraryImport(Library, EntryPoint = "rocksdb_flushoptions_create")]
    public static partial nint CreateFlushOptions();

    [LibraryImport(Library, EntryPoint = "rocksdb_flushoptions_destroy")]
    public static partial void DestroyFlushOptions(nint options);

    [LibraryImport(Library, EntryPoint = "rocksdb_flushoptions_set_wait")]
    public static partial void SetWait(nint options, byte value);

    [LibraryImport(Library, EntryPoint = "rocksdb_flush_cfs")]
    public static partial void Flush(nint database, nint options, [In] nint[] families, int count, out nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_writebatch_create")]
    public static partial nint CreateBatch();

    [LibraryImport(Library, EntryPoint = "rocksdb_writebatch_destroy")]
    public static partial void DestroyBatch(nint batch);

    [LibraryImport(Library, EntryPoint = "rocksdb_writebatch_clear")]
    [SuppressGCTransition]
    public static partial void ClearBatch(nint batch);

    [LibraryImport(Library, EntryPoint = "rocksdb_writebatch_put_cf")]
    public static partial void PutInBatch(nint batch, nint family, byte* key, nuint keyBytes, byte* value, nuint valueBytes);

    [LibraryImport(Library, EntryPoint = "rocksdb_writebatch_delete_cf")]
    public static partial void DeleteInBatch(nint batch, nint family, byte* key, nuint keyBytes);

    [LibraryImport(Library, EntryPoint = "rocksdb_writebatch_delete_range_cf")]
    public static partial void DeleteRangeInBatch(nint batch, nint family, byte* first, nuint firstBytes, byte* end, nuint endBytes);

    [LibraryImport(Library, EntryPoint = "rocksdb_write")]
    public static partial void Write(nint database, nint options, nint batch, out nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_get_pinned_cf")]
    public static partial nint GetPinned(nint database, nint options, nint family, byte* key, nuint keyBytes, out nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_pinnableslice_value")]
    [SuppressGCTransition]
    public static partial byte* PinnedValue(nint slice, out nuint bytes);

    [LibraryImport(Library, EntryPoint = "rocksdb_pinnableslice_destroy")]
    public static partial void DestroyPinned(nint slice);

    [LibraryImport(Library, EntryPoint = "rocksdb_create_iterator_cf")]
    public static partial nint CreateIterator(nint database, nint options, nint family);

    [LibraryImport(Library, EntryPoint = "rocksdb_iter_destroy")]
    public static partial void DestroyIterator(nint iterator);

    [LibraryImport(Library, EntryPoint = "rocksdb_iter_seek")]
    public static partial void Seek(nint iterator, byte* key, nuint keyBytes);

    [LibraryImport(Library, EntryPoint = "rocksdb_iter_next")]
    public static partial void MoveNext(nint iterator);

    [LibraryImport(Library, EntryPoint = "rocksdb_iter_valid")]
    [SuppressGCTransition]
    public static partial byte IsValid(nint iterator);

    [LibraryImport(Library, EntryPoint = "rocksdb_iter_key")]
    [SuppressGCTransition]
    public static partial byte* IteratorKey(nint iterator, out nuint bytes);

    // This call can block, because values may be read from the disk on demand.
    [LibraryImport(Library, EntryPoint = "rocksdb_iter_value")]
    public static partial byte* IteratorValue(nint iterator, out nuint bytes);

    [LibraryImport(Library, EntryPoint = "rocksdb_iter_get_error")]
    public static partial void IteratorError(nint iterator, out nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_property_int_cf", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int ReadProperty(nint database, nint family, string name, out ulong value);

    [LibraryImport(Library, EntryPoint = "rocksdb_approximate_sizes_cf_with_flags")]
    public static partial void ReadSizes(
        nint database, nint family, int ranges, byte** firsts, nuint* firstBytes, byte** ends, nuint* endBytes, byte kinds, ulong* sizes,
        out nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_checkpoint_object_create")]
    public static partial nint CreateCheckpointObject(nint database, out nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_checkpoint_object_destroy")]
    public static partial void DestroyCheckpointObject(nint checkpoint);

    [LibraryImport(Library, EntryPoint = "rocksdb_checkpoint_create", StringMarshalling = StringMarshalling.Utf8)]
    public static partial void CreateCheckpoint(nint checkpoint, string directory, ulong logBytesForFlush, out nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_compactoptions_create")]
    public static partial nint CreateCompactOptions();

    [LibraryImport(Library, EntryPoint = "rocksdb_compactoptions_destroy")]
    public static partial void DestroyCompactOptions(nint options);

    [LibraryImport(Library, EntryPoint = "rocksdb_compactoptions_set_bottommost_level_compaction")]
    public static partial void SetBottommostLevelCompaction(nint options, byte value);

    [LibraryImport(Library, EntryPoint = "rocksdb_compactoptions_set_exclusive_manual_compaction")]
    public static partial void SetExclusiveManualCompaction(nint options, byte value);

    [LibraryImport(Library, EntryPoint = "rocksdb_compact_range_cf_opt")]
    public static partial void CompactRange(
        nint database, nint family, nint options, byte* start, nuint startBytes, byte* end, nuint endBytes);

    [LibraryImport(Library, EntryPoint = "rocksdb_disable_manual_compaction")]
    public static partial void DisableManualCompaction(nint database);

    [LibraryImport(Library, EntryPoint = "rocksdb_enable_manual_compaction")]
    public static partial void EnableManualCompaction(nint database);

    [LibraryImport(Library, EntryPoint = "rocksdb_set_options_cf", StringMarshalling = StringMarshalling.Utf8)]
    public static partial void SetOptions(nint database, nint family, int count, string[] names, string[] values, out nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_livefiles")]
    public static partial nint ListTables(nint database);

    [LibraryImport(Library, EntryPoint = "rocksdb_livefiles_count")]
    public static partial int CountTables(nint tables);

    [LibraryImport(Library, EntryPoint = "rocksdb_livefiles_column_family_name")]
    public static partial nint TableFamily(nint tables, int position);

    [LibraryImport(Library, EntryPoint = "rocksdb_livefiles_size")]
    public static partial nuint TableSize(nint tables, int position);

    [LibraryImport(Library, EntryPoint = "rocksdb_livefiles_largestkey")]
    public static partial byte* TableLastKey(nint tables, int position, out nuint bytes);

    [LibraryImport(Library, EntryPoint = "rocksdb_livefiles_destroy")]
    public static partial void DestroyTables(nint tables);

    [LibraryImport(Library, EntryPoint = "rocksdb_verify_checksum")]
    public static partial void VerifyChecksums(nint database, out nint error);
}
