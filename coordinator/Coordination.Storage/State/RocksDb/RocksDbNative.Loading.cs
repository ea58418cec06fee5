using System.Runtime.InteropServices;

namespace Coordination.Storage.State.RocksDb;

internal static partial class RocksDbNative
{
    /// <summary>The package has its build for musl beside the one for glibc, under another name.</summary>
    static RocksDbNative()
    {
        var runtime = RuntimeInformation.RuntimeIdentifier;
        if (runtime.Contains("musl", StringComparison.Ordinal) || runtime.StartsWith("alpine", StringComparison.Ordinal))
        {
            NativeLibrary.SetDllImportResolver(
                typeof(RocksDbNative).Assembly,
                static (name, assembly, paths) => name == Library ? NativeLibrary.Load("rocksdb-musl", assembly, paths) : 0);
        }
    }
}
